// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Answer;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * The clients of a {@link ProtocolComparison}. Each stays with one node, so its commands fail while that node is down.
 */
final class ComparisonClients {

    private static final long RETRY_MICROS = 50_000;
    private static final long TIMEOUT_MILLIS_MIN = 10_000;

    /** The timeout of a command, as a multiple of the longest election timeout. */
    private static final int TIMEOUT_FACTOR = 20;

    private final ProtocolComparison comparison;
    private final SimulatedCluster cluster;
    private final List<? extends ComparedNode> nodes;
    private final ComparisonMeter meter;
    private final TicketCheck linearizabilityCheck;
    private final SplittableRandom random;
    private long lastOperation;
    private int unfinished;
    private boolean stopped;

    ComparisonClients(
            ProtocolComparison comparison,
            SimulatedCluster cluster,
            List<? extends ComparedNode> nodes,
            ComparisonMeter meter,
            TicketCheck linearizabilityCheck) {
        this.comparison = comparison;
        this.cluster = cluster;
        this.nodes = nodes;
        this.meter = meter;
        this.linearizabilityCheck = linearizabilityCheck;
        this.random = cluster.scheduler().independentRandom("compared clients");
    }

    long timeoutMillis() {
        return Math.max(TIMEOUT_MILLIS_MIN, TIMEOUT_FACTOR * cluster.config().electionTimeoutMaxMillis());
    }

    /** Starts the measured load. */
    void start() {
        if (comparison.ratePerSecond() > 0) {
            scheduleArrival();
        } else {
            IntStream.range(0, comparison.clients()).forEach(this::submitInLoop);
        }
    }

    void stop() {
        stopped = true;
    }

    /** Whether all commands have ended, and every node has answered {@link #probeAllNodes}. */
    boolean isIdle() {
        return unfinished == 0;
    }

    /** Submits unmeasured commands until each node has answered one. */
    void probeAllNodes() {
        unfinished += nodes.size();
        IntStream.range(0, nodes.size()).forEach(this::probe);
    }

    private void probe(int client) {
        submit(client, result -> {
            if (result == ComparedNode.FAILED) {
                cluster.scheduler().after(RETRY_MICROS, () -> probe(client));
            } else {
                unfinished--;
            }
        });
    }

    /** Schedules the next command. Commands arrive as a Poisson process, without waiting for earlier answers. */
    private void scheduleArrival() {
        double seconds = -StrictMath.log(1 - random.nextDouble()) / comparison.ratePerSecond();
        long delayMicros = Math.min(Math.round(1e6 * seconds), cluster.config().faultPhaseMicros() + 1);
        cluster.scheduler().after(delayMicros, () -> {
            if (!stopped) {
                int client = random.nextInt(comparison.clients());
                submit(client, meter.begin(nodeOf(client)));
                scheduleArrival();
            }
        });
    }

    private void submitInLoop(int client) {
        if (!stopped) {
            LongConsumer next = result -> cluster.scheduler()
                    .after(result == ComparedNode.FAILED ? RETRY_MICROS : 1, () -> submitInLoop(client));
            submit(client, meter.begin(nodeOf(client)).andThen(next));
        }
    }

    private NodeId nodeOf(int client) {
        return new NodeId(client % nodes.size() + 1);
    }

    private void submit(int client, LongConsumer completion) {
        long operation = ++lastOperation;
        NodeId node = nodeOf(client);
        LongConsumer check = linearizabilityCheck.begin();
        EventRecorder recorder = cluster.recorder();
        recorder.record(new TraceEvent.ClientInvoked(
                cluster.nowMicros(), operation, client + 1, node, ComparedLogNode.INCREMENT));
        unfinished++;
        nodes.get(node.number() - 1).submit(operation, timeoutMillis(), result -> {
            unfinished--;
            Answer answer = result == ComparedNode.FAILED ? Answer.UNKNOWN : Answer.DONE;
            if (answer == Answer.DONE && result != ComparedNode.NO_TICKET) {
                check.accept(result);
            }
            recorder.record(
                    new TraceEvent.ClientAnswered(cluster.nowMicros(), operation, client + 1, node, answer, result));
            completion.accept(result);
        });
    }
}
