// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.ReadOnlyStorage;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of a stopped node for a restore, without changing any file. It also accepts damage that would prevent a
 * start, and then offers the records before the damage. Internal: applications must not depend on this class.
 */
public final class SurvivingLog {
    private static final int PAGE_BYTES_MAX = 4 << 20;

    /** The most slots that one search for the end of a gap tries to read. */
    private static final int PROBES_MAX = 1 << 16;

    private final Storage storage;
    private final Identity stored;
    private final Identity identity;
    private final DurableStateBuilder stateBuilder;
    private final SlotIndex index;
    private final ChosenValueReader reader;
    private final TreeMap<Long, Proposal> chosenAbovePrefix = new TreeMap<>();
    private final TreeMap<Long, Proposal> votes = new TreeMap<>();
    private final Ballot highestBallot;
    private final List<String> damage = new ArrayList<>();
    private boolean isEndUnknown;

    /**
     * Verifies and indexes the log.
     *
     * @param progress receives the number of bytes read so far, at most {@link #bytesIn}
     */
    public SurvivingLog(Storage source, LongConsumer progress) throws IOException {
        storage = source;
        var view = new SettledView(source, progress);
        JournalDirectory directory = JournalDirectory.readIdentityOnly(view);
        stored = directory.identity();
        identity = view.load(stored);
        Recovery recovery = new Recovery(
                directory, withoutMissingSegments(JournalDirectory.segments(view)), new RecoveryObserver() {});
        try {
            recovery.read();
        } catch (JournalException refused) {
            if (refused.kind() != JournalException.Kind.DAMAGED
                    && refused.kind() != JournalException.Kind.PROMISE_LOST) {
                throw refused;
            }
            damage.add(String.valueOf(refused.getMessage()));
            isEndUnknown |= !recovery.hasReachedEnd();
        }
        RecoveredLog log = recovery.result().log();
        recovery.result().damage().forEach(each -> damage.add(each.toString()));
        log.indexTail();
        stateBuilder = log.stateBuilder();
        index = log.index();
        reader = new ChosenValueReader(view, identity.self().incarnation(), index);
        DurableState state = stateBuilder.toState(identity.withBoot(identity.boot() + 1, identity.forced()), 0);
        state.chosen().forEach(each -> chosenAbovePrefix.put(each.slot(), each));
        state.votes().forEach(each -> votes.put(each.slot(), each));
        highestBallot = state.chosen().stream().map(Proposal::ballot).reduce(state.promised(), Ballot::max);
    }

    /** Hides the loss of the newest segments from the recovery, which would otherwise read none of the others. */
    private Identity withoutMissingSegments(List<Long> segments) {
        long last = segments.isEmpty() ? 0 : segments.get(segments.size() - 1);
        if (last >= identity.lastSegment()) {
            return identity;
        }
        damage.add("journal file " + SegmentHeader.fileName(identity.lastSegment()) + " is missing");
        isEndUnknown = true;
        return identity.withSegment(last, DurableWatermark.NOTHING);
    }

    /** Returns the owner of a directory. Its node may be running. */
    public static InspectedJournal.Owner ownerOf(Storage directory) throws IOException {
        return InspectedJournal.Owner.of(JournalDirectory.readIdentityOnly(new ReadOnlyStorage(directory, bytes -> {}))
                .identity());
    }

    /** Returns whether a node has the directory open. */
    public static boolean isInUse(Storage directory) throws IOException {
        return JournalDirectory.isLocked(directory);
    }

    /** Returns the total length of the log's files. */
    public static long bytesIn(Storage directory) throws IOException {
        long bytes = 0;
        for (long segment : JournalDirectory.segments(directory)) {
            FileStatus status = directory.status(SegmentHeader.fileName(segment));
            bytes += status == null ? 0 : status.bytes();
        }
        return bytes;
    }

    /** Deletes all spare files but one, as a running log does in a shortage. No node may use the directory. */
    public static void deleteSurplusSpares(Storage directory) throws IOException {
        for (String name : directory.list().stream()
                .filter(SpareFiles::isSpare)
                .sorted()
                .skip(1)
                .toList()) {
            directory.discard(name);
        }
    }

    /** Returns whether a node has started on the directory after this log was read. */
    public boolean isOutdated() throws IOException {
        return !JournalDirectory.readIdentity(storage).equals(stored);
    }

    /** Returns the highest slot that the node is known to have stored. */
    public long highestSlot() {
        LogSummary summary = stateBuilder.summary();
        return Math.max(
                Math.max(summary.highestSlot(), summary.knownChosen()),
                identity.forced().highestSlot());
    }

    /** Returns whether {@linkplain #damage damage} hides the end of the log, which may be after the highest slot. */
    public boolean isEndUnknown() {
        return isEndUnknown;
    }

    /** Returns the highest ballot of the node's promise, and of the chosen values above its commit index. */
    public Ballot highestBallot() {
        return highestBallot;
    }

    /** Describes the damage that was found so far. */
    public List<String> damage() {
        return List.copyOf(damage);
    }

    /** Returns some consecutive chosen values from this slot on, or none if the log lacks the first one. */
    public List<Proposal> chosenFrom(long slot) throws IOException {
        long knownChosen = stateBuilder.summary().knownChosen();
        if (slot > knownChosen) {
            Proposal chosen = chosenAbovePrefix.get(slot);
            return chosen == null ? List.of() : List.of(chosen);
        }
        try {
            return slot <= stateBuilder.summary().floor()
                    ? List.of()
                    : reader.read(slot, knownChosen, PAGE_BYTES_MAX, stateBuilder.unknownSlots());
        } catch (UnknownSlotsException | ChosenValueReader.DamagedValueException lost) {
            damage.add(String.valueOf(lost.getMessage()));
            return List.of();
        }
    }

    /** Returns the next slot with a readable chosen value or a vote, or 0 if there is none. */
    public long nextReadableAfter(long slot) throws IOException {
        long knownChosen = knownChosen();
        UnknownSlots unknown = stateBuilder.unknownSlots();
        long next = nextIndexedFrom(slot + 1);
        for (int probes = 0; next <= knownChosen && probes < PROBES_MAX; probes++) {
            if (unknown.contains(next)) {
                next = unknown.rangeAround(next, next, knownChosen).last();
            } else if (!chosenFrom(next).isEmpty()) {
                return next;
            }
            next = nextIndexedFrom(next + 1);
        }
        long after = Math.max(slot, knownChosen);
        return Stream.of(chosenAbovePrefix, votes)
                .flatMap(proposals ->
                        proposals.tailMap(after, false).keySet().stream().limit(1))
                .min(Long::compare)
                .orElse(0L);
    }

    /** Skips the slots of which the files hold no record. */
    private long nextIndexedFrom(long slot) {
        return index.overlapping(slot, Long.MAX_VALUE, index.end()).stream()
                .mapToLong(block -> Math.max(slot, block.slotFirst()))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the proposal that the node last accepted in a slot above its commit index, or null. */
    public @Nullable Proposal voteIn(long slot) {
        return votes.get(slot);
    }

    /** Returns the last slot that is trimmed from the log. */
    public long floor() {
        return stateBuilder.summary().floor();
    }

    /** Returns the slot up to which the log has recorded all slots as chosen, or trimmed them. */
    public long knownChosen() {
        return Math.max(floor(), stateBuilder.summary().knownChosen());
    }
}
