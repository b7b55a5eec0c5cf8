// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.message.Message.Declaration;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.member.Declarations.Declared;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Gives declared nodes their votes without an operator. Each node with {@link StartMode#isAutomatic} regularly sends
 * its {@link Declaration} to all others. Each derives an {@link AutoJoinPlan} for its health, and the leader requests
 * the plan's change as an operator would. Safety rests on that membership change, and never on a declaration.
 *
 * <p>The leader withdraws its request when the plan changes. Suppose that C's new directory needs minutes to catch up,
 * and the old one returns meanwhile. The old one then keeps its vote.
 *
 * <p>Each voter requests the removal of the {@link AbandonedJoins} that it knows. The leader may have been down
 * during the join, and then knows none.
 *
 * <p>Any thread may call {@link #problems} and {@link #joiningLearners}. Only the driver's thread calls the others.
 */
public final class AutoJoin {
    /** A request ends after this many maximum election timeouts, so that the health can show its obstacle. */
    private static final int REQUEST_TIMEOUTS = 8;

    private final MemberId self;
    private final Replica replica;
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final LeaderMonitor leaderMonitor;
    private final DriverPorts ports;
    private final KnownMembers members;
    private final PendingChanges changes;
    private final FutureVoters futureVoters;
    private final Timing timing;
    private final Declarations declarations;
    private final AbandonedJoins abandoned;

    /** The voters that this node declares. Empty without automatic joins. */
    private List<NodeId> declared = List.of();

    /** The nodes that have declared a vote while this node had no cluster. */
    private final Set<NodeId> votersMet = new TreeSet<>();

    private long dueMillis = Long.MIN_VALUE;
    private List<MemberId> admitting = List.of();
    private @Nullable MembershipEdits openRequest;
    private @Nullable MembershipEdits openRemoval;
    private @Nullable Problem obstacle;
    private long obstacleEndMillis;
    private volatile List<Problem> problems = List.of();

    AutoJoin(
            MemberId self,
            Replica replica,
            PauseAwareClock clock,
            FrameSender outbox,
            LeaderMonitor leaderMonitor,
            DriverPorts ports,
            Timing timing,
            KnownMembers members,
            PendingChanges changes,
            FutureVoters futureVoters) {
        this.self = self;
        this.replica = replica;
        this.clock = clock;
        this.outbox = outbox;
        this.leaderMonitor = leaderMonitor;
        this.ports = ports;
        this.members = members;
        this.changes = changes;
        this.futureVoters = futureVoters;
        this.timing = timing;
        this.declarations = new Declarations(timing);
        this.abandoned = new AbandonedJoins(declarations, ports::isReachable);
    }

    /** Turns automatic joins on. Call it before the first iteration. */
    public void declare(List<NodeId> voters) {
        declared = voters;
    }

    /** Takes the {@link #joiningLearners} of an earlier process. Call it before the first iteration. */
    public void restoreJoiningLearners(Map<NodeId, Long> stored) {
        abandoned.restore(stored);
    }

    /** Returns the learners that automatic joins have added, each with a version of the membership that has it. */
    public Map<NodeId, Long> joiningLearners() {
        return abandoned.remembered();
    }

    /** Returns the reasons for the health. */
    public List<Problem> problems() {
        return problems;
    }

    /** Inspects each frame that the filter has admitted. */
    public void onFrame(MessageFrame frame) {
        if (declared.isEmpty()) {
            return;
        }
        declarations.onFrame(frame.sender(), clock.coreMillis());
        if (frame.message() instanceof Declaration declaration) {
            declarations.add(frame.sender(), declaration, clock.coreMillis());
        }
    }

    /** Call it before {@link #onFrame} gets the first frame of the new process. */
    public void onPeerRestarted(MemberId peer) {
        declarations.onRestart(peer, clock.coreMillis());
    }

    void onFoundingBlocked(String reason) {
        showObstacle(ProblemCode.CONFIGURATION.problem("cannot found a cluster: " + reason));
    }

    private void showObstacle(Problem problem) {
        obstacle = problem;
        obstacleEndMillis = clock.coreMillis() + 2 * requestMillis();
    }

    private long requestMillis() {
        return REQUEST_TIMEOUTS * timing.electionTimeoutMaxMillis();
    }

    /** @param followsLog whether this node's membership is current */
    void endIteration(boolean followsLog) {
        long nowMillis = clock.coreMillis();
        if (declared.isEmpty() || nowMillis < dueMillis) {
            return;
        }
        dueMillis = nowMillis + timing.electionTimeoutMinMillis();
        sendDeclaration(nowMillis);
        List<Problem> found = new ArrayList<>();
        boolean leads = leaderMonitor.isSelfElected();
        AutoJoinPlan plan = leads || followsLog ? newPlan() : null;
        follow(leads ? plan : null);
        removeAbandoned(plan != null, nowMillis);
        if (plan != null) {
            found.addAll(plan.problems());
        }
        boolean isFounding = replica.status().role() == ReplicaStatus.Role.FOUNDING;
        if (obstacle != null && nowMillis < obstacleEndMillis && (!admitting.isEmpty() || isFounding)) {
            found.add(obstacle);
        }
        if (members.table() == null) {
            describeUnlistedVoters(found);
        }
        problems = List.copyOf(found);
    }

    /** This node asks only the listed nodes for the cluster, so it waits indefinitely if all of them are empty. */
    private void describeUnlistedVoters(List<Problem> found) {
        votersMet.addAll(declarations.runningWithVotes());
        if (!votersMet.isEmpty() && votersMet.stream().noneMatch(declared::contains)) {
            found.add(ProblemCode.CONFIGURATION.problem("cannot found a cluster: " + votersMet + " belong to one that"
                    + " includes this node, but this node lists only " + declared
                    + "; correct the list. If that cluster no longer exists, restart this node"));
        }
    }

    private AutoJoinPlan newPlan() {
        var peers = new AutoJoinPlan.PeerFacts(ports::isReachable, futureVoters::hasCaughtUp, members.wipedVoters());
        return new AutoJoinPlan(members.history().current(), declared, declarations, peers);
    }

    private void sendDeclaration(long nowMillis) {
        List<MemberId> voters = members.table() == null
                ? List.of()
                : members.history().current().voters();
        declarations.onFrame(self, nowMillis);
        declarations.advance(voters, nowMillis);
        boolean hasVoted = !replica.status().promised().isNone();
        var own = new Declaration(declared, declarations.heardVoters(), hasVoted);
        declarations.add(self, own, nowMillis);
        Set<NodeId> receivers = new TreeSet<>(declared);
        receivers.addAll(members.others());
        receivers.remove(self.node());
        receivers.stream().filter(ports::isReachable).forEach(node -> outbox.send(node, own));
    }

    /** @param plan null if this node does not lead */
    private void follow(@Nullable AutoJoinPlan plan) {
        List<MemberId> wanted = plan == null ? List.of() : plan.admitted();
        if (!wanted.equals(admitting)) {
            admitting = wanted;
            obstacle = null;
            if (openRequest != null) {
                changes.withdraw(openRequest);
                openRequest = null;
            }
            if (!wanted.isEmpty()) {
                ports.peers().onAdmitting(wanted);
            }
        }
        if (plan != null && !wanted.isEmpty() && openRequest == null) {
            MembershipEdits request = plan.change();
            openRequest = request;
            changes.add(request, requestMillis(), this::onOutcome);
        }
    }

    /** @param isCurrent whether this node's membership is current */
    private void removeAbandoned(boolean isCurrent, long nowMillis) {
        MemberTable table = members.table();
        if (table == null) {
            return;
        }
        Membership current = table.history().current();
        MembershipEdits wanted = null;
        List<NodeId> learners = abandoned.update(table, nowMillis);
        if (!learners.isEmpty() && isCurrent && current.isVoter(self)) {
            wanted = MembershipEdits.basedOn(current.version());
            for (NodeId learner : learners) {
                wanted = wanted.remove(learner);
            }
        }
        if (openRemoval != null && !openRemoval.equals(wanted)) {
            changes.withdraw(openRemoval);
            openRemoval = null;
        }
        if (wanted != null && openRemoval == null) {
            openRemoval = wanted;
            changes.add(wanted, requestMillis(), outcome -> openRemoval = null);
        }
    }

    private void onOutcome(ChangeOutcome outcome) {
        openRequest = null;
        if (outcome instanceof ChangeOutcome.Open open) {
            showObstacle(ProblemCode.CHANGE_PENDING.problem("the automatic join waits: " + open.detail()));
        } else if (outcome instanceof ChangeOutcome.Refused refused) {
            showObstacle(ProblemCode.CONFIGURATION.problem("the automatic join is refused: " + refused.detail()));
        }
    }

    /** Refuses an operator's request that takes the vote from a running node which would then be admitted again. */
    ChangeOutcome.@Nullable Refused refusalOf(MembershipEdits request) {
        if (declared.isEmpty() || request.force() || members.table() == null) {
            return null;
        }
        Membership current = members.history().current();
        List<NodeId> leaving = request.baseVersion() == current.version() ? leavingVoters(request, current) : List.of();
        List<Declared> staying = current.voters().stream()
                .filter(voter -> !leaving.contains(voter.node()))
                .map(declarations::latestOf)
                .filter(Objects::nonNull)
                .toList();
        return leaving.stream()
                .filter(this::runs)
                .filter(node -> staying.isEmpty()
                        ? declared.contains(node)
                        : staying.stream().allMatch(by -> by.lists(node)))
                .findFirst()
                .map(ChangeMessages::stillDeclared)
                .orElse(null);
    }

    /** The lists of a dead voter's peers cannot change first, because each restart would take the majority away. */
    private boolean runs(NodeId node) {
        return node.equals(self.node())
                || (ports.isReachable(node)
                        && (declarations.isHeardByAVoter(node)
                                || !declarations.runningAs(node).isEmpty()));
    }

    private static List<NodeId> leavingVoters(MembershipEdits request, Membership current) {
        try {
            return new ChangePlan(request, current).leavingVoters();
        } catch (IllegalArgumentException invalid) {
            return List.of(); // PendingChanges explains the mistake.
        }
    }
}
