// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Answer;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Sends the membership changes of all operators to nodes, and records the requests and their outcomes. */
final class OperatorConsole {

    private final SimulatedCluster cluster;
    private final List<IntendedChange> changes = new ArrayList<>();

    OperatorConsole(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Sends or repeats a request. The callback runs once, as a separate simulation event, never inside a node's code.
     */
    void sendRequest(SimulatedNode node, IntendedChange change, long timeoutMillis, Consumer<ChangeOutcome> callback) {
        SimulatedProcess process = node.process();
        if (process == null) {
            deliver(new ChangeOutcome.Open(ChangeOutcome.Reason.UNREACHABLE, node.id() + " does not answer"), callback);
            return;
        }
        if (!changes.contains(change)) {
            changes.add(change);
        }
        long number = changes.indexOf(change) + 1L;
        EventRecorder recorder = cluster.recorder();
        MembershipEdits request = change.request();
        cluster.lossBudget().onRequested(change.wanted());
        recorder.record(new TraceEvent.ChangeRequested(
                cluster.nowMicros(), number, node.id(), change.base, change.wanted(), request.force()));
        process.changeMembership(request, timeoutMillis, outcome -> {
            recorder.record(eventOf(number, node.id(), outcome));
            deliver(outcome, callback);
        });
    }

    private void deliver(ChangeOutcome outcome, Consumer<ChangeOutcome> callback) {
        cluster.scheduler().after(1_000, () -> callback.accept(outcome));
    }

    private TraceEvent eventOf(long number, NodeId node, ChangeOutcome outcome) {
        long now = cluster.nowMicros();
        if (outcome instanceof ChangeOutcome.Done done) {
            String detail = "version " + done.membership().version();
            return new TraceEvent.ChangeAnswered(now, number, node, Answer.DONE, detail);
        }
        return outcome instanceof ChangeOutcome.Refused refused
                ? new TraceEvent.ChangeAnswered(now, number, node, Answer.REFUSED, refused.detail())
                : new TraceEvent.ChangeAnswered(
                        now, number, node, Answer.UNKNOWN, ((ChangeOutcome.Open) outcome).detail());
    }
}
