// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message.ComparisonAnswer;
import io.paxos.internal.message.Message.ComparisonOrder;
import io.paxos.internal.message.Message.WithheldAnswer;
import io.paxos.internal.model.DurableState;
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
import io.paxos.internal.node.driver.TickPort;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.driver.state.ComparisonRound.Ruling;
import io.paxos.internal.node.driver.state.ComparisonSchedule.Situation;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members' states by the clock, and applies the {@link ComparisonRule}. It complements the
 * {@link DivergenceDetector}, which sees neither a quiet log nor a state without a digest.
 * <pre>
 *   leader:       ComparisonOrder(S), where S is the last slot that it has proposed
 *   each member:  applies S, hashes its state, sends a ComparisonAnswer, and compares those of the others
 * </pre>
 *
 * <p>The order is a message and no command, so the log and its readers see nothing of it. It precedes
 * the values after S on each link. A member that has passed S nevertheless stays silent, and the leader tries again.
 *
 * <p>Each answer states whether its sender serves. A member repeats its answer when that changes. It withholds its
 * state only after the switch to the new formats, because older members could not learn that. Used only by the driver's
 * thread.
 */
public final class StateComparison {

    /** The regular pause between two comparisons of a cheap state. */
    public static final long PAUSE_MILLIS = 30_000;

    /** A running voter that gives no answer within this share of the regular pause counts as down. */
    private static final int ANSWER_WAITS_PER_PAUSE = 3;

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
    private final StateStanding standing;
    private final boolean hasRestarted;

    /** Earlier processes have seen the slots up to this one. */
    private final long recoveredSlot;

    private long pauseMillis;
    private boolean hasEarlierFinding;
    private BooleanSupplier usesNewFormats = () -> false;
    private BooleanSupplier isCrowded = () -> false;

    /** Returns the number of replicas on this host. Null unless this member is the replica of a group. */
    private @Nullable IntSupplier replicas;

    /** Null before the first iteration, and if the comparison is off. */
    private @Nullable ComparisonSchedule schedule;

    /** The order whose slot has not been passed to the state machine yet. */
    private @Nullable ComparisonOrder waiting;

    /** Whether this member's answers doubt the bytes. See {@link ComparisonRule}. */
    private boolean doubtsBytes;

    private boolean isHashing;
    private long restoredSlot;
    private long checkMillis = Long.MIN_VALUE;

    /** This member's newest answer about its present state, or null. */
    private @Nullable ComparisonAnswer own;

    /** Until when the answers for the slot of {@link #own} are awaited. */
    private long answersEndMillis = Long.MIN_VALUE;

    /** When the last check has found the next step to be due. */
    private long plannedMillis = Long.MAX_VALUE;

    private boolean needsCheck;
    private boolean ledAtCheck;
    private boolean hadPartnersAtCheck;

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
            StateStanding standing,
            DurableState recovered) {
        this.standing = standing;
        this.recoveredSlot = recovered.knownChosen();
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
        this.hasRestarted = recovered.boot() > 1;
    }

    /** Sets the regular pause, or turns the comparison off with 0. Call it before the first iteration. */
    public void setPauseMillis(long millis) {
        pauseMillis = self.isWitness() || options.retention().isLogTheState() ? 0 : millis;
        standing.setEarlierFinding(hasEarlierFinding && pauseMillis > 0); // Only a comparison can end it.
    }

    /**
     * Call this before the first iteration.
     *
     * @param hasSwitched returns whether the log uses the new formats
     * @param hasBusyHost returns whether many groups of this host are busy
     * @param replicasOfHost null unless this member is the replica of a group
     */
    public void connect(
            BooleanSupplier hasSwitched, BooleanSupplier hasBusyHost, @Nullable IntSupplier replicasOfHost) {
        usesNewFormats = hasSwitched;
        isCrowded = hasBusyHost;
        replicas = replicasOfHost;
    }

    /** Continues the finding of an earlier process. Call it before {@link #setPauseMillis}. */
    public void restoreFinding() {
        hasEarlierFinding = true;
    }

    /** Records that the state machine has applied commands, up to this slot. A replay causes no comparison. */
    public void onCommandsApplied(long slot) {
        if (schedule != null && slot > recoveredSlot) {
            needsCheck |= !schedule.hasNewCommands() && (leaderMonitor.isSelfLeading() || schedule.orderedSlot() == 0);
            schedule.onCommands(slot, clock.iterationMillis());
        }
    }

    /** Orders a comparison soon. If a follower's order comes too late for the others, the leader repeats it. */
    public void request() {
        if (schedule != null) {
            schedule.request();
            needsCheck = true;
        }
    }

    /** Compares the commands that no order has covered yet, because this replica is about to close. */
    public void requestIfCommandsAreNew() {
        if (schedule != null && schedule.hasNewCommands()) {
            request();
            checkMillis = Long.MIN_VALUE; // A short heap may wait for this close.
        }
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
            schedule = new ComparisonSchedule(pauseMillis, replicas != null, nowMillis);
            if (hasRestarted) {
                schedule.onRestart();
            }
        }
        if (nowMillis >= checkMillis) {
            checkMillis = nowMillis + schedule.shortPauseMillis() / 2;
            check(schedule, nowMillis);
        }
        if (waiting != null && waiting.slot() == feed.lastFedSlot()) {
            tryHash(waiting);
        }
    }

    private void check(ComparisonSchedule due, long nowMillis) {
        needsCheck = false;
        ledAtCheck = leaderMonitor.isSelfLeading();
        List<NodeId> partners = partners();
        hadPartnersAtCheck = !partners.isEmpty();
        answers.retainMembers(partners);
        List<NodeId> running = partners.stream().filter(ports::isReachable).toList();
        completeIfAnswered(due, running);
        boolean isDisputed = standing.isWithheld() || answers.mostTelling() != null;
        if (isDisputed) {
            judge(); // A voter may have become silent, or may have left.
        }
        if (lacksRuling(due) && leaderMonitor.isKnown() && feed.isCaughtUp()) {
            due.request();
        }
        plannedMillis = Long.MAX_VALUE;
        if (running.isEmpty() && !standing.isWithheld()) {
            due.onAlone();
        } else if (feed.applied() > 0 && !isHashing) {
            orderIfDue(due, running, nowMillis);
        }
        if (nowMillis < answersEndMillis && due.lacksAnswer()) {
            plannedMillis = Math.min(plannedMillis, answersEndMillis);
        }
    }

    /** Whether this member withholds its state, and only another order can end that. */
    private boolean lacksRuling(ComparisonSchedule due) {
        return standing.isWithheld()
                && (own == null || (due.lacksAnswer() && clock.iterationMillis() >= answersEndMillis));
    }

    private void completeIfAnswered(ComparisonSchedule due, List<NodeId> running) {
        if (answers.hasAnswered(self.node(), due.orderedSlot())
                && running.stream().allMatch(node -> answers.hasAnswered(node, due.orderedSlot()))) {
            due.onComplete();
        } else if (replicas == null || standing.isWithheld()) { // A group would wake for each host that returns.
            due.onIncomplete();
        }
    }

    private void orderIfDue(ComparisonSchedule due, List<NodeId> running, long nowMillis) {
        boolean lacksFiles = running.stream().anyMatch(answers::lacksFilesFor);
        long costMillis = answers.costMillis() * (replicas == null ? 1 : Math.max(1, replicas.getAsInt()));
        var situation = new Situation(ledAtCheck, feed.applied(), lacksFiles, isCrowded.getAsBoolean(), costMillis);
        if (due.begin(nowMillis, situation)) {
            ReplicaStatus status = replica.status();
            var order = new ComparisonOrder(status.knownChosen() + status.inFlightSlots(), lacksFiles);
            running.forEach(node -> outbox.send(node, order));
            onOrder(order);
        }
        plannedMillis = due.dueMillis(situation);
    }

    /** Rules only on the newest own answer, because the others rely on what it has stated about this member. */
    private void judge() {
        ComparisonAnswer newest = own;
        MembershipHistory history = replica.history();
        if (newest == null || history == null || !answers.hasAnswered(self.node(), newest.slot())) {
            return;
        }
        var round = new ComparisonRound(self.node(), history.current(), answers.at(newest.slot()), standing::serves);
        answers.endDifferences(round::settles);
        doubtsBytes = (doubtsBytes || round.hasDoubt()) && !round.hasEqualBytes(partners());
        Ruling ruling = round.judge(
                node -> node.equals(self.node()) || ports.isReachable(node),
                clock.iterationMillis() < answersEndMillis);
        boolean withholds = ruling instanceof Ruling.Outvoted || ruling instanceof Ruling.Yield;
        if (!withholds || usesNewFormats.getAsBoolean()) {
            boolean wasWithheld = standing.isWithheld();
            standing.carryOut(ruling, newest.slot());
            if (standing.isWithheld() != wasWithheld) {
                send(newest);
            }
        }
    }

    private void send(ComparisonAnswer answer) {
        for (NodeId node : partners()) {
            boolean isWithheld = standing.isWithheld() && ports.frameVersion(node) >= FrameFormat.NEW_FORMATS_VERSION;
            outbox.send(node, isWithheld ? new WithheldAnswer(answer) : answer);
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
        needsCheck = true;
        long fedSlot = feed.lastFedSlot();
        if (order.slot() >= fedSlot
                && (waiting == null || waiting.slot() < fedSlot || order.slot() <= waiting.slot())) {
            waiting = order;
        }
    }

    /** Ends an {@link ApplyTask.Hash}. The answer is null if the state was not at the ordered slot. */
    public void onHashed(@Nullable ComparisonAnswer answer) {
        isHashing = false;
        needsCheck = true;
        snapshots.endReservation();
        if (answer != null && answer.slot() >= restoredSlot) {
            if (own == null || answer.slot() > own.slot()) {
                answersEndMillis = clock.iterationMillis() + pauseMillis / ANSWER_WAITS_PER_PAUSE;
            }
            ComparisonAnswer stated = doubtsBytes ? answer.withDoubt() : answer;
            own = stated;
            send(stated);
            add(self.node(), stated);
        }
    }

    /** Takes the answer of another member, and whether that member withholds its state. */
    public void onAnswer(NodeId from, ComparisonAnswer answer, boolean isWithheld) {
        if (partners().contains(from)) {
            standing.onPeerAnswered(from, isWithheld);
            add(from, answer);
        }
    }

    private void add(NodeId from, ComparisonAnswer answer) {
        if (schedule != null) {
            schedule.onAnswer(clock.iterationMillis());
            answers.add(from, answer);
            completeIfAnswered(
                    schedule, partners().stream().filter(ports::isReachable).toList());
            needsCheck = true;
            judge();
        }
    }

    /** Ends the report about a peer that has started a new process, and compares it again. */
    public void onPeerStarted(MemberId peer, long boot) {
        answers.forget(peer.node());
        needsCheck |= standing.isWithheld();
        if (schedule != null && boot > 1) {
            schedule.onRestart();
        }
    }

    /** Ends all reports, because a snapshot of this slot has replaced the state. */
    public void onRestored(long slot) {
        restoredSlot = slot;
        own = null;
        answers.forget(self.node());
    }

    public ComparisonStatus status() {
        boolean isPending = schedule != null
                && hadPartnersAtCheck
                && (schedule.hasNewCommands()
                        || isHashing
                        || (schedule.lacksAnswer() && clock.iterationMillis() < answersEndMillis));
        return new ComparisonStatus(answers.mostTelling(), standing.reasonToWithhold(), isPending);
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis() {
        if (schedule == null) {
            return Long.MAX_VALUE;
        }
        boolean hasChanged = needsCheck || ledAtCheck != leaderMonitor.isSelfLeading();
        return hasChanged || lacksRuling(schedule) ? checkMillis : Math.max(checkMillis, plannedMillis);
    }
}
