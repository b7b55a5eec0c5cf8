// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.ComparisonAnswer;
import io.paxos.internal.message.Message.ComparisonOrder;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members' states by the clock, and only reports a difference. It complements the
 * {@link DivergenceDetector}, which sees neither a quiet log nor a state without a digest.
 * <pre>
 *   leader:       ComparisonOrder(S), where S is the last slot that it has proposed
 *   each member:  applies S, hashes its state, sends a ComparisonAnswer, and compares those of the others
 * </pre>
 *
 * <p>The order is a message and no command, so the log and its readers see nothing of it. It precedes
 * the values after S on each link. A member that has passed S nevertheless stays silent, and the leader tries again.
 *
 * <p>It is off in the groups of a host, because their replicas must be able to sleep. Used only by the driver's thread.
 */
public final class StateComparison {

    /** The regular pause between two comparisons of a cheap state. */
    public static final long PAUSE_MILLIS = 30_000;

    private final MemberId self;
    private final Replica replica;
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final LeaderMonitor leaderMonitor;
    private final ApplyFeed feed;
    private final DriverPorts ports;
    private final WorkerPorts workers;
    private final DriverOptions options;
    private final SnapshotSaver snapshots;
    private final ComparedAnswers answers;
    private final boolean hasRestarted;

    private long pauseMillis;

    /** Null before the first iteration, and if the comparison is off. */
    private @Nullable ComparisonSchedule schedule;

    /** The order whose slot has not been passed to the state machine yet. */
    private @Nullable ComparisonOrder waiting;

    private boolean isHashing;
    private long restoredSlot;
    private long checkMillis = Long.MIN_VALUE;

    public StateComparison(
            MemberId self,
            Replica replica,
            PauseAwareClock clock,
            FrameSender outbox,
            LeaderMonitor leaderMonitor,
            ApplyFeed feed,
            DriverPorts ports,
            WorkerPorts workers,
            DriverOptions options,
            SnapshotSaver snapshots,
            long boot) {
        this.self = self;
        this.replica = replica;
        this.clock = clock;
        this.outbox = outbox;
        this.leaderMonitor = leaderMonitor;
        this.feed = feed;
        this.ports = ports;
        this.workers = workers;
        this.options = options;
        this.snapshots = snapshots;
        this.answers = new ComparedAnswers(self.node(), ports::onStatesDiffer);
        this.hasRestarted = boot > 1;
    }

    /** Sets the regular pause, or turns the comparison off with 0. Call it before the first iteration. */
    public void setPauseMillis(long millis) {
        pauseMillis = self.isWitness() || options.retention().isLogTheState() ? 0 : millis;
    }

    /** Passes chosen slots to the state machine. The hashing of an ordered slot precedes the next slot. */
    public void applyAndHash(List<Proposal> chosen) {
        ComparisonOrder order = waiting;
        long before = order == null ? -1 : order.slot() - chosen.get(0).slot() + 1;
        if (order == null || before < 0 || before >= chosen.size()) {
            workers.apply(chosen);
            return;
        }
        workers.apply(chosen.subList(0, (int) before));
        tryHash(order);
        waiting = null;
        workers.apply(chosen.subList((int) before, chosen.size()));
    }

    /** A state machine may support only one capture at a time, so a snapshot in progress prevents the hashing. */
    private void tryHash(ComparisonOrder order) {
        boolean mayCapture = snapshots.mayCapture();
        if (!isHashing && (!mayCapture || snapshots.tryReserveCapture())) {
            isHashing = true;
            waiting = null;
            workers.hash(new ApplyTask.Hash(order.slot(), mayCapture, order.savesState()));
        }
    }

    public void endIteration() {
        if (pauseMillis == 0) {
            return;
        }
        long nowMillis = clock.iterationMillis();
        if (schedule == null) {
            schedule = new ComparisonSchedule(pauseMillis, nowMillis);
            if (hasRestarted) {
                schedule.onRestart();
            }
        }
        if (nowMillis >= checkMillis) {
            checkMillis = nowMillis + schedule.shortPauseMillis() / 2;
            answers.retainMembers(partners());
            if (leaderMonitor.isSelfLeading() && !isHashing) {
                orderIfDue(schedule, nowMillis);
            }
        }
        if (waiting != null && waiting.slot() == feed.lastFedSlot()) {
            tryHash(waiting);
        }
    }

    private void orderIfDue(ComparisonSchedule due, long nowMillis) {
        List<NodeId> running = partners().stream().filter(ports::isReachable).toList();
        boolean lacksAnswer = !answers.hasAnswered(self.node(), due.orderedSlot())
                || running.stream().anyMatch(node -> !answers.hasAnswered(node, due.orderedSlot()));
        boolean lacksFiles = running.stream().anyMatch(answers::lacksFilesFor);
        if (!running.isEmpty()
                && feed.applied() > 0
                && due.begin(nowMillis, feed.applied(), lacksAnswer, lacksFiles, answers.costMillis())) {
            ReplicaStatus status = replica.status();
            var order = new ComparisonOrder(status.knownChosen() + status.inFlightSlots(), lacksFiles);
            running.forEach(node -> outbox.send(node, order));
            onOrder(order);
        }
    }

    /** Returns the members with which this one compares. Two learners need no link, so they are no partners. */
    private List<NodeId> partners() {
        MembershipHistory history = replica.history();
        if (history == null) {
            return List.of();
        }
        Membership members = history.current();
        List<NodeId> partners = new ArrayList<>();
        members.fullVoters().forEach(voter -> partners.add(voter.node()));
        if (members.isVoter(self)) {
            partners.addAll(members.learners());
        }
        partners.remove(self.node());
        return Collections.unmodifiableList(partners);
    }

    /** Keeps the lowest slot that is still ahead. A lagging member would never reach the latest one. */
    public void onOrder(ComparisonOrder order) {
        if (schedule == null) {
            return;
        }
        schedule.onOrder(order.slot(), clock.iterationMillis());
        long fedSlot = feed.lastFedSlot();
        if (order.slot() >= fedSlot
                && (waiting == null || waiting.slot() < fedSlot || order.slot() <= waiting.slot())) {
            waiting = order;
        }
    }

    /** Ends an {@link ApplyTask.Hash}. The answer is null if the state was not at the ordered slot. */
    public void onHashed(@Nullable ComparisonAnswer own) {
        isHashing = false;
        snapshots.endReservation();
        if (own != null && own.slot() >= restoredSlot) {
            partners().forEach(node -> outbox.send(node, own));
            onAnswer(self.node(), own);
        }
    }

    public void onAnswer(NodeId from, ComparisonAnswer answer) {
        if (schedule != null && (from.equals(self.node()) || partners().contains(from))) {
            schedule.onAnswer(clock.iterationMillis());
            answers.add(from, answer);
        }
    }

    /** Ends the report about a peer that has started a new process, and compares it again. */
    public void onPeerStarted(MemberId peer, long boot) {
        answers.forget(peer.node());
        if (schedule != null && boot > 1) {
            schedule.onRestart();
        }
    }

    /** Ends all reports, because a snapshot of this slot has replaced the state. */
    public void onRestored(long slot) {
        restoredSlot = slot;
        answers.forget(self.node());
    }

    /** Returns the difference that the node currently reports, or null. */
    public @Nullable StateDifference difference() {
        return answers.mostTelling();
    }
}
