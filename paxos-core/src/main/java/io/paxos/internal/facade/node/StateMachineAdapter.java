// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.DiskStateMachine;
import io.paxos.HistoricStateMachine;
import io.paxos.KeyedStateMachine;
import io.paxos.NodeStartException;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.TransactionalStateMachine;
import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.jvm.RunningCheck;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.apply.EventOverflowException;
import io.paxos.internal.node.apply.IncompleteCommandException;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Adapts the application's {@link StateMachine} to the driver. */
public sealed class StateMachineAdapter implements Application permits DiskMachineAdapter {

    private static final Logger LOG = Loggers.of("io.paxos.PaxosNode");
    private static final String RESTORE = "the state machine's restore";
    private static final String SNAPSHOT = "the state machine's snapshot";

    private final StateMachine machine;
    private volatile TaskHealth tasks = new TaskHealth(() -> 0); // Until reportTo, no node reads it.
    private InitialState initial = InitialState.UNKNOWN;
    private long digestFailures;
    private long eventOverflows;
    private final AtomicInteger openCaptures = new AtomicInteger();

    /** Has observed the input of the last restore, until {@link #writesRestoredBytes} uses it. */
    private @Nullable RoundTripCheck roundTrip;

    /**
     * Returns the adapter for a state in memory, or for a store.
     *
     * @param directory the node's directory
     */
    public static StateMachineAdapter of(StateMachine machine, Path directory) {
        return machine instanceof DiskStateMachine onDisk
                ? new DiskMachineAdapter(onDisk, DirectoryProbes.storesIn(directory))
                : new StateMachineAdapter(machine);
    }

    StateMachineAdapter(StateMachine machine) {
        this.machine = machine;
    }

    /** Call it before the node starts. */
    void use(InitialState state) {
        initial = state;
    }

    /** Sets where the failures that the node survives are reported. */
    void reportTo(TaskHealth ofNode) {
        tasks = ofNode;
    }

    /** Lets the health warn before a snapshot no longer fits into the heap. It is too slow for many groups. */
    void watchHeap(long heapBytesMax) {
        tasks.include(MonitoredTask.SNAPSHOT, () -> describeShortage(machine.snapshotHeapBytes(), heapBytesMax));
    }

    @Override
    public boolean hasHeapForSnapshot() {
        return machine.snapshotHeapBytes() <= Runtime.getRuntime().maxMemory();
    }

    private static List<String> describeShortage(long neededBytes, long heapBytesMax) {
        return neededBytes <= heapBytesMax
                ? List.of()
                : List.of("the next snapshot may not fit into the heap: it needs about " + (neededBytes >> 20)
                        + " MiB, and the heap has " + (heapBytesMax >> 20) + " MiB. Raise -Xmx on all members, or see"
                        + " docs/one-log/capacity.md#memory");
    }

    @Override
    public byte[] apply(Entry entry) {
        EmittedEvents.markOutermost(entry.events(), machine);
        try {
            return machine.apply(entry);
        } catch (RuntimeException thrown) {
            EmittedEvents.LimitException limit = EmittedEvents.LimitException.causing(thrown);
            if (limit != null && !limit.isUndoneBy(machine) && EmittedEvents.mustBeWhole(entry.events())) {
                throw new IncompleteCommandException(limit, thrown);
            }
            EventOverflow overflow = limit == null ? null : limit.endIn(machine);
            if (overflow == null) {
                throw thrown;
            }
            throw endWithoutResult(entry, overflow, thrown);
        }
    }

    /** A lack of memory is rarely due to the command alone, and may have damaged other parts of the process. */
    @Override
    public boolean hasUndone(EmittedEvents events, Throwable thrown) {
        return events.isUndoneBy(machine) && !(thrown instanceof OutOfMemoryError);
    }

    /** Clients can cause oversized events. So passing the exception on would let one command stop the whole cluster. */
    private EventOverflowException endWithoutResult(Entry entry, EventOverflow overflow, Throwable cause) {
        if (overflow != EventOverflow.INCOMPLETE) {
            entry.events().clear();
        }
        if (Long.bitCount(++eventOverflows) == 1) {
            LOG.warn(
                    "the command at position {} has no result ({} so far): {}",
                    entry.position(),
                    eventOverflows,
                    overflow.describe(),
                    cause);
        }
        return new EventOverflowException(overflow);
    }

    @Override
    public boolean appliesQuickly() {
        return machine.appliesQuickly();
    }

    @Override
    public void validate(byte[] command) {
        machine.validate(command);
    }

    @Override
    public int requiredRelease(byte[] command) {
        return machine.requiredRelease(command);
    }

    @Override
    public boolean isKeyed() {
        return machine instanceof KeyedStateMachine;
    }

    @Override
    public List<byte[]> keys(byte[] command) {
        return MachineKeys.of(machine, command);
    }

    @Override
    public boolean isTransactional() {
        return machine instanceof TransactionalStateMachine transactional && transactional.isTransactional();
    }

    @Override
    public Optional<String> check(List<byte[]> commands, CheckInputs inputs) {
        return machine instanceof TransactionalStateMachine transactional && transactional.isTransactional()
                ? Objects.requireNonNull(
                        RunningCheck.run(inputs, () -> transactional.check(commands)), "check() returned null")
                : Optional.empty();
    }

    @Override
    public long historyMicros() {
        return machine instanceof HistoricStateMachine historic
                ? Math.max(
                        0,
                        TimeUnit.MICROSECONDS.convert(
                                UserFailures.call("the state machine's history", historic::history)))
                : 0;
    }

    @Override
    public Consumer<Runnable> keep() {
        return UserFailures.call("the state machine's keep", ((HistoricStateMachine) machine)::keep)::read;
    }

    @Override
    public void retain(HashSlotRange range) {
        ((KeyedStateMachine) machine).retain(range);
    }

    @Override
    public int release() {
        int release = UserFailures.call("the state machine's release", machine::release);
        if (release < 0) {
            throw new NodeStartException("the state machine's release() returned " + release + "; use 0 or more");
        }
        return release;
    }

    /**
     * Returns the digest, or empty if the state machine throws. All members compute a digest at the same slot, so
     * passing the exception on would stop the whole cluster.
     */
    @Override
    public OptionalLong digest() {
        try {
            OptionalLong digest = Objects.requireNonNull(machine.digest(), "digest() returned null");
            tasks.onSuccess(MonitoredTask.DIGEST);
            return digest;
        } catch (Exception | AssertionError | LinkageError | StackOverflowError thrown) {
            digestFailures++;
            tasks.onFailure(MonitoredTask.DIGEST, thrown);
            if (Long.bitCount(digestFailures) == 1) { // logs failures 1, 2, 4, 8 and so on
                LOG.warn(
                        "{}.digest() failed (failure {}). The node continues without comparing this digest",
                        machine.getClass().getName(),
                        digestFailures,
                        thrown);
            }
            return OptionalLong.empty();
        }
    }

    @Override
    public CapturedState capture(int agreedRelease) {
        Snapshot snapshot = UserFailures.call(SNAPSHOT, () -> machine.snapshot(agreedRelease));
        var capture = new Capture(
                checkPresent(snapshot, "the state machine's snapshot() returned null"), tasks, openCaptures);
        openCaptures.incrementAndGet();
        return capture;
    }

    @Override
    public void restore(DataInput in) throws IOException {
        var check = new RoundTripCheck();
        UserFailures.run(RESTORE, () -> machine.restore(check.observe(in)));
        roundTrip = check;
    }

    @Override
    public boolean writesRestoredBytes(int agreedRelease) {
        RoundTripCheck check = roundTrip;
        roundTrip = null;
        if (check == null || digest().isPresent()) {
            return true;
        }
        try { // A state machine may support only one capture at a time.
            return openCaptures.get() == 0 && hasHeapForSnapshot() && check.isPassedBy(capture(agreedRelease));
        } catch (Exception | AssertionError | LinkageError | StackOverflowError notWritten) {
            return false; // The next regular snapshot reports the cause.
        }
    }

    @Override
    public boolean restoreInitial() throws IOException {
        byte[] snapshot = initial.snapshot();
        if (snapshot != null) {
            restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        }
        return snapshot != null;
    }

    @Override
    public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        var check = new RoundTripCheck();
        Optional<Runnable> prepared = UserFailures.call(RESTORE, () -> machine.prepareRestore(check.observe(in)));
        return Objects.requireNonNull(prepared, "prepareRestore() returned null")
                .map(replace -> () -> {
                    UserFailures.run(RESTORE, replace::run);
                    roundTrip = check;
                });
    }

    private record Capture(Snapshot snapshot, TaskHealth tasks, AtomicInteger openCaptures) implements CapturedState {
        @Override
        public void writeTo(DataOutput out) throws IOException {
            UserFailures.run(SNAPSHOT, () -> snapshot.writeTo(out));
        }

        @Override
        public void release() {
            try {
                snapshot.releaseCapture();
                tasks.onSuccess(MonitoredTask.CAPTURE_RELEASE);
            } catch (Exception | AssertionError | LinkageError | StackOverflowError thrown) {
                tasks.onFailure(MonitoredTask.CAPTURE_RELEASE, thrown);
                LOG.warn(
                        "{}.releaseCapture() failed. The node continues",
                        snapshot.getClass().getName(),
                        thrown);
            } finally {
                openCaptures.decrementAndGet();
            }
        }
    }
}
