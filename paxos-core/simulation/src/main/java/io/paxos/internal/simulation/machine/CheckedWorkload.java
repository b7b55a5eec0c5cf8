// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.simulation.client.TemporaryStores;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.simulation.Workload;
import io.paxos.simulation.check.Model;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a workload against the state machine under test. It omits commands that {@code validate} refuses, and remembers
 * the first failure of the user's code together with the command. Not thread-safe.
 */
public final class CheckedWorkload<S, I, O> implements Workload<S, I, O> {

    private static final int DRAWS_MAX = 1_000;

    /**
     * After many refusals, {@code nextInput} adds multiples of this stride to the operation number. The stride exceeds
     * the number of operations in a run, so the result never equals the number of another operation.
     */
    private static final long OPERATION_STRIDE = 2_000_003;

    private final CheckSubject<?> subject;
    private final Workload<S, I, O> workload;
    private final GuardedMachine validator;
    private final Map<ByteSummary, I> inputsByCommand = new HashMap<>();
    private final List<Snapshot> unreleased = new ArrayList<>();
    private @Nullable MachineCallException firstFailure;

    public CheckedWorkload(CheckSubject<?> subject, Workload<S, I, O> workload) {
        this.subject = subject;
        this.workload = workload;
        this.validator = subject.newMachine();
    }

    /** Returns whether the user has supplied no model. */
    public boolean needsReferenceMachine() {
        return workload instanceof GeneratedWorkload<?>;
    }

    public @Nullable MachineCallException firstFailure() {
        return firstFailure;
    }

    /** Releases the captures that were never written, for example because their node crashed. */
    public void releaseCaptures() {
        List<Snapshot> captures = List.copyOf(unreleased);
        unreleased.clear();
        captures.forEach(this::releaseCapture);
    }

    private void releaseCapture(Snapshot captured) {
        guard("releaseCapture", () -> "on a simulated node", () -> {
            captured.releaseCapture();
            return captured;
        });
    }

    @Override
    public StateMachine newStateMachine() {
        return newStateMachine(subject.stores());
    }

    public StateMachine newStateMachine(TemporaryStores stores) {
        return new ObservedMachine(stores.adapt(subject.create()));
    }

    @Override
    public I nextInput(SplittableRandom random, long operation) {
        return workload.nextInput(random, operation);
    }

    /** Draws inputs until {@code validate} accepts one, because a refused command would never enter the log. */
    @Override
    public I nextInput(SplittableRandom random, long operation, @Nullable O lastAnswer) {
        Throwable refusal = null;
        for (int draw = 0; draw < DRAWS_MAX; draw++) {
            // The last answer or the operation number may lead to a refused command every time. The second half of the
            // attempts therefore omits the answer and uses other numbers.
            I input = draw < DRAWS_MAX / 2
                    ? workload.nextInput(random, operation, lastAnswer)
                    : workload.nextInput(random, operation + draw * OPERATION_STRIDE, null);
            byte[] command = workload.encode(input);
            refusal = validator.refusalOf(command);
            if (refusal == null) {
                inputsByCommand.put(ByteSummary.of(command), input);
                return input;
            }
        }
        throw remember(new MachineCallException(
                "validate refused " + DRAWS_MAX + " commands in a row with " + refusal, refusal));
    }

    @Override
    public byte[] encode(I input) {
        return workload.encode(input);
    }

    @Override
    public boolean isRead(I input) {
        return workload.isRead(input);
    }

    @Override
    public @Nullable O decode(I input, byte[] result) {
        return guard(
                        "Workload.decode",
                        () -> "for the answer " + ByteSummary.of(result) + " to " + input,
                        () -> Optional.ofNullable(workload.decode(input, result)))
                .orElse(null);
    }

    @Override
    public Model<S, I, O> model() {
        return workload.model();
    }

    private <T> T guard(String method, Supplier<String> circumstances, Callable<T> call) {
        try {
            return MachineCallException.guard(method, circumstances, call);
        } catch (MachineCallException failure) {
            throw remember(failure);
        }
    }

    private MachineCallException remember(MachineCallException failure) {
        if (firstFailure == null) {
            firstFailure = failure;
        }
        return failure;
    }

    /** Forwards every call to the user's state machine. Remembers failures of apply, snapshot and digest. */
    private final class ObservedMachine implements StateMachine {
        private final StateMachine machine;

        ObservedMachine(StateMachine machine) {
            this.machine = machine;
        }

        @Override
        public byte[] apply(Entry entry) {
            subject.progress().reportIfDue();
            byte[] command = entry.command().clone();
            Entry atOwnRelease = entry.withAgreedRelease(agreedRelease());
            byte[] result = guard(
                    "apply",
                    () -> describe(ByteSummary.of(command), entry.position()),
                    () -> machine.apply(atOwnRelease));
            // The run delivers no messages. Other parts of the check compare them.
            atOwnRelease.events().forEach(entry::emit);
            return result;
        }

        /** All nodes of a run have the same code, so it behaves as after the upgrade. */
        private int agreedRelease() {
            return Math.max(1, machine.release());
        }

        private String describe(ByteSummary command, Position position) {
            return "for the command at position " + position + ", " + inputsByCommand.get(command) + ", encoded as "
                    + command;
        }

        @Override
        public Snapshot snapshot(int ofRun) {
            return snapshot();
        }

        @Override
        public Snapshot snapshot() {
            Snapshot captured;
            try {
                captured = MachineCallException.guard(
                        "snapshot", () -> "on a simulated node", () -> machine.snapshot(agreedRelease()));
            } catch (MachineCallException failure) {
                if (failure.getCause() instanceof UnsupportedOperationException unsupported) {
                    throw unsupported;
                }
                throw remember(failure);
            }
            unreleased.add(captured);
            // Write to memory first, so that a fault of the simulated disk is not reported as a bug in writeTo.
            return out -> {
                byte[] bytes;
                try {
                    bytes = guard("writeTo", () -> "on a simulated node", () -> GuardedMachine.bytesOf(captured));
                } finally {
                    unreleased.remove(captured);
                    releaseCapture(captured);
                }
                out.write(bytes);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            try {
                machine.restore(in);
            } catch (MachineCallException ofStore) {
                throw remember(ofStore);
            }
        }

        @Override
        public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
            return machine.prepareRestore(in);
        }

        @Override
        public byte[] query(byte[] query) {
            return machine.query(query);
        }

        @Override
        public void validate(byte[] command) {
            machine.validate(command);
        }

        @Override
        public OptionalLong digest() {
            return guard("digest", () -> "on a simulated node", machine::digest);
        }

        @Override
        public int release() {
            return machine.release();
        }

        @Override
        public long snapshotHeapBytes() {
            return machine.snapshotHeapBytes();
        }

        @Override
        public int requiredRelease(byte[] command) {
            return machine.requiredRelease(command);
        }

        @Override
        public boolean appliesQuickly() {
            return machine.appliesQuickly();
        }
    }
}
