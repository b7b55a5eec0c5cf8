// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.synod.Memory;
import io.paxos.internal.simulation.synod.Vote;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/** A node of a {@link ProtocolComparison} that runs a {@link SynodLog}. */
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
    private final SimulatedNode machine;
    private final ComparedProcess<SynodLog> process;
    private final Map<Integer, Memory> durableMemory = new HashMap<>();
    private final List<Value> appliedValues = new ArrayList<>();

    private int durableSlots;
    private long counter;

    ComparedSynodNode(SynodGroup group, SimulatedNode machine) {
        this.group = group;
        this.machine = machine;
        this.process = new ComparedProcess<>(group.cluster(), machine, SynodLog::tick, () -> {
            int slots = appliedValues.size();
            return () -> durableSlots = slots;
        });
    }

    @Override
    public void start() {
        process.start(() -> {
            var log = new SynodLog(
                    machine.member(),
                    group.membership(),
                    group.fast(),
                    process.timeoutMicros(),
                    this,
                    machine.random());
            log.restore(appliedValues);
            counter = appliedValues.stream()
                    .mapToLong(batch -> SynodLog.operationsOf(batch).size())
                    .sum();
            return log;
        });
    }

    @Override
    public void crash(boolean powerLost) {
        appliedValues.subList(durableSlots, appliedValues.size()).clear();
        process.crash();
    }

    @Override
    public void submit(long operation, long timeoutMillis, LongConsumer completion) {
        process.submit(operation, timeoutMillis, completion, log -> log.submit(operation));
    }

    @Override
    public long nowMicros() {
        return group.cluster().nowMicros();
    }

    @Override
    public void send(MemberId to, SlotMessage message) {
        ComparedSynodNode receiver = group.nodes().get(group.membership().indexOf(to));
        process.send(receiver.process, message.bytes(), log -> log.receive(machine.member(), message));
    }

    @Override
    public Memory read(int slot) {
        return durableMemory.getOrDefault(slot, Memory.BLANK);
    }

    @Override
    public void write(int slot, Memory memory) {
        process.write(() -> {
            durableMemory.put(slot, memory);
            Vote vote = memory.vote();
            if (vote != null) {
                group.safety().onVote(machine.member(), slot, vote);
            }
        });
    }

    @Override
    public void sendAfterWrites(MemberId to, SlotMessage message) {
        process.afterWrites(() -> send(to, message));
    }

    @Override
    public void apply(int slot, Value value) {
        group.safety().onApply(machine.id(), slot, value);
        appliedValues.add(value);
        SynodLog.operationsOf(value).forEach(operation -> process.answer(operation, ++counter));
    }

    @Override
    public void countProposal(MemberId proposer, boolean refused) {
        group.meter().proposed(proposer.node(), refused);
    }
}
