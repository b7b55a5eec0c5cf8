// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Asks random nodes for the outcomes of operations that ended as unknown, as {@code PaxosNode.ask} does. Checks each
 * answer against the executions: a result must be the operation's own, and a lost operation must never take effect.
 */
final class SimulatedLookups {

    private static final String PROPERTY = "LookupsAreTrue";
    private static final int ATTEMPTS_MAX = 3;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final Map<Long, TraceEvent.Executed> executions = new TreeMap<>();
    private final Set<Long> reportedLost = new TreeSet<>();
    private long resultCount;

    SimulatedLookups(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().independentRandom("lookups");
    }

    /** Schedules the lookups of an operation that was submitted through the given node. */
    void onUnknown(long operation, CommandOutcome.Unknown command, SimulatedNode submitter) {
        schedule(operation, command, submitter, ATTEMPTS_MAX);
    }

    private void schedule(long operation, CommandOutcome.Unknown command, SimulatedNode submitter, int attemptsLeft) {
        long electionMillis = cluster.config().electionTimeoutMaxMillis();
        cluster.scheduler().after(random.nextLong(1, 2_000 * electionMillis), () -> {
            SimulatedNode node = random.nextBoolean() ? submitter : cluster.drawNode(random);
            SimulatedProcess process = node.process();
            if (process == null) {
                return;
            }
            process.lookUpOutcome(command, random.nextLong(1, 4 * electionMillis), outcome -> {
                if (NodeOutcomes.settlesLookup(outcome)) {
                    check(operation, node, outcome);
                } else if (attemptsLeft > 1) {
                    schedule(operation, command, submitter, attemptsLeft - 1);
                }
            });
        });
    }

    private void check(long operation, SimulatedNode node, CommandOutcome outcome) {
        TraceEvent.Executed executed = executions.get(operation);
        String claim = node.id() + " reports that operation " + operation;
        if (outcome instanceof CommandOutcome.Refused) {
            reportedLost.add(operation);
            if (executed != null) {
                report(claim + " had no effect, but it ran at " + executed.position());
            }
        } else if (executed == null) {
            report(claim + " took effect, but no node has executed it");
        } else if (outcome instanceof CommandOutcome.Applied applied) {
            resultCount++;
            if (!applied.position().equals(executed.position())
                    || OperationPayload.checksumOf(applied.result()) != executed.resultChecksum()) {
                report(claim + " ran at " + applied.position() + ", but its execution at " + executed.position()
                        + " has another position or result");
            }
        }
    }

    /** Records the first execution of an operation. */
    void onExecuted(TraceEvent.Executed executed) {
        executions.put(executed.operation(), executed);
        if (reportedLost.contains(executed.operation())) {
            report("operation " + executed.operation() + " ran at " + executed.position()
                    + ", after a node had reported that it never would");
        }
    }

    private void report(String explanation) {
        cluster.reportViolation(PROPERTY, explanation);
    }

    /** Returns the number of lookups that were answered with a result. */
    long resultCount() {
        return resultCount;
    }

    /** Returns the number of operations that a lookup has reported as lost. */
    long lostCount() {
        return reportedLost.size();
    }
}
