// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.event.EventLog;

/**
 * Records what readers of the log need besides the journal: the {@link LogIndex} and the events. Both outlast a
 * {@link StateRebuild}, so the slots that it repeats are discarded. Used only by the applying thread.
 */
public final class LogRecording {
    private final LogApplier log;
    private final EventRecording events;

    /** A restore replaces this object. */
    LogIndexBuilder builder = new LogIndexBuilder(LogIndex.startingAfter(0, 0));

    LogRecording(LogApplier log, EventRecording events) {
        this.log = log;
        this.events = events;
    }

    void endSlot(Proposal proposal, Batch batch, boolean hasEntries) {
        if (log.skips().isRebuilding()) {
            return;
        }
        long agreedTimeMillis = log.agreedTimeMillis();
        builder.addBytes(events.endSlot());
        if (hasEntries && batch.timestampMicros() < log.state().commitMicros()) {
            builder.noteCommitTime(
                    proposal.slot(), agreedTimeMillis, log.state().commitMicros());
        }
        builder.endSlot(proposal, agreedTimeMillis, hasEntries && batch.agreedTimeMillis() < agreedTimeMillis);
    }

    void onStateReplaced() {
        if (!log.skips().isRebuilding()) {
            builder = new LogIndexBuilder(LogIndex.startingAfter(log.applied(), log.agreedTimeMillis()));
            events.clear();
        }
    }

    /** Marks the last applied slot as a possible floor, and returns the index. */
    public LogIndex sampleIndex() {
        events.seal();
        builder.sample(log.applied(), log.agreedTimeMillis());
        return index();
    }

    /** Like {@link #sampleIndex}, but only the result has the sample. A restart can continue with it. */
    LogIndex indexForRestart() {
        events.seal();
        return builder.buildWithSample(log.applied(), log.agreedTimeMillis());
    }

    /** Returns the index of the applied slots. */
    public LogIndex index() {
        return builder.build();
    }

    /** Continues with the stored index. Call it after the restore at startup, before the first slot. */
    public void restoreIndex(LogIndex stored) {
        builder = new LogIndexBuilder(stored.cutAt(log.applied(), log.agreedTimeMillis()));
    }

    /** Follows {@link #restoreIndex} if the restored snapshot is an early one, whose slot is no possible floor. */
    public void dropRestoredSample() {
        builder.dropNewestSample();
    }

    /** Stores all later events in the event log. Call it after {@link #restoreIndex}. */
    public void recordEventsIn(EventLog opened) {
        events.startWith(opened);
        if (opened.start() > index().start()) {
            builder.trim(opened.start());
        }
    }

    /** Returns the size of the events since the last call. */
    public long takeEventBytes() {
        return events.takeUnreportedBytes();
    }

    /** Removes the slots up to the journal's floor from the index. */
    public void trimIndex(long floor) {
        builder.trim(floor);
    }
}
