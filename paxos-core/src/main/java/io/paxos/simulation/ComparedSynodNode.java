// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.Value;
import io.paxos.simulation.comparison.SlotMessage;
import io.paxos.simulation.comparison.SynodLog;
import io.paxos.simulation.comparison.SynodPorts;
import io.paxos.simulation.comparison.SynodSafety;
import io.paxos.synod.Memory;
import io.paxos.synod.Vote;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link SynodLog} with the network, disk latency and pauses of a simulated machine. Like the production
 * journal, this node forces (fsyncs) all queued writes together. A crash loses the unforced writes.
 */
final class ComparedSynodNode implements ComparedNode, SynodPorts {

    /** The objects that all nodes of a run share. */
    record SynodGroup(
            SimulatedCluster cluster,
            Membership membership,
            boolean fast,
            SynodSafety safety,
            ComparisonMeter meter,
            List<ComparedSynodNode> nodes) {}

    private final SynodGroup group;
    private final SimulatedCluster cluster;
    private final SimulatedNode machine;
    private final Map<Integer, Memory> durableMemory = new HashMap<>();
    private final List<Value> appliedValues = new ArrayList<>();
    private final Map<Long, LongConsumer> completions = new TreeMap<>();

    /** The writes of the force in progress, and the messages that wait for it. Empty while the disk is idle. */
    private final List<Runnable> currentForce = new ArrayList<>();

    /** The writes and messages of the next force. */
    private final List<Runnable> nextForce = new ArrayList<>();

    private @Nullable SynodLog log;
    private int durableSlots;
    private long counter;

    ComparedSynodNode(SynodGroup group, SimulatedNode machine) {
        this.group = group;
        this.cluster = group.cluster();
        this.machine = machine;
    }

    @Override
    public void start() {
        if (log == null) {
            machine.resume();
            long timeoutMicros = 1_000 * cluster.driverOptions().timing().retransmitMillis();
            log = new SynodLog(
                    machine.member(), group.membership(), group.fast(), timeoutMicros, this, machine.random());
            log.restore(appliedValues);
            counter = appliedValues.stream()
                    .mapToLong(batch -> SynodLog.operationsOf(batch).size())
                    .sum();
            schedule(0, this::tick);
        }
    }

    @Override
    public void crash(boolean powerLost) {
        log = null;
        currentForce.clear();
        nextForce.clear();
        appliedValues.subList(durableSlots, appliedValues.size()).clear();
        List.copyOf(completions.keySet()).forEach(operation -> complete(operation, FAILED));
    }

    @Override
    public void submit(long operation, long timeoutMillis, LongConsumer completion) {
        if (log == null) {
            completion.accept(FAILED);
            return;
        }
        completions.put(operation, completion);
        enqueue(runningLog -> runningLog.submit(operation));
        schedule(1_000 * timeoutMillis, runningLog -> complete(operation, FAILED));
    }

    private void complete(long operation, long result) {
        LongConsumer completion = completions.remove(operation);
        if (completion != null) {
            completion.accept(result);
        }
    }

    private void tick(SynodLog runningLog) {
        runningLog.tick();
        schedule(cluster.config().tickMicros(), this::tick);
    }

    private void enqueue(Consumer<SynodLog> input) {
        schedule(cluster.config().iterationMicros(), input);
    }

    /** Runs an action of the current process. A pause delays the action, and a crash cancels it. */
    private void schedule(long delayMicros, Consumer<SynodLog> action) {
        SynodLog process = log;
        cluster.scheduler().after(delayMicros, () -> {
            if (process == null || process != log) {
                return;
            }
            long pauseMicros = machine.pausedUntilMicros() - nowMicros();
            if (pauseMicros > 0) {
                schedule(pauseMicros, action);
            } else {
                action.accept(process);
                beginForce();
            }
        });
    }

    private void beginForce() {
        if (currentForce.isEmpty() && !nextForce.isEmpty()) {
            currentForce.addAll(nextForce);
            nextForce.clear();
            int slots = appliedValues.size();
            schedule(machine.forceMicros(), runningLog -> {
                durableSlots = slots;
                currentForce.forEach(Runnable::run);
                currentForce.clear();
            });
        }
    }

    @Override
    public long nowMicros() {
        return cluster.nowMicros();
    }

    @Override
    public void send(MemberId to, SlotMessage message) {
        ComparedSynodNode receiver = group.nodes().get(group.membership().indexOf(to));
        Consumer<SynodLog> input = runningLog -> runningLog.receive(machine.member(), message);
        if (receiver == this) {
            enqueue(input);
        } else {
            cluster.network().carry(machine, receiver.machine, message.bytes(), () -> receiver.enqueue(input));
        }
    }

    @Override
    public Memory read(int slot) {
        return durableMemory.getOrDefault(slot, Memory.BLANK);
    }

    @Override
    public void write(int slot, Memory memory) {
        nextForce.add(() -> {
            durableMemory.put(slot, memory);
            Vote vote = memory.vote();
            if (vote != null) {
                group.safety().onVote(machine.member(), slot, vote);
            }
        });
    }

    @Override
    public void sendAfterWrites(MemberId to, SlotMessage message) {
        List<Runnable> lastForce = nextForce.isEmpty() ? currentForce : nextForce;
        if (lastForce.isEmpty()) {
            send(to, message);
        } else {
            lastForce.add(() -> send(to, message));
        }
    }

    @Override
    public void apply(int slot, Value value) {
        group.safety().onApply(machine.id(), slot, value);
        appliedValues.add(value);
        for (long operation : SynodLog.operationsOf(value)) {
            long result = ++counter;
            if (completions.containsKey(operation)) {
                long applyMicros = machine.random().nextLong(1, cluster.conditions().applyMicrosMax + 1);
                schedule(applyMicros, runningLog -> complete(operation, result));
            }
        }
    }

    @Override
    public void countProposal(MemberId proposer, boolean refused) {
        group.meter().proposed(proposer.node());
        if (refused) {
            group.meter().rejected(proposer.node());
        }
    }
}
