// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the human operators for {@link FaultClass#MEMBERSHIP}. One or two operators request one change after
 * another, and sometimes undo the last one. They repeat a request through other nodes, or abandon it. They
 * destroy removed nodes, and reinstall them later. In some runs, they also upgrade members from a release that does not
 * support membership changes.
 *
 * <p>If the fault plan permits partitions and pauses, some runs also have {@link MissedReversals} or
 * {@link LaggingVoters}. These request changes of their own.
 *
 * <p>After the faults, each operator repeats its last request until the change is done or refused.
 */
public final class MembershipFaults implements FaultScheduler.Fault {

    private static final long REINSTALL_INTERVAL_MILLIS = 150;
    private static final long PAUSE_MILLIS_MAX = 800;

    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;
    private final OperatorConsole console;
    private final RandomChanges changes;
    private final MissedReversals missedReversals;
    private final LaggingVoters laggingVoters;
    private final long pauseMillisMax;
    private boolean missesReversals;

    /** The latest answer to each request that an operator still pursues. */
    private final Map<IntendedChange, String> openRequests = new LinkedHashMap<>();

    public MembershipFaults(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.faultScheduler = new FaultScheduler(cluster, "operators");
        this.console = new OperatorConsole(cluster);
        this.changes = new RandomChanges(cluster, faultScheduler);
        this.missedReversals = new MissedReversals(changes, this::pursueOnce);
        this.laggingVoters = new LaggingVoters(changes, this::pursueOnce);
        // A change takes effect only after alpha further slots, which an idle leader fills with no-ops. With a large
        // alpha, operators pause longer between changes, so that the run stays fast.
        this.pauseMillisMax =
                faultScheduler.logUniform(Math.min(5L * cluster.config().alpha(), PAUSE_MILLIS_MAX), PAUSE_MILLIS_MAX);
    }

    @Override
    public void begin() {
        if (!cluster.config().has(FaultClass.MEMBERSHIP)) {
            return;
        }
        for (int operators = faultScheduler.random().nextInt(1, 3); operators > 0; operators--) {
            scheduleChange();
        }
        faultScheduler.repeat(REINSTALL_INTERVAL_MILLIS, this::reinstallSomeNode);
        cluster.recorder().setMembershipListener(this::onMembershipChanged);
        if (cluster.config().permits(FaultClass.PARTITIONS)) {
            missesReversals = cluster.config().permits(FaultClass.PAUSES) && faultScheduler.oneIn(3);
            if (!missesReversals && faultScheduler.oneIn(3)) {
                laggingVoters.begin();
            }
        }
    }

    @Override
    public void end() {
        faultScheduler.end();
        missedReversals.end();
        laggingVoters.end();
    }

    /** Describes a change that has no final answer or is not complete. Returns null if there is none. */
    public @Nullable String unfinishedChange() {
        if (!openRequests.isEmpty()) {
            var first = openRequests.entrySet().iterator().next();
            return "the change to " + first.getKey().wanted() + " is still open: " + first.getValue();
        }
        if (cluster.config().has(FaultClass.AUTO_JOIN) && !cluster.upgrades().changesReleases()) {
            for (SimulatedNode node : cluster.liveMembers()) {
                if (node.hasLostItsVote()) {
                    return node.member() + " has not got its vote by an automatic join";
                }
            }
        }
        return cluster.history().isComplete() ? null : "the last change is not complete: " + cluster.history();
    }

    private void scheduleChange() {
        faultScheduler.runWithin(pauseMillisMax, () -> {
            IntendedChange change = faultScheduler.oneIn(6) ? changes.reversal() : changes.next();
            if (change == null) {
                scheduleChange();
            } else {
                pursue(change, this::scheduleChange);
            }
        });
    }

    private void pursueOnce(IntendedChange change) {
        pursue(change, () -> {});
    }

    /** Sends a request until it has a final answer or is abandoned, and then runs the operator's next action. */
    private void pursue(IntendedChange change, Runnable next) {
        openRequests.putIfAbsent(change, "no node has answered");
        long timeoutMillis = faultScheduler.logUniform(1, 16) * cluster.config().electionTimeoutMaxMillis() / 4;
        console.sendRequest(
                cluster.drawNode(faultScheduler.random()),
                change,
                timeoutMillis,
                outcome -> onOutcome(change, outcome, next));
    }

    private void onOutcome(IntendedChange change, ChangeOutcome outcome, Runnable next) {
        if (outcome instanceof ChangeOutcome.Done && !faultScheduler.hasEnded() && faultScheduler.oneIn(2)) {
            destroyRemovedNodes(change.base);
        }
        if (shouldRepeat(change, outcome)) {
            openRequests.put(change, outcome.toString());
            pursue(change, next);
        } else {
            openRequests.remove(change);
            next.run();
        }
    }

    private boolean shouldRepeat(IntendedChange change, ChangeOutcome outcome) {
        if (!(outcome instanceof ChangeOutcome.Open)) {
            return faultScheduler.oneIn(8); // repeat as if the answer had been lost
        }
        boolean newVoterIsLost = change.wanted().voters().stream()
                .anyMatch(voter -> !change.base.isVoter(voter)
                        && cluster.node(voter.node()).isLostPermanently());
        return !newVoterIsLost && (faultScheduler.hasEnded() || !faultScheduler.oneIn(4));
    }

    private void destroyRemovedNodes(Membership before) {
        for (SimulatedNode node : cluster.nodes()) {
            if (before.contains(node.member()) && !node.isMember() && cluster.canLose(node)) {
                node.crash(true);
                node.losePermanently();
            }
        }
    }

    /** Gives a new directory to a node that is lost or removed. */
    private void reinstallSomeNode() {
        SimulatedNode node = faultScheduler.oneOf(cluster.nodes());
        if ((node.isLostPermanently() || changes.wasRemoved(node.member()))
                && cluster.lossBudget().canLose(node)) {
            node.reinstall();
        }
    }

    private void onMembershipChanged() {
        cluster.scheduler().after(1, () -> cluster.liveMembers().forEach(SimulatedNode::restartIfPlanOutdated));
        faultScheduler.runWithin(faultScheduler.logUniform(1, 30), this::injectFaultDuringChange);
        if (missesReversals) {
            missedReversals.onMembershipChanged();
        }
    }

    /** Injects a fault just after a step of a change. Faults at random times seldom hit these few milliseconds. */
    private void injectFaultDuringChange() {
        RunConfig config = cluster.config();
        SimulatedNode node = faultScheduler.oneOf(cluster.nodes());
        if (config.has(FaultClass.POWER_LOSS_OF_ALL) && faultScheduler.oneIn(12)) {
            cluster.nodes().forEach(each -> each.crash(true));
        } else if (config.has(FaultClass.POWER_LOSS) && faultScheduler.oneIn(2)) {
            node.crash(true);
        } else if (config.has(FaultClass.KILLS) && faultScheduler.oneIn(2)) {
            node.crash(false);
        } else if (config.has(FaultClass.PAUSES) && node.isUp() && faultScheduler.oneIn(2)) {
            node.pause(1_000 * faultScheduler.logUniform(10, 2_000));
        }
    }
}
