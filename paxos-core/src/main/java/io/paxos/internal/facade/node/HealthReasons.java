// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.protocol.PlanMismatch.JOIN_ADVICE;

import io.paxos.NodeStatus;
import io.paxos.StateMachine;
import io.paxos.internal.base.IgnoresAgreedRelease;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.driver.member.ClusterView;
import io.paxos.internal.node.driver.member.MemberReleases;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.node.driver.member.SlowJoin;
import io.paxos.internal.node.driver.state.SnapshotStatus;
import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.protocol.PlanMismatch;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explains to the operator why a running node is not ready, and lists its other problems. */
public final class HealthReasons {

    /** The reason of a node or host in the state {@link ServiceState#CALLBACKS_BLOCKED}. */
    public static final Problem CALLBACKS_BLOCKED = ProblemCode.STALLED.problem("new commands are refused, because the"
            + " callbacks of earlier calls do not return: take a thread dump, and move slow work to another executor");

    private HealthReasons() {}

    /** Returns the reasons that the status shows. */
    public static List<Problem> of(DetailedStatus status, String command) {
        return of(status, List.of(), StartMode.FOUND, command);
    }

    /**
     * Returns the reasons that the status, the configuration and the connections show.
     *
     * @param namesSilent see {@link MemberChecks#unreachableVoters}
     */
    static List<Problem> of(
            DetailedStatus status, CheckedConfiguration configuration, String command, boolean namesSilent) {
        MemberChecks checks = MemberChecks.of(configuration);
        Membership membership = status.driverStatus().cluster().membership();
        List<String> unreachable = membership == null ? List.of() : checks.unreachableVoters(membership, namesSilent);
        StartMode mode = configuration.settings().startMode();
        List<Problem> reasons = of(status, unreachable, mode, command);
        if (!mode.mayJoin() || membership == null) {
            reasons.addAll(ProblemCode.CONFIGURATION.problems(checks.mistakes(membership)));
        }
        reasons.addAll(ProblemCode.TRANSPORT.problems(
                TransportExtensions.of(configuration.transport()).problems()));
        reasons.addAll(ProblemCode.OPEN_PORT.problems(
                TransportExtensions.of(configuration.transport()).openPorts()));
        reasons.addAll(ofRelease(status, configuration.stateMachine()));
        return reasons;
    }

    /** Returns the reason that asks for a confirmation, if all members run a release above the agreed one. */
    public static List<Problem> ofRelease(DetailedStatus status, StateMachine machine) {
        MembersView members = status.driverStatus().cluster().members();
        MemberReleases releases = members == null ? MemberReleases.NONE : members.releases();
        int release = releases.unconfirmed();
        boolean isHeld = release > releases.agreed().onDemandMax();
        if (release == 0 || (!isHeld && machine instanceof IgnoresAgreedRelease)) {
            return List.of();
        }
        return List.of(ProblemCode.CONFIRMATION_DUE.problem("a confirmation is due: all members run release " + release
                + ", but the agreed release is "
                + releases.agreed().number() + ". Call confirmRelease or run `confirm " + release
                + "` once you need no rollback. "
                + (isHeld
                        ? "Until then, automaticReleaseMax keeps the new commands out"
                        : "The first command that needs the release confirms it too")));
    }

    /**
     * @param unreachable sentences that name the voters that the transport cannot reach
     * @param command the operator command that the advice names: {@code member} or {@code host}
     */
    private static List<Problem> of(DetailedStatus status, List<String> unreachable, StartMode mode, String command) {
        DriverStatus driver = status.driverStatus();
        List<Problem> reasons = new ArrayList<>(
                ProblemCode.STALLED.problems(status.reports().stalls().reasons()));
        if (status.reports().service() == ServiceState.CALLBACKS_BLOCKED) {
            reasons.add(CALLBACKS_BLOCKED);
        }
        String reasonToWithhold = driver.comparison().reasonToWithhold();
        if (reasonToWithhold != null) {
            reasons.add(ProblemCode.STATE_WITHHELD.problem(reasonToWithhold));
        } else if (!driver.ready() && status.mayVote()) {
            reasons.add(describeNotReady(status, unreachable, mode, command));
        }
        reasons.addAll(ProblemCode.DISK.problems(status.diskReasons()));
        if (!status.unknownSlots().isEmpty()) {
            reasons.add(ProblemCode.LOG_DAMAGED.problem(describeDamage(status)));
        }
        MembersView members = driver.cluster().members();
        if (members != null && !members.history().isComplete()) {
            reasons.add(ProblemCode.CHANGE_PENDING.problem("the change to membership version "
                    + members.history().current().version() + " is not complete: keep "
                    + members.history().voterNodes() + " running"));
        }
        SlowJoin slowJoin = driver.cluster().slowJoin();
        if (slowJoin != null) {
            reasons.add(ProblemCode.CHANGE_PENDING.problem(slowJoin.describe()));
        }
        if (driver.ready() && status.role() == NodeStatus.Role.FOLLOWER_WITHOUT_VOTE && !mode.isAutomatic()) {
            reasons.add(ProblemCode.VOTE_LOST.problem("has no vote, so the cluster tolerates fewer failures: run `"
                    + command + " replace " + status.node() + "`"));
        }
        if (members != null && status.leader().isPresent()) { // without a leader, the first reason names the voters
            List<NodeId> wiped = mode.isAutomatic() ? List.of() : members.wipedVoters(); // AutoJoinPlan names them
            reasons.addAll(describeMissingVotes(status, members, unreachable, wiped, command));
        }
        List<NodeId> slowPeers = driver.cluster().slowPeers();
        if (!slowPeers.isEmpty()) {
            reasons.add(ProblemCode.SLOW_LINK.problem("slow link: data to or from " + slowPeers
                    + " is queued, and delays elections and commands; write less, or add bandwidth"));
        }
        status.divergence().map(ProblemCode.DIVERGED::problem).ifPresent(reasons::add);
        StateDifference difference = driver.stateDifference();
        if (difference != null && (difference.isOfEncoding() || driver.divergence() == null)) {
            ProblemCode code = difference.isOfEncoding() ? ProblemCode.BYTES_DIFFER : ProblemCode.DIVERGED;
            reasons.add(code.problem(difference.toString()));
        }
        return reasons;
    }

    /** Names the other voters with which this voter could not form a quorum if the leader failed. */
    private static List<Problem> describeMissingVotes(
            DetailedStatus status, MembersView members, List<String> unreachable, List<NodeId> wiped, String command) {
        if (!members.history().current().isVoter(status.driverStatus().self())) {
            return List.of();
        }
        List<Problem> reasons = new ArrayList<>(ProblemCode.UNREACHABLE.problems(unreachable));
        for (NodeId voter : wiped) {
            reasons.add(ProblemCode.VOTE_LOST.problem(voter + " has lost its vote, because it runs on a new directory:"
                    + " let it run with join, and then run `" + command + " replace " + voter + "`"));
        }
        return Collections.unmodifiableList(reasons);
    }

    private static String describeDamage(DetailedStatus status) {
        List<JournalFinding> unrepaired = status.journalDamage().stream()
                .filter(each -> !each.unknown().isEmpty())
                .toList();
        return "the log is damaged, slots " + status.unknownSlots() + " are unknown here until other members send them"
                + (unrepaired.isEmpty() ? "" : "; " + unrepaired.get(0))
                + (unrepaired.size() < 2 ? "" : "; and " + (unrepaired.size() - 1) + " more places");
    }

    /** Returns whether the node asks for a snapshot, or receives one. */
    private static boolean isFetching(SnapshotStatus snapshots) {
        return !snapshots.from().isNone() || !snapshots.fetching().isNone();
    }

    private static String describeFetch(SnapshotProgress progress) {
        return progress.isInstalling()
                ? "installing a snapshot of " + progress.bytes() + " bytes from " + progress.from()
                : progress.storedBytes() + " of " + progress.bytes() + " bytes of a snapshot came from "
                        + progress.from();
    }

    private static String describeMissingLeader(ClusterView cluster, List<String> unreachable) {
        String reason = "no leader is known";
        if (!unreachable.isEmpty()) {
            reason += "; " + String.join("; ", unreachable);
        }
        if (!cluster.replacedVoters().isEmpty()) {
            reason += "; voters " + cluster.replacedVoters() + " run on new directories and have no vote"
                    + ". If the others are no quorum, mount the old directories, or restore the cluster. To give up"
                    + " the data instead, stop all nodes, and empty all their directories at once";
        }
        return reason;
    }

    private static Problem describeNotReady(
            DetailedStatus status, List<String> unreachable, StartMode mode, String command) {
        DriverStatus driver = status.driverStatus();
        Problem cause = describeAdmission(status, mode, command);
        if (cause == null) {
            cause = describeLostSlot(status);
        }
        if (cause != null) {
            return cause;
        }
        ProblemCode code = codeOf(driver.service());
        if (driver.service() == ServiceState.WRITES_BLOCKED) {
            return code.problem("writes are blocked, because another member does not take a large command: raise its"
                    + " batchBytesMax and frameBytesMax to the values of this node, or transfer the leadership");
        }
        if (driver.service() == ServiceState.FETCHING_STATE || isFetching(driver.snapshots())) {
            return code.problem(describeMissingState(status));
        }
        return status.leader().isEmpty()
                ? ProblemCode.NO_LEADER.problem(describeMissingLeader(driver.cluster(), unreachable))
                : code.problem(describeLag(status));
    }

    /** Returns the code for a state in which the node is not ready. */
    static ProblemCode codeOf(ServiceState state) {
        return switch (state) {
            case STOPPED -> ProblemCode.STOPPED;
            case STALLED, CALLBACKS_BLOCKED -> ProblemCode.STALLED;
            case COMMAND_FAILED -> ProblemCode.COMMAND_FAILED;
            case REMOVED -> ProblemCode.REMOVED;
            case WITHHELD -> ProblemCode.STATE_WITHHELD;
            case RIVAL_CLUSTER -> ProblemCode.NOT_JOINED;
            case DISK_FULL -> ProblemCode.DISK;
            case WRITES_BLOCKED -> ProblemCode.CONFIGURATION;
            case NO_LEADER -> ProblemCode.NO_LEADER;
            case FETCHING_STATE, LOADING, BEHIND, CATCHING_UP -> ProblemCode.CATCHING_UP;
            case SERVING -> throw new IllegalArgumentException("a node that serves needs no reason");
        };
    }

    /** Returns why the node is not part of a cluster, or null. */
    private static @Nullable Problem describeAdmission(DetailedStatus status, StartMode mode, String command) {
        if (status.role() == NodeStatus.Role.REMOVED) {
            return ProblemCode.REMOVED.problem(
                    "this node was removed from the cluster: stop it and delete its directory");
        }
        String text = describeJoin(status, mode, command);
        return text == null ? null : ProblemCode.NOT_JOINED.problem(text);
    }

    private static @Nullable String describeJoin(DetailedStatus status, StartMode mode, String command) {
        ClusterView cluster = status.driverStatus().cluster();
        if (!cluster.rivals().isEmpty()) {
            return cluster.rivalReason(command);
        }
        if (status.role() == NodeStatus.Role.FOUNDING
                && status.refusedBy().isEmpty()
                && cluster.foundingObstacle() != null) {
            return PlanMismatch.awaitsCreation(cluster.foundingObstacle(), status.waitingFor(), mode);
        }
        if (mode.isAutomatic() && status.role() == NodeStatus.Role.FOUNDING) {
            return "waits for " + status.waitingFor() + ". " + PlanMismatch.adviceWhileFounding(mode);
        }
        if (mode.isAutomatic() && cluster.membership() == null) {
            return PlanMismatch.awaitsAdmission(status.node()) + "; asking " + status.waitingFor()
                    + (mode.mayFound()
                            ? ". If that cluster no longer exists, stop all nodes, keep their data, and start them on"
                                    + " new directories"
                            : ". If no cluster exists yet, turn off join and delete this directory, which can only"
                                    + " join one");
        }
        if (mode.mayJoin() && cluster.membership() == null) {
            return "waits to be added: run `" + command + " add " + status.node() + " HOST:PORT"
                    + (status.incarnation().isWitness() ? " --witness" : "") + "` on a member; asking "
                    + status.waitingFor();
        }
        if (status.role() == NodeStatus.Role.FOUNDING && status.refusedBy().isPresent()) {
            if (cluster.refusingMembership() != null) {
                return PlanMismatch.ofNewNode(
                        status.node(), status.refusedBy().get(), cluster.refusingMembership(), command);
            }
            return "this directory was wiped or replaced: " + status.refusedBy().get()
                    + " reports that this node is not part of"
                    + " its founding, so its votes do not count; start it with join to follow without a vote,"
                    + " then run `" + command + " replace " + status.node() + "`";
        }
        if (status.role() == NodeStatus.Role.FOLLOWER_WITHOUT_VOTE
                && !status.waitingFor().isEmpty()) {
            return "follows without a vote, and no member has answered yet; asking " + status.waitingFor();
        }
        if (status.role() == NodeStatus.Role.LEARNER && !status.waitingFor().isEmpty()) {
            return "a learner, and no voter has answered yet; asking " + status.waitingFor();
        }
        if (status.role() == NodeStatus.Role.FOUNDING) {
            return "the cluster is not founded yet; waiting for " + status.waitingFor() + ". " + JOIN_ADVICE;
        }
        return null;
    }

    private static @Nullable Problem describeLostSlot(DetailedStatus status) {
        long slot = status.heldUpAt().orElse(Long.MAX_VALUE);
        if (slot > status.knownChosen() && slot < Long.MAX_VALUE) {
            return ProblemCode.LOG_DAMAGED.problem(
                    "too many members lost their votes in slot " + slot + " to damage; nothing may be proposed there");
        }
        if (status.applied() < status.knownChosen() && slot == status.applied() + 1) {
            return ProblemCode.LOG_DAMAGED.problem("the value of slot " + slot
                    + " was lost here to damage, and no other member has sent it yet; nothing above it can be applied");
        }
        return null;
    }

    private static String describeMissingState(DetailedStatus status) {
        String gap = status.applied() < status.floor()
                ? "the local log begins after slot " + status.floor()
                : "the other members have trimmed their logs";
        return gap + ", and the state machine is at slot " + status.applied() + ": "
                + status.snapshotProgress()
                        .map(HealthReasons::describeFetch)
                        .orElse("waiting for a snapshot from another member. If the others have their state on"
                                + " disk, a node in memory needs a store too");
    }

    private static String describeLag(DetailedStatus status) {
        long chosen = status.knownChosen() + status.lagSlots();
        return status.applied() < chosen
                ? "the state machine is behind: " + status.applied() + " of " + chosen + " slots are applied"
                : "this node's session is not open yet";
    }
}
