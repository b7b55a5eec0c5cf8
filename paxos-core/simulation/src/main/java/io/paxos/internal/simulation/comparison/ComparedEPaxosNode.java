// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.simulation.epaxos.EPaxosMessage;
import io.paxos.internal.simulation.epaxos.EPaxosPorts;
import io.paxos.internal.simulation.epaxos.EPaxosReplica;
import io.paxos.internal.simulation.epaxos.EPaxosSafety;
import io.paxos.internal.simulation.epaxos.Instance;
import io.paxos.internal.simulation.epaxos.InstanceId;
import io.paxos.internal.simulation.epaxos.Quorums;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** A node of a {@link ProtocolComparison} that runs an {@link EPaxosReplica}. Shared commands are increments. */
final class ComparedEPaxosNode implements ComparedNode, EPaxosPorts {

    /** The objects that all nodes of a run share. The random source decides which commands conflict. */
    record EPaxosGroup(
            SimulatedCluster cluster,
            Conflicts conflicts,
            SplittableRandom random,
            EPaxosSafety safety,
            ComparisonMeter meter,
            List<ComparedEPaxosNode> nodes) {}

    private final EPaxosGroup group;
    private final SimulatedNode machine;
    private final int index;
    private final ComparedProcess<EPaxosReplica> process;
    private final SortedMap<InstanceId, Instance> durable = new TreeMap<>();

    private int counter;
    private int executedCommands;

    ComparedEPaxosNode(EPaxosGroup group, SimulatedNode machine) {
        this.group = group;
        this.machine = machine;
        this.index = machine.id().number() - 1;
        this.process = new ComparedProcess<>(group.cluster(), machine, EPaxosReplica::tick, () -> () -> {});
    }

    @Override
    public void start() {
        var quorums = new Quorums(group.nodes().size());
        process.start(
                () -> new EPaxosReplica(index, quorums, process.timeoutMicros(), this, machine.random(), durable));
    }

    @Override
    public void crash(boolean powerLost) {
        counter = 0;
        executedCommands = 0;
        process.crash();
    }

    @Override
    public void submit(long operation, long timeoutMillis, LongConsumer completion) {
        boolean isShared = group.random().nextInt(100) < group.conflicts().percent();
        process.submit(operation, timeoutMillis, completion, replica -> replica.submit(operation, isShared));
    }

    /** Returns whether the node has executed every command that any node has committed. */
    boolean isUpToDate() {
        return executedCommands == group.safety().committedCommands();
    }

    @Override
    public long nowMicros() {
        return group.cluster().nowMicros();
    }

    @Override
    public void write(InstanceId id, Instance instance) {
        process.write(() -> {
            durable.put(id, instance);
            if (instance.isCommitted()) {
                group.safety().onCommit(id, instance.proposal());
                if (!group.conflicts().awaitsExecution()) {
                    process.answer(instance.proposal().operation(), NO_TICKET);
                }
            }
        });
    }

    @Override
    public void send(int to, EPaxosMessage message) {
        process.afterWrites(() -> process.send(
                group.nodes().get(to).process, EPaxosMessage.BYTES, replica -> replica.receive(index, message)));
    }

    @Override
    public void execute(long operation, boolean isShared) {
        process.afterWrites(() -> {
            executedCommands++;
            if (isShared) {
                group.safety().onExecute(index, counter++, operation);
            }
            process.answer(operation, isShared ? counter : NO_TICKET);
        });
    }

    @Override
    public void countProposal(int proposer, boolean isRefused) {
        group.meter().proposed(new NodeId(proposer + 1), isRefused);
    }
}
