// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.model.HashSlots;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the read of a local reader pass the proposals in flight, if they cannot change its answer. Another member may
 * have acknowledged them already. Used only by the applying thread.
 *
 * <p>A read names its keys while it runs, so it runs first, and this guard then decides whether its answer counts.
 */
public final class InFlightGuard {

    /** The sorted hash slots that a proposal can change. They are null if it can change any. */
    @SuppressWarnings("ArrayRecordComponent") // never written, not compared
    private record Footprint(Proposal proposal, int @Nullable [] hashSlots) {}

    private final Application application;
    private final TreeMap<Long, Footprint> footprints = new TreeMap<>();

    // The read in progress.
    private final TreeSet<Integer> named = new TreeSet<>();
    private boolean isGuarding;
    private boolean dependsOnAll;

    InFlightGuard(Application application) {
        this.application = application;
    }

    /** Returns whether the read in progress should call {@link #dependOn}. */
    public boolean isGuarding() {
        return isGuarding;
    }

    /** Adds keys whose commands can change the answer of the read in progress. With none, every command can. */
    public void dependOn(List<byte[]> keys) {
        if (isGuarding) {
            dependsOnAll |= keys.isEmpty();
            keys.forEach(key -> named.add(HashSlots.of(key)));
        }
    }

    /** Runs a read, unless it is certain to wait. Returns whether its answer counts. */
    boolean run(Runnable read, List<Proposal> inFlight, long appliedSlot) {
        if (!application.isKeyed()) {
            return false;
        }
        footprints.headMap(appliedSlot, true).clear();
        named.clear();
        dependsOnAll = false;
        isGuarding = true;
        read.run();
        isGuarding = false;
        return !dependsOnAll
                && !named.isEmpty()
                && inFlight.stream().noneMatch(proposal -> proposal.slot() > appliedSlot && affectsRead(proposal));
    }

    private boolean affectsRead(Proposal proposal) {
        Footprint footprint = footprints.get(proposal.slot());
        if (footprint == null || !footprint.proposal.ballot().equals(proposal.ballot())) {
            footprint = new Footprint(proposal, hashSlotsOf(proposal));
            footprints.put(proposal.slot(), footprint);
        }
        int[] changed = footprint.hashSlots;
        return changed == null || named.stream().anyMatch(hashSlot -> Arrays.binarySearch(changed, hashSlot) >= 0);
    }

    private int @Nullable [] hashSlotsOf(Proposal proposal) {
        IntStream.Builder hashSlots = IntStream.builder();
        for (Command command : Batch.decode(proposal.value()).commands()) {
            if (reachesApplication(command.kind())) {
                List<byte[]> keys =
                        command.kind() == Command.Kind.COMMAND ? application.keys(command.payload()) : List.of();
                if (keys.isEmpty()) {
                    return null;
                }
                keys.forEach(key -> hashSlots.add(HashSlots.of(key)));
            }
        }
        return hashSlots.build().sorted().toArray();
    }

    private static boolean reachesApplication(Command.Kind kind) {
        return switch (kind) {
            case COMMAND, RANGE_STEP, TRANSACTION, EXCHANGE, AGREED_RELEASE -> true;
            case NO_OP, TICK, SESSION_OPEN, SESSION_CLOSE, SKIP -> false;
            case MEMBERSHIP, FEATURE_LEVEL, MEMBERSHIP_COMPLETE, NODE_ADDRESS -> false;
        };
    }
}
