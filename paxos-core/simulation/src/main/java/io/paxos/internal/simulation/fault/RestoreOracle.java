// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.backup.RestoredSlots;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the state machines of a restored cluster with a reference machine that never loads a snapshot.
 *
 * <p>The reference first applies the old cluster's chosen log, up to the last slot that the restore must keep. It then
 * applies each later command of the restored cluster. Equal results and digests show that the states are equal.
 */
public final class RestoreOracle {

    private record Execution(long agreedTimeMillis, int commandChecksum, int resultChecksum) {
        static Execution of(Entry entry, byte[] result) {
            return new Execution(
                    entry.agreedTimeMillis(),
                    OperationPayload.checksumOf(entry.command()),
                    OperationPayload.checksumOf(result));
        }
    }

    private final StateMachine reference;
    private final RestoredSlots slots;
    private final Consumer<String> violations;
    private final TreeMap<Position, Execution> executions = new TreeMap<>();
    private final Map<Long, Position> positionsByOperation = new HashMap<>();
    private long keptSlot;
    private long agreedTimeMillis;

    /** @param reference a machine in its initial state */
    public RestoreOracle(StateMachine reference, RestoredSlots slots, Consumer<String> violations) {
        this.reference = reference;
        this.slots = slots;
        this.violations = violations;
    }

    /**
     * Applies the slots that the restored cluster must have exactly as the old one chose them.
     *
     * @param copied also the uncertain slots, which can decide to skip an earlier command
     * @param stored the skips that the source has learned from other members
     */
    public void applyOldLog(Membership founding, List<Proposal> log, List<Proposal> copied, List<Skip> stored) {
        Application machine = new Application() {
            @Override
            public byte[] apply(Entry entry) {
                return applyOldCommand(entry);
            }

            @Override
            public int release() {
                return Integer.MAX_VALUE;
            }
        };
        LogApplier applier = new LogApplier(machine, new GroupRules(machine), SessionId.NONE, 1, Long.MAX_VALUE);
        applier.setFoundingMembership(founding);
        copied.stream().map(SkipCodec::decidedIn).filter(Objects::nonNull).forEach(applier.skips()::add);
        stored.forEach(applier.skips()::add);
        applier.apply(log);
        keptSlot = applier.applied();
        agreedTimeMillis = applier.agreedTimeMillis();
    }

    private byte[] applyOldCommand(Entry entry) {
        positionsByOperation.put(OperationPayload.operationOf(entry.command()), entry.position());
        return applyToReference(OperationPayload.unwrap(entry));
    }

    private byte[] applyToReference(Entry entry) {
        byte[] result = reference.apply(OperationPayload.copyOf(entry));
        executions.put(entry.position(), Execution.of(entry, result));
        return result;
    }

    /** Checks that an operation takes effect once, in the old and the new cluster together. */
    void onExecuted(TraceEvent.Executed executed) {
        Position before = positionsByOperation.putIfAbsent(executed.operation(), executed.position());
        if (before != null && !before.equals(executed.position())) {
            violations.accept("operation " + executed.operation() + " takes effect at " + before + " and again at "
                    + executed.position());
        }
    }

    /** Returns a machine that checks each command of the given one. */
    public StateMachine watch(StateMachine machine) {
        return new ComparedMachine(machine);
    }

    /** Applies a command that the restored cluster executes for the first time. */
    private void extendReference(Entry entry) {
        long slot = entry.position().slot();
        if (slot <= keptSlot) {
            violations.accept("a command takes effect at " + entry.position() + ", but none did in the old cluster");
        } else if (slot > slots.last() && slot < slots.firstNew()) {
            violations.accept("a command takes effect at " + entry.position() + ", in a slot that must stay unused");
        } else if (entry.agreedTimeMillis() < agreedTimeMillis) {
            violations.accept("agreed time falls from " + agreedTimeMillis + " to " + entry.agreedTimeMillis()
                    + " ms at " + entry.position());
        }
        agreedTimeMillis = entry.agreedTimeMillis();
        applyToReference(entry);
    }

    private final class ComparedMachine implements StateMachine {
        private final StateMachine machine;
        private @Nullable Position previous;

        /** Whether the last change was the loading of a snapshot, whose position this class does not know. */
        private boolean followsSnapshot;

        private boolean isDigestCompared;

        ComparedMachine(StateMachine machine) {
            this.machine = machine;
        }

        @Override
        public byte[] apply(Entry entry) {
            Position position = entry.position();
            if (!executions.containsKey(position)) {
                compareDigests(position);
                extendReference(entry);
            }
            Position due = previous == null ? executions.firstKey() : executions.higherKey(previous);
            if (!followsSnapshot && !position.equals(due)) {
                violations.accept("the command at " + position + " is applied where the one at " + due + " is due");
            }
            followsSnapshot = false;
            previous = position;
            byte[] result = machine.apply(OperationPayload.copyOf(entry));
            Execution execution = Execution.of(entry, result);
            if (!execution.equals(executions.get(position))) {
                violations.accept("the command at " + position + " gives " + execution
                        + ", but the old cluster's log leads to " + executions.get(position));
            }
            return result;
        }

        private void compareDigests(Position next) {
            if (!isDigestCompared && !machine.digest().equals(reference.digest())) {
                violations.accept("the state before " + next + " differs from the one that the old log leads to");
            }
            isDigestCompared = true;
        }

        @Override
        public void restore(DataInput in) throws IOException {
            followsSnapshot = true;
            machine.restore(in);
        }

        @Override
        public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
            return machine.prepareRestore(in).map(replace -> () -> {
                followsSnapshot = true;
                replace.run();
            });
        }

        @Override
        public byte[] query(byte[] query) {
            return machine.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return machine.snapshot();
        }

        @Override
        public OptionalLong digest() {
            return machine.digest();
        }

        @Override
        public int release() {
            return machine.release();
        }
    }
}
