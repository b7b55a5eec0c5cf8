// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ReadGuard;
import io.paxos.internal.group.exchange.SlotLocks;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.apply.LogRules.DelayedRead;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads at a commit time, on the present state or on a kept one. The driver dispatches such a read only when no
 * further slot can have its time. Used only by the applying thread.
 *
 * <p>A read fails if its keys are locked at its time, because another group may show the other half of a transaction.
 * A part of a joint read fails only after that lock or split has ended. An earlier retry could not succeed, and would
 * pause the transactions of all its groups.
 */
final class TimedReads {

    /** Bounds the history of a busy group, whatever duration its state machine asks for. */
    static final int VERSIONS_MAX = 100_000;

    private static final ReadFailure LOCKED = ReadFailure.of(
            ReadFailure.Kind.LOCKED_AT_TIME,
            "at that time, a transaction or a split was changing the read's keys; use another time, or jointRead");

    /** The state after one slot. */
    private record Version(long slot, Consumer<Runnable> state, List<SlotLocks.Lock> locks) {}

    private final Application application;
    private final GroupTables tables;
    private final ReadGuard guard;
    private final long historyMicros;

    /** By commit time. All versions have the hash slots of {@link #range}. */
    private final TreeMap<Long, Version> history = new TreeMap<>();

    private @Nullable GroupRange range;

    TimedReads(Application application, GroupTables tables, ReadGuard guard) {
        this.tables = tables;
        this.application = application;
        this.guard = guard;
        this.historyMicros = application.historyMicros();
    }

    /** Keeps the state after the last applied slot, if the application has a history. */
    void onApplied(LogApplier log) {
        long commitMicros = log.state().commitMicros();
        if (historyMicros == 0 || commitMicros == 0) {
            return;
        }
        if (!Objects.equals(range, tables.range)) {
            range = tables.range;
            forgetHistory();
        }
        List<SlotLocks.Lock> locks =
                tables.exchange == null ? List.of() : tables.exchange.locks().all();
        history.put(commitMicros, new Version(log.applied(), application.keep(), locks));
        // The version that was current at the start of the duration is still needed.
        Long oldestNeeded = history.floorKey(commitMicros - historyMicros);
        while (history.size() > VERSIONS_MAX || (oldestNeeded != null && history.firstKey() < oldestNeeded)) {
            history.pollFirstEntry();
        }
    }

    void forgetHistory() {
        history.clear();
    }

    /**
     * Implements {@link LogRules#runReadAtTime}.
     *
     * @param stateSlot see {@link io.paxos.internal.node.apply.AppliedState#stateSlot}
     */
    @Nullable
    DelayedRead run(ReadTask read, LogApplier log, long stateSlot) {
        long appliedSlot = log.applied();
        long commitMicros = log.state().commitMicros();
        long micros = Objects.requireNonNull(read.time()).micros();
        ReadTask.Reader reader = read.reader();
        // A kept state could lack a write that was acknowledged before a linearizable read.
        Map.Entry<Long, Version> kept = read.isCurrent() ? null : history.floorEntry(micros);
        // The election of a group that this very read has woken must not make it too late.
        long sinceMicros = read.isCurrent() ? log.state().changedMicros() : commitMicros;
        if (sinceMicros <= micros && stateSlot == appliedSlot) {
            List<List<Integer>> used = guard.runAt(reader::read);
            boolean isBlocked = isBlocked(read, used, presentLocks(), Long.MAX_VALUE);
            if (isBlocked && read.isCurrent()) {
                return failAfterRelease(read, used, appliedSlot);
            }
            finish(reader, !isBlocked, appliedSlot);
        } else if (kept != null) {
            Version version = kept.getValue();
            List<List<Integer>> used = guard.runAt(() -> version.state.accept(reader::read));
            finish(reader, !isBlocked(read, used, SlotLocks.of(version.locks), Long.MAX_VALUE), version.slot);
        } else {
            long earliestMicros = history.isEmpty() || read.isCurrent() ? commitMicros : history.firstKey();
            reader.failed(ReadFailure.of(
                    ReadFailure.Kind.TIME_PASSED,
                    "this replica has passed " + CommitTimes.toInstant(micros) + ". The earliest time that it can"
                            + " read is now " + CommitTimes.toInstant(earliestMicros)
                            + "; choose a time slightly ahead, or keep a longer history"));
        }
        return null;
    }

    private @Nullable DelayedRead failAfterRelease(ReadTask read, List<List<Integer>> used, long slot) {
        if (isBlocked(read, used, presentLocks(), slot)) {
            return () -> failAfterRelease(read, used, slot);
        }
        read.reader().failed(LOCKED);
        return null;
    }

    private @Nullable SlotLocks presentLocks() {
        return tables.exchange == null ? null : tables.exchange.locks();
    }

    /** Ignores the locks that were taken after the slot. */
    private boolean isBlocked(ReadTask read, List<List<Integer>> used, @Nullable SlotLocks locks, long slot) {
        return used.stream().anyMatch(each -> ReadGuard.isLockedSince(slot, locks, each) || meetsSplit(read, each));
    }

    /** A read of the whole group could count keys that another group has too. */
    private boolean meetsSplit(ReadTask read, List<Integer> hashSlots) {
        GroupRange present = tables.range;
        if (present == null || !present.isChanging()) {
            return false;
        }
        return hashSlots.isEmpty() || (read.isCurrent() && !hashSlots.stream().allMatch(present.served()::contains));
    }

    private static void finish(ReadTask.Reader reader, boolean isValid, long slot) {
        if (isValid) {
            reader.answered(slot, -1);
        } else {
            reader.failed(LOCKED);
        }
    }
}
