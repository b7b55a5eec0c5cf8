// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.node.runtime.NodeComponents;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.protocol.PlanMismatch;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * Reports membership changes to the log and the listener. Also logs if this node waits to be added, has lost its vote,
 * or was removed. Callers must hold the {@code CoreLock}.
 */
public final class MembershipReporter {

    private static final Logger LOG = Loggers.of(MembershipReporter.class);
    private static final long REPEAT_MILLIS = 10_000;
    private static final long APPLY_WAIT_MILLIS = 20_000;

    private final String node;
    final NodeId self;

    /** The operator's command that changes this node's membership. */
    final String command;

    /** Logs what an operator must do. A host manages its replicas itself, so they log nothing here. */
    private final Logger advice;

    private final CallbackExecutor callbacks;
    private final StartMode mode;
    private final Transport transport;
    private long version;
    private boolean changeComplete;
    private boolean removed;
    private long outsideSinceMillis = Long.MAX_VALUE;
    private boolean warnedAboutVote;
    private long nextReminderMillis;

    public MembershipReporter(DurableState recovered, NodeComponents components, CallbackExecutor callbacks) {
        this.node = components.name();
        this.self = recovered.self().node();
        this.command = components.environment().operatorCommand();
        this.advice = command.isEmpty() ? NOPLogger.NOP_LOGGER : LOG;
        this.callbacks = callbacks;
        this.mode = components.settings().startMode();
        this.transport = components.transport();
        MembershipHistory stored = recovered.history();
        this.version = stored == null ? 1 : stored.current().version();
        this.changeComplete = stored == null || stored.isComplete();
        this.nextReminderMillis = stored == null ? 0 : REPEAT_MILLIS;
    }

    void onStatus(DriverStatus status, long nowMillis) {
        MembersView members = status.cluster().members();
        if (members != null) {
            checkChange(members.history(), status, nowMillis);
        } else if (mode.isAutomatic()) {
            remindOfAdmission(status.replica(), nowMillis);
        } else if (mode.mayJoin() && claimReminderIfDue(nowMillis)) {
            String address =
                    TransportExtensions.of(transport).advertisedAddress().orElse("HOST:PORT");
            String option = status.self().isWitness() ? " --witness" : "";
            advice.info(
                    "{}: waits to be added. Run `{} add {} {}` on a member, or `replace` after a lost disk",
                    node,
                    command,
                    self,
                    address + option);
        }
        checkLostVote(status);
        boolean isOutside = status.replica().role() == ReplicaStatus.Role.REMOVED;
        outsideSinceMillis = isOutside ? Math.min(outsideSinceMillis, nowMillis) : Long.MAX_VALUE;
        // A skip may need the node until it has applied its slots. But its state machine may also hang forever.
        boolean nowRemoved = isOutside
                && (removed
                        || status.service() == ServiceState.REMOVED
                        || nowMillis - outsideSinceMillis >= APPLY_WAIT_MILLIS);
        if (nowRemoved && !removed) {
            String next = command.equals("host")
                    ? "Stop it. Delete its directory only if no restore needs the replicas there"
                    : "Stop it and delete its directory";
            advice.warn("{}: this node was removed from the cluster. {}", node, next);
            callbacks.notifyListener("removed", callbacks.listener()::removed);
        }
        removed = nowRemoved;
    }

    void remindOfFounding(List<NodeId> missing, @Nullable String obstacle) {
        if (obstacle != null) {
            LOG.warn("{}: {}", node, PlanMismatch.awaitsCreation(obstacle, missing, mode));
            return;
        }
        String state = mode.isAutomatic() ? "belongs to no cluster yet" : "the cluster is not founded yet";
        Object awaited = missing.isEmpty() ? "the founding" : missing;
        LOG.info("{}: {}; waiting for {}. {}", node, state, awaited, PlanMismatch.adviceWhileFounding(mode));
    }

    private void remindOfAdmission(ReplicaStatus replica, long nowMillis) {
        if (replica.role() != ReplicaStatus.Role.FOUNDING && claimReminderIfDue(nowMillis)) {
            LOG.info("{}: {}", node, PlanMismatch.awaitsAdmission(self));
        }
    }

    /**
     * Warns once if this node cannot vote because its data directory replaces a lost one. Does nothing until the node
     * has caught up, because a later membership may already give the new directory a vote.
     */
    private void checkLostVote(DriverStatus status) {
        Membership current = status.cluster().membership();
        if (warnedAboutVote
                || mode.isAutomatic()
                || current == null
                || !status.ready()
                || !isOtherIncarnationVoter(current, status.self())
                || status.replica().role() != ReplicaStatus.Role.FOLLOWER_WITHOUT_VOTE
                || status.applied() < status.replica().highestReported()) {
            return;
        }
        warnedAboutVote = true;
        advice.warn(
                "{}: follows founding {} without a vote: this directory replaces a lost one."
                        + " Run `{} replace {}` to give it the vote",
                node,
                status.replica().founding(),
                command,
                self);
    }

    private void checkChange(MembershipHistory history, DriverStatus status, long nowMillis) {
        if (history.current().version() != version || history.isComplete() != changeComplete) {
            version = history.current().version();
            changeComplete = history.isComplete();
            nextReminderMillis = nowMillis + REPEAT_MILLIS;
            LOG.info(
                    "{}: membership version {} is {}, from slot {}: {}",
                    node,
                    version,
                    changeComplete ? "complete" : "chosen",
                    history.effectiveFrom(),
                    FoundingPlan.of(history.current()).describe());
            callbacks.notifyListener(
                    "membershipChanged", () -> callbacks.listener().membershipChanged(status));
        } else if (!changeComplete && claimReminderIfDue(nowMillis)) {
            LOG.warn(
                    "{}: the change to membership version {} is not complete. Start or reconnect all of {}",
                    node,
                    version,
                    history.voterNodes());
        }
    }

    private boolean claimReminderIfDue(long nowMillis) {
        boolean due = nowMillis >= nextReminderMillis;
        if (due) {
            nextReminderMillis = nowMillis + REPEAT_MILLIS;
        }
        return due;
    }

    private static boolean isOtherIncarnationVoter(Membership membership, MemberId self) {
        return !membership.isVoter(self)
                && membership.voters().stream().anyMatch(voter -> voter.node().equals(self.node()));
    }
}
