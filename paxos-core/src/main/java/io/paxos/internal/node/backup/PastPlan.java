// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.backup.PastSource.Span;
import io.paxos.internal.node.backup.PastSources.Start;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.SnapshotSource.LogTarget;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A state within the reach of its sources, and the saved states from which a restore may build it. */
public final class PastPlan {
    private final PastSources sources;
    private final long slot;
    private final long startSlotMax;

    /** Newest first, and never empty. A later one replaces a damaged one. */
    private final List<Start> starts;

    private PastPlan(PastSources sources, long slot, long startSlotMax) throws IOException {
        this.sources = sources;
        this.slot = slot;
        this.startSlotMax = startSlotMax;
        List<Start> all = sources.startsFor(slot);
        if (all.isEmpty()) {
            throw sources.explainMissing(slot);
        }
        this.starts = all.stream().filter(start -> start.slot() <= startSlotMax).toList();
        if (starts.isEmpty()) {
            throw sources.refuse("no saved state before slot " + (startSlotMax + 1) + " leads to slot " + slot
                    + "; begin at slot " + (all.getLast().slot() + 1) + " or later, or add an earlier backup");
        }
    }

    /** Selects the latest state. */
    public static PastPlan of(PastSources sources) throws IOException {
        return new PastPlan(sources, sources.lastSlot(), Long.MAX_VALUE);
    }

    public PastPlan beforeSlot(long excluded) throws IOException {
        return new PastPlan(sources, AllowedRange.require("slot", excluded, 1, Long.MAX_VALUE) - 1, startSlotMax);
    }

    public PastPlan before(Instant time) throws IOException {
        return new PastPlan(sources, sources.lastSlotBefore(time), startSlotMax);
    }

    public PastPlan replayingFrom(long first) throws IOException {
        return new PastPlan(sources, slot, AllowedRange.require("slot", first, 1, Long.MAX_VALUE) - 1);
    }

    public PastSources sources() {
        return sources;
    }

    /** Returns the last included slot. */
    public long slot() {
        return slot;
    }

    public long startSlot() {
        return starts.getFirst().slot();
    }

    List<Start> starts() {
        return starts;
    }

    /**
     * Returns the skips that the log decides after the selected slot. Without them, the restored node would stop at a
     * failed command that the old cluster has long skipped.
     */
    SourceFailures findLaterSkips() throws IOException {
        var skips = new SourceFailures();
        LogTarget scan = (later, value) -> {
            Skip skip = SkipCodec.decidedIn(entryOf(later, value));
            if (skip != null) {
                skips.addSkipped(skip);
            }
        };
        sources.copyLog(new Span(slot + 1, sources.endOfLogAfter(slot)), scan, reportedByTheCopy -> {});
        return skips;
    }

    /**
     * Returns the selected state: the saved one, followed by the log up to the selected slot.
     *
     * @param saved the open file of the start, or null for the initial state
     */
    OldState stateFrom(Start start, @Nullable SnapshotSource saved, SourceFailures skips, BackupObserver observer) {
        OldState.Content content = (copy, times, failure, progress) -> {
            long[] bytes = {saved == null ? 0 : saved.bytes()};
            LogTarget target = (next, value) -> {
                Proposal entry = skips.annotate(entryOf(next, value));
                failure.onEntry(entry);
                times.onLogEntry(value);
                copy.appendSlot(next, entry.value());
                bytes[0] += value.length();
                progress.accept(bytes[0]);
            };
            if (saved != null) {
                saved.copyStateTo(copy);
                times.readTables(saved);
                if (saved.meta().stateSlot() < start.slot()) { // The state includes log of its file.
                    saved.copyLog(1, start.slot(), target, _ -> {});
                }
            }
            sources.copyLog(new Span(start.slot() + 1, slot), target, observer);
            failure.endAt(slot);
        };
        return saved == null
                ? new OldState(slot, 0, 0, 0, FoundingId.NONE, false, content)
                : new OldState(
                        slot,
                        saved.meta().stateSlot(),
                        saved.meta().agreedTimeMillis(),
                        saved.bytes(),
                        saved.meta().storeFounding(),
                        false,
                        content);
    }

    /** A restored log stores no ballots, so any one will do. */
    private Proposal entryOf(long entrySlot, Value value) {
        MemberId voter = starts.getFirst().source().membership().voters().getFirst();
        return new Proposal(entrySlot, new Ballot(1, voter), value);
    }
}
