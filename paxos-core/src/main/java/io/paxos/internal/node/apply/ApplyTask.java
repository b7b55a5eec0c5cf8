// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.store.StoreFlush;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A task for the applying thread. Tasks run sequentially, so snapshots are captured and installed between slots. */
public sealed interface ApplyTask {

    /**
     * Applies slots.
     *
     * @param chosen consecutive chosen slots
     */
    record Slots(List<Proposal> chosen) implements ApplyTask {}

    /**
     * Captures the state for a snapshot.
     *
     * @param founding the id and initial membership of the cluster
     * @param floor the last slot that is trimmed from the journal
     * @param early null for a regular snapshot
     */
    record Take(Founding founding, long floor, @Nullable SnapshotInterval early) implements ApplyTask {}

    /**
     * Begins a flush of the store, which takes the place of a snapshot.
     *
     * @param founding the id and initial membership of the cluster
     * @param floor the last slot that is trimmed from the journal
     * @param copy whether to copy the store afterwards, and for whom
     * @param orderedSlot for {@link Copy#ORDERED}, an intact snapshot of this slot or a later one replaces a new copy
     */
    record Flush(Founding founding, long floor, Copy copy, long orderedSlot) implements ApplyTask {
        /** The reason for a copy. */
        public enum Copy {
            NONE,
            /** The application has called for a snapshot. */
            REQUESTED,
            /** Another member needs the state. */
            ORDERED
        }
    }

    /**
     * Hashes the state, so that the members can compare it.
     *
     * @param slot the slot that the leader has named
     * @param mayCapture whether the encoded state may replace a missing digest
     * @param savesState whether the encoded state also goes to a file
     */
    record Hash(long slot, boolean mayCapture, boolean savesState) implements ApplyTask {}

    /** Commits the base of a flush, when the journal has recorded its slot as chosen. */
    record CommitBase(StoreFlush flush) implements ApplyTask {}

    /**
     * Replaces the state with a snapshot.
     *
     * @param id a durable and verified snapshot
     * @param prepared the restore that has begun during the transfer, or null
     */
    record Install(SnapshotId id, @Nullable PreparedRestore prepared) implements ApplyTask {}

    /**
     * Starts delivering the results of a client session through this node.
     *
     * @param session the session
     * @param boot how often the session's owner has started; always 1 for a client
     * @param receiver receives the outcomes of its commands
     */
    record Attach(SessionId session, long boot, SessionReceiver receiver) implements ApplyTask {}

    /**
     * Detaches a client session.
     *
     * @param session the session
     * @param receiver the attached receiver
     */
    record Detach(SessionId session, SessionReceiver receiver) implements ApplyTask {}

    /**
     * Looks up the status of a command.
     *
     * @param id identifies the lookup in its report
     * @param session the command's session
     * @param boot how often the session's owner had started when it submitted the command
     * @param sequence the command's sequence number
     */
    record StatusLookup(long id, SessionId session, long boot, long sequence) implements ApplyTask {}

    /** A step after a failure of the state machine. Unlike most tasks, it runs while there is no valid state. */
    sealed interface Recovery extends ApplyTask {}

    /**
     * Stores decided skips.
     *
     * @param floor the last slot that is trimmed from the journal
     */
    record StoreSkips(List<Skip> skips, long floor) implements Recovery {}

    /** Ends a short pause at this call, which has lasted too long. The replica then waits like any failed one. */
    record EndPause(Skip call) implements Recovery {}

    /** Continues the failed slot at a call that has changed nothing. That call is now skipped, or may be made. */
    record Resume() implements Recovery {}

    /** Returns to the last snapshot or commit before the failed call, which is now skipped. */
    record Rewind() implements Recovery {}

    /**
     * Applies slots again after a {@link Rewind}.
     *
     * @param reportedSlot the last slot that the driver knows as applied
     */
    record Repeat(List<Proposal> chosen, long reportedSlot) implements Recovery {}

    /** Stops the node with the exception of its state machine, followed by this advice. */
    record GiveUp(String advice) implements Recovery {}

    /**
     * Runs reads. All slots that they must see were queued before this task.
     *
     * @param id identifies the task in its report
     */
    record Reads(long id, List<Ready> ready) implements ApplyTask {

        /**
         * A read that is ready to run.
         *
         * @param read the read
         * @param leaseEndMillis when the permission to read expires, by the driver's clock. It comes from a leader
         *     lease or a reused read index. 0 if the read relies on neither
         * @param freshAsOfMillis when the state was last known to be current, by the same clock; -1 if unknown
         * @param delayed null unless the rules have delayed the read at its last run
         * @param inFlight the proposals that a local reader must check, because they may be chosen
         */
        public record Ready(
                ReadTask read,
                long leaseEndMillis,
                long freshAsOfMillis,
                LogRules.@Nullable DelayedRead delayed,
                List<Proposal> inFlight) {

            private long lastSlotInFlight() {
                return inFlight.isEmpty()
                        ? 0
                        : inFlight.get(inFlight.size() - 1).slot();
            }
        }

        /**
         * Runs the reads in order.
         *
         * @param clock reads the driver's clock directly, not the cached time of an iteration
         */
        public ReadBatchResult readAll(LogApplier state, LongSupplier clock) {
            long appliedSlot = state.applied();
            long stateSlot = state.state().stateSlot();
            LogRules rules = state.rules();
            List<ReadTask> readsToRepeat = new ArrayList<>();
            List<ReadBatchResult.HeldBack> heldBack = new ArrayList<>();
            for (Ready each : ready) {
                if (each.read.time() != null) {
                    var wait = each.delayed == null ? rules.runReadAtTime(each.read, state) : each.delayed.retry();
                    if (wait != null) {
                        heldBack.add(new ReadBatchResult.HeldBack(each.read, appliedSlot + 1, wait));
                    }
                    continue;
                }
                ReadTask.Reader reader = each.read.reader();
                LogRules.DelayedRead delayed = null;
                boolean counts = true;
                if (each.lastSlotInFlight() > appliedSlot) {
                    counts = stateSlot == appliedSlot
                            && !rules.hasLocks()
                            && state.inFlight().run(reader::read, each.inFlight, appliedSlot);
                } else if (each.read.isCurrent()) {
                    delayed = each.delayed == null ? rules.runRead(each.read, state) : each.delayed.retry();
                } else {
                    reader.read();
                }
                long nowMillis = clock.getAsLong();
                if (each.leaseEndMillis != 0 && nowMillis >= each.leaseEndMillis) {
                    readsToRepeat.add(each.read); // another member may lead, or the state may be too old
                } else if (delayed != null || !counts) {
                    long slot = counts ? appliedSlot + 1 : each.lastSlotInFlight();
                    heldBack.add(new ReadBatchResult.HeldBack(each.read, slot, delayed));
                } else {
                    reader.answered(stateSlot, ageOf(each, nowMillis));
                }
            }
            return new ReadBatchResult(id, readsToRepeat, heldBack);
        }

        private static long ageOf(Ready each, long nowMillis) {
            if (each.read.ageMillisMax() > 0 && each.leaseEndMillis != 0) {
                return nowMillis - each.freshAsOfMillis;
            }
            return switch (each.read.kind()) {
                case LINEARIZABLE, LEASED -> 0;
                case AT_LEAST, LOCAL -> each.freshAsOfMillis < 0 ? -1 : Math.max(0, nowMillis - each.freshAsOfMillis);
            };
        }
    }

    /**
     * The report that the driver receives after a group of reads has run.
     *
     * @param id the id of the {@link ApplyTask.Reads} task
     * @param readsToRepeat the reads that must be repeated, because the leader lease or cached read index that they
     *     relied on expired before they finished
     * @param heldBack the reads that wait for the {@link LogRules}, or for proposals in flight
     */
    record ReadBatchResult(long id, List<ReadTask> readsToRepeat, List<HeldBack> heldBack) {
        /**
         * A read whose answer does not count.
         *
         * @param slot the slot after which it runs again
         * @param delayed null if it waits for proposals
         */
        public record HeldBack(ReadTask read, long slot, LogRules.@Nullable DelayedRead delayed) {}
    }

    /**
     * The status of an earlier command.
     *
     * @param fate whether the command took effect
     * @param result its result if it took effect; otherwise null
     */
    record CommandStatus(SessionTable.Fate fate, @Nullable SessionResult result) {
        static CommandStatus lookUp(SessionTable sessions, SessionId session, long boot, long sequence) {
            SessionTable.Fate fate = sessions.fateOf(session, boot, sequence);
            if (fate != SessionTable.Fate.TOOK_EFFECT) {
                return new CommandStatus(fate, null);
            }
            for (SessionResult result : sessions.resultsOf(session, boot)) {
                if (result.sequence() == sequence) {
                    return new CommandStatus(fate, result);
                }
            }
            return new CommandStatus(
                    fate, new SessionResult(sequence, SessionResult.Status.RESULT_GONE, null, new byte[0]));
        }
    }
}
