// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ReadGuard;
import io.paxos.internal.group.exchange.SlotLocks;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.model.CommitTimes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads at a commit time, on the present state or on a kept one. The driver dispatches such a read only when no
 * further slot can have its time. Used only by the applying thread.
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
        long commitMicros = log.commitMicros();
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

    /** @param stateSlot see {@link LogApplier#stateSlot} */
    void run(ReadTask read, LogApplier log, long stateSlot) {
        long appliedSlot = log.applied();
        long commitMicros = log.commitMicros();
        long micros = Objects.requireNonNull(read.time()).micros();
        ReadTask.Reader reader = read.reader();
        // A kept state could lack a write that was acknowledged before a linearizable read.
        Map.Entry<Long, Version> kept = read.isCurrent() ? null : history.floorEntry(micros);
        if (commitMicros <= micros && stateSlot == appliedSlot) {
            SlotLocks locks = tables.exchange == null ? null : tables.exchange.locks();
            finish(reader, guard.runAt(reader::read, locks, isChanging()), appliedSlot);
        } else if (kept != null) {
            Version version = kept.getValue();
            Runnable onVersion = () -> version.state.accept(reader::read);
            finish(reader, guard.runAt(onVersion, SlotLocks.of(version.locks), isChanging()), version.slot);
        } else {
            long earliestMicros = history.isEmpty() || read.isCurrent() ? commitMicros : history.firstKey();
            reader.failed(ReadFailure.of(
                    ReadFailure.Kind.TIME_PASSED,
                    "this replica has passed " + CommitTimes.toInstant(micros) + ". The earliest time that it can"
                            + " read is now " + CommitTimes.toInstant(earliestMicros)
                            + "; choose a time slightly ahead, or keep a longer history"));
        }
    }

    private boolean isChanging() {
        return tables.range != null && tables.range.isChanging();
    }

    private static void finish(ReadTask.Reader reader, boolean isValid, long slot) {
        if (isValid) {
            reader.answered(slot, -1);
        } else {
            reader.failed(LOCKED);
        }
    }
}
