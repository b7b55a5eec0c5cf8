// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.message.Message.Rejected;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Slots;
import io.paxos.internal.model.Value;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.ElectionBackoff;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.FollowedLeader;
import io.paxos.internal.protocol.InvariantViolation;
import io.paxos.internal.protocol.MemberHealth;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.internal.protocol.Memberships;
import io.paxos.internal.protocol.PeerClaims;
import io.paxos.internal.protocol.PrefixAges;
import io.paxos.internal.protocol.SharedState;
import io.paxos.internal.protocol.SlotPace;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.protocol.acceptor.Acceptor;
import io.paxos.internal.protocol.learner.CatchUp;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.learner.LearnerReplication;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one leadership attempt at a time, each at a new ballot. After phase 1, a {@link SlotWindow} runs phase 2. In
 * between, the new leader fetches the <em>reported prefix</em>: all slots up to the highest commit index in the
 * promises.
 * <pre>
 *          begin: round above every one seen,              a phase-1 quorum promised:
 *   IDLE ── promise it durably, then ask ──▶ PREPARING ────── heartbeats start ──────────▶ FETCHING
 *    ▲                                          │                                            │ has fetched the
 *    │  rejected, no progress, or promised      │                                            │ reported prefix
 *    │  to another member                       │                                            ▼
 *    ├──────────────────────────────────────────┴──── no quorum for an election timeout ── LEADING
 *    │                                                                                       │
 *    └─────────────────────────────────────────────── live leader above this ballot ─────────┤
 *                           PREPARING ◀── a promise is stranded above this ballot ───────────┘
 * </pre>
 *
 * <p>During a {@code LeadershipTransfer}, the leader takes no commands, and opens at most one slot for its time. Any
 * higher promise then ends its leadership, because it must not compete with its successor.
 *
 * <p>A ballot is valid for one set of voters ({@link BallotScope}). When a membership change takes effect, the leader
 * runs phase 1 again with the new voters. If it is not one of them, it transfers leadership.
 *
 * <p><b>A stranded promise.</b> B promised ballot 9 to a candidate that crashed, and follows leader A at ballot 7. B
 * acknowledges A's heartbeats but rejects A's accepts. Without B's vote, the cluster may never choose a value again. So
 * acknowledgements carry the promise. If B follows no live leader at 9, A restarts phase 1 above 9, without a pre-vote.
 */
public final class Proposer {

    private enum State {
        IDLE,
        PREPARING,
        FETCHING,
        LEADING
    }

    private final Timing timing;
    private final Memberships memberships;
    private final Acceptor acceptor;
    private final Learner learner;
    private final FollowedLeader followed;
    private final CatchUp catchUp;
    private final PendingCommands pending;
    private final MemberHealth health;
    private final PeerClaims peers;
    private final PrefixAges prefixAges;
    private final SessionExpiry expiry;
    private final Backlogs backlogs;
    private final Heartbeats heartbeats;
    private final BallotScope scope;
    private final LeaderClock clock;
    private final SlotWindow window;
    private final SplittableRandom random;
    private final ElectionBackoff restartBackoff;

    private State state = State.IDLE;
    private Ballot ballot = Ballot.NONE;
    private Ballot highestSeen = Ballot.NONE;
    private long attempt;
    private @Nullable PromiseTally promises;
    private long lastProgressMillis;
    private long lastDelayMillis = Long.MIN_VALUE;
    private long prefixAtLastProgress;
    private long nextPrepareMillis;
    private long prepareIntervalMillis;

    /** When phase 1 restarts above a stranded promise; {@code Long.MAX_VALUE} if no restart is scheduled. */
    private long restartMillis = Long.MAX_VALUE;

    private long failures;
    private boolean draining;

    /** Whether the draining has begun in this step. Only then may the leader open a last slot for its time. */
    private boolean beginsDraining;

    /** Whether this attempt continues despite a slow disk: it renews a ballot, or no healthy voter was elected. */
    private boolean toleratesSlowDisk;

    /** Until this time, chosen slots are announced without delay. See {@link #announcePromptly}. */
    private long announcePromptlyUntilMillis;

    /** The slot that lacked a quorum in the last phase 1 because of lost votes, or 0. */
    private long undecidableSlot;

    public Proposer(SharedState shared, PendingCommands pending, LearnerReplication replication) {
        this.peers = shared.peers;
        this.prefixAges = shared.prefixAges;
        this.expiry = shared.expiry;
        this.timing = shared.timing;
        this.memberships = shared.memberships;
        this.acceptor = shared.acceptor;
        this.learner = shared.learner;
        this.followed = shared.followed;
        this.catchUp = shared.catchUp;
        this.pending = pending;
        this.health = shared.health;
        this.random = shared.random.split();
        this.restartBackoff = new ElectionBackoff(random);
        this.backlogs = new Backlogs(timing);
        this.heartbeats = new Heartbeats(timing, memberships, backlogs, peers);
        this.scope = new BallotScope(memberships);
        this.clock = new LeaderClock(learner);
        this.window = new SlotWindow(shared, scope, clock, pending, replication);
    }

    // ---- phase 1 ---------------------------------------------------------------------------------------------

    /** Lets retries of proposed commands into the queue again. */
    public void forgetProposed() {
        pending.forgetProposed();
    }

    /**
     * Starts an attempt. The prepares wait until the local promise is durable, so a crash cannot cause a ballot to be
     * reused.
     */
    public void begin(EffectsBuilder out) {
        long round = Math.max(acceptor.promised().round(), highestSeen.round());
        InvariantViolation.require(round < Ballot.ROUND_MAX, "ballot rounds are used up", round);
        toleratesSlowDisk = hasLeftScope() || !health.canLead();
        window.clear();
        pending.forgetProposed();
        draining = false;
        followed.forget();
        ballot = new Ballot(round + 1, memberships.self());
        attempt = random.nextLong(1, Long.MAX_VALUE);
        long from = learner.knownChosen() + 1;
        scope.begin(from);
        promises = new PromiseTally(ballot, attempt, from, scope.membership());
        state = State.PREPARING;
        restartMillis = Long.MAX_VALUE;
        lastProgressMillis = out.nowMillis();
        prepareIntervalMillis = timing.retransmitMillis();
        acceptor.onPrepare(memberships.self(), new Prepare(ballot, attempt, from), out);
        prepareOthers(voter -> true, out);
    }

    /**
     * Requests the next part (page) of each incomplete promise. The retry interval doubles, because a page may be slow
     * to transfer and each copy delays the next page.
     */
    private void prepareOthers(Predicate<MemberId> isDue, EffectsBuilder out) {
        PromiseTally pages = requireTally();
        for (MemberId voter : scope.membership().voters()) {
            if (!voter.equals(memberships.self()) && !pages.isComplete(voter) && isDue.test(voter)) {
                out.sendAfterWrites(voter.node(), new Prepare(ballot, attempt, pages.nextPageSlot(voter)));
            }
        }
        nextPrepareMillis = out.nowMillis() + peers.load().stretch(prepareIntervalMillis);
        prepareIntervalMillis = Math.min(2 * prepareIntervalMillis, timing.electionTimeoutMinMillis());
    }

    public void onPromise(MemberId from, Promise page, EffectsBuilder out) {
        if (state != State.PREPARING || !requireTally().add(from, page)) {
            return;
        }
        PromiseTally pages = requireTally();
        lastProgressMillis = out.nowMillis();
        if (!page.isLast()) {
            Prepare next = new Prepare(ballot, attempt, pages.nextPageSlot(from));
            if (from.equals(memberships.self())) {
                acceptor.onPrepare(from, next, out);
            } else {
                out.sendNow(from.node(), next);
            }
        } else if (pages.hasQuorum()) {
            state = State.FETCHING;
            prefixAtLastProgress = learner.knownChosen();
            catchUp.requestSoon(pages.prefix());
            heartbeats.start(ballot, pages.completeMembers(), out.nowMillis());
            sendHeartbeatIfDue(out);
        }
        if (page.isLast()) {
            undecidableSlot = pages.undecidableSlot();
        }
    }

    /** Starts phase 2 once this replica has fetched all slots up to the highest commit index in the promises. */
    public void leadWhenFetched(EffectsBuilder out) {
        if ((state == State.PREPARING || state == State.FETCHING) && scope.hasEnded(learner.knownChosen())) {
            resign(); // this attempt has asked voters that a membership change has replaced
        }
        if (state != State.FETCHING || learner.knownChosen() < requireTally().prefix()) {
            return;
        }
        if (draining) {
            return; // the successor finishes what earlier leaders began
        }
        PromiseTally pages = requireTally();
        for (Proposal chosen : pages.chosen().values()) {
            learner.learn(chosen, out);
        }
        TreeMap<Long, Value> values = new TreeMap<>();
        long timestamp = learner.agreedTimeMillis();
        long last = scope.limitInheritedSlots(learner.knownChosen(), pages.highestReported());
        for (long slot = learner.knownChosen() + 1; slot <= last; slot++) {
            Proposal known = learner.knownFrom(slot).get(slot);
            // A promise may have reported this slot as chosen although the learner does not know it: the learner drops
            // values when its buffer is full. That promise lists no vote for the slot, so the highest reported vote
            // could be the wrong value. The value reported as chosen therefore comes first.
            Proposal chosen = known != null ? known : pages.chosen().get(slot);
            Proposal demanded = chosen != null ? chosen : pages.highestVotes().get(slot);
            if (demanded != null) {
                timestamp = clock.limit(Math.max(timestamp, Batch.agreedTimeMillisOf(demanded.value())));
            }
            if (known == null) {
                long dormantMillis = slot == learner.knownChosen() + 1 ? prefixAges.millis() : 0;
                values.put(
                        slot,
                        demanded != null
                                ? demanded.value()
                                : Batch.noOp(timestamp + dormantMillis).encode());
            }
        }
        promises = null;
        state = State.LEADING;
        clock.start(timestamp, out);
        if (last <= learner.knownChosen()) {
            timestamp = clock.addDormantTime(prefixAges.millis());
        }
        window.start(ballot, values, last + 1, timestamp);
    }

    // ---- refusals --------------------------------------------------------------------------------------------

    public void onRejected(MemberId from, Rejected rejected, EffectsBuilder out) {
        noteBallot(rejected.promised());
        if (!rejected.ballot().equals(ballot) || state == State.IDLE) {
            return;
        }
        if (state == State.PREPARING) {
            if (rejected.attempt() == attempt) {
                fail();
                if (!rejected.leader().owner().equals(memberships.self())) {
                    followed.onLeaderNamed(from.node(), rejected.leader(), out.nowMillis());
                }
            }
        } else if (rejected.promised().isAbove(ballot)) {
            onHigherPromise(rejected.promised(), rejected.leader(), out);
        } else {
            catchUp.requestSoon(Math.min(rejected.slot(), rejected.knownChosen()));
        }
    }

    public void onHeartbeatAck(MemberId from, HeartbeatAck ack, EffectsBuilder out) {
        noteBallot(ack.promised());
        if (!isElected() || !ack.ballot().equals(ballot)) {
            return;
        }
        if (ack.promised().isAbove(ballot)) {
            onHigherPromise(ack.promised(), ack.leader(), out);
        } else if (ballot.isAbove(ack.promised())) {
            // The member missed phase 1. Its acknowledgements count only after it has promised. Its votes are not
            // needed any more, so the request names no slot that has one.
            out.sendNow(from.node(), new Prepare(ballot, attempt, Slots.MAX));
        } else {
            heartbeats.confirm(from, ack);
        }
    }

    private void onHigherPromise(Ballot promisedThere, Ballot leaderThere, EffectsBuilder out) {
        boolean liveLeaderThere = leaderThere.compareTo(promisedThere) >= 0;
        if (liveLeaderThere || draining || !health.canLead()) {
            resign();
        } else if (restartMillis == Long.MAX_VALUE) {
            restartMillis = out.nowMillis() + restartBackoff.drawMillis(0, timing.heartbeatMillis());
            restartBackoff.recordFailure();
        }
    }

    /** Records a ballot that the next attempt must exceed. Ignores rounds that acceptors would reject as too high. */
    public void noteBallot(Ballot other) {
        if (other.round() - acceptor.promised().round() <= Acceptor.ROUND_JUMP_MAX) {
            highestSeen = Ballot.max(highestSeen, other);
        }
    }

    // ---- phase 2 ---------------------------------------------------------------------------------------------

    public void onAccepted(MemberId from, Accepted accepted, EffectsBuilder out) {
        if (state == State.LEADING) {
            window.onAccepted(from, accepted, out);
        }
    }

    /** Announces chosen slots without delay for one heartbeat interval, because callers wait at another member. */
    public void announcePromptly(EffectsBuilder out) {
        announcePromptlyUntilMillis = out.nowMillis() + timing.heartbeatMillis();
    }

    /**
     * Announces chosen slots, then proposes values in the free slots of the {@link SlotWindow}. Called at the end of
     * each step.
     */
    public void propose(EffectsBuilder out) {
        if (state == State.LEADING) {
            clock.advance(out.nowMillis());
            window.removeChosen();
            window.closeConfirmed(out);
            // Announce first. A member at its limit of open votes can vote again once it learns which slots are chosen.
            boolean atOnce = draining || hasLeftScope() || out.nowMillis() < announcePromptlyUntilMillis;
            window.announce(atOnce, out);
            if (!draining) {
                window.fill(out);
            } else if (beginsDraining) {
                window.recordIdleTime(LeaderClock.TRANSFER_MILLIS_MIN, out);
            }
            if (window.isRecovered()) {
                restartBackoff.reset();
            }
        }
        beginsDraining = false;
        if (hasLeftScope() && !draining && mayRenewBallot(out.nowMillis())) {
            begin(out);
        }
    }

    /**
     * Whether a leader at the end of its scope repeats phase 1, instead of transferring leadership. A slow disk permits
     * this only if there is no successor, because then no other voter would start an election.
     */
    public boolean mayRenewBallot(long nowMillis) {
        boolean isBestLeader = health.canLead()
                || (health.canLeadSlowly() && successor(null, timing.electionTimeoutMinMillis(), nowMillis) == null);
        return isBestLeader && memberships.votesIn(learner.knownChosen() + 1);
    }

    /** Proposes a membership command in the next free slot, unless an earlier membership command is not yet chosen. */
    public void proposeMembershipCommand(Command command) {
        window.proposeMembershipCommand(command);
    }

    // ---- time ------------------------------------------------------------------------------------------------

    public void onTime(EffectsBuilder out) {
        long now = out.nowMillis();
        switch (state) {
            case IDLE -> {}
            case PREPARING -> {
                if (scope.membership().voters().stream().anyMatch(voter -> isPageDelayed(voter, now))) {
                    lastDelayMillis = now; // leaves time to ask again if the page was dropped at the end of its link
                }
                long silenceMillis = now - Math.max(lastProgressMillis, lastDelayMillis);
                boolean isOverdue = silenceMillis >= timing.electionTimeoutMaxMillis() && !awaitsLaggingVoter(now);
                if (isOverdue || !mayPrepare()) {
                    fail();
                } else if (now >= nextPrepareMillis) {
                    prepareOthers(voter -> !isPageDelayed(voter, now), out);
                }
            }
            case FETCHING -> {
                if (learner.knownChosen() > prefixAtLastProgress) {
                    prefixAtLastProgress = learner.knownChosen();
                    lastProgressMillis = now;
                }
                if (now - lastProgressMillis >= peers.load().stretch(2 * timing.electionTimeoutMaxMillis())
                        && !catchUp.isDelayed(now)) {
                    fail();
                } else {
                    keepLeading(out);
                }
            }
            case LEADING -> {
                keepLeading(out);
                if (state == State.LEADING) {
                    window.setHostCrowded(peers.load().isCrowded());
                    window.retransmit(backlogs, peers.load(), out);
                }
            }
        }
    }

    public void onBacklog(NodeId peer, EffectsBuilder out) {
        backlogs.report(peer, out.nowMillis());
        announceEndIfIdle(out);
    }

    public void onCongestion(Event.LinkCongested link, EffectsBuilder out) {
        backlogs.reportCongestion(link, out.nowMillis());
        announceEndIfIdle(out);
    }

    private void announceEndIfIdle(EffectsBuilder out) {
        if (state == State.IDLE) {
            heartbeats.announceEnd(highestSeen(), learner.knownChosen(), out);
        }
    }

    private boolean awaitsLaggingVoter(long nowMillis) {
        return peers.load().isCrowded()
                && scope.membership().voters().stream()
                        .anyMatch(voter -> !requireTally().isComplete(voter)
                                && peers.excusesVoter(voter, ballot, lastProgressMillis, nowMillis));
    }

    /** Whether a missing page of the voter's promise may still be on a slow link. */
    private boolean isPageDelayed(MemberId voter, long nowMillis) {
        return !requireTally().isComplete(voter) && backlogs.excuses(voter.node(), lastProgressMillis, nowMillis);
    }

    /** Called after the process was paused, before the time advances. */
    public void onPause() {
        if (state == State.LEADING) {
            clock.onPause();
        }
    }

    private boolean mayPrepare() {
        return toleratesSlowDisk ? health.canLeadSlowly() : health.canLead();
    }

    private void keepLeading(EffectsBuilder out) {
        if (out.nowMillis() >= restartMillis && (draining || !health.canLead())) {
            resign();
        } else if (out.nowMillis() >= restartMillis) {
            begin(out);
        } else if (heartbeats.hasLostQuorum(scope.firstSlot(), out.nowMillis())) {
            resign();
        } else {
            sendHeartbeatIfDue(out);
        }
    }

    private void sendHeartbeatIfDue(EffectsBuilder out) {
        long slot = scope.firstSlot();
        if (heartbeats.isReplaced(slot, out.nowMillis()) || heartbeats.sendIfDue(slot, learner.knownChosen(), out)) {
            boolean quorum = heartbeats.hasQuorum(slot, timing.electionTimeoutMinMillis(), out.nowMillis());
            followed.onHeartbeat(ballot, quorum, out.nowMillis());
        }
    }

    /** Ends the attempt, because the local acceptor has promised another member's higher ballot. */
    public void onPreempted() {
        if (state != State.IDLE) {
            resign();
        }
    }

    /**
     * Resigns if a higher ballot has chosen one of the slots that this step added to the prefix. Another leader then
     * exists, and this one's next slot and clock do not continue the log.
     */
    public void resignIfOvertaken(EffectsBuilder out) {
        List<Proposal> chosen = out.chosen();
        for (int i = 0; i < chosen.size() && state == State.LEADING; i++) {
            if (chosen.get(i).ballot().isAbove(ballot)) {
                noteBallot(chosen.get(i).ballot());
                resign();
            }
        }
    }

    /** Resigns because a snapshot has moved the prefix. A snapshot does not show which ballots chose its slots. */
    public void onSlotsSkipped() {
        if (state == State.LEADING) {
            resign();
        }
    }

    private void fail() {
        failures++;
        resign();
    }

    private void resign() {
        state = State.IDLE;
        promises = null;
        draining = false;
        restartMillis = Long.MAX_VALUE;
        window.clear();
        pending.clear();
        if (followed.ballot().equals(ballot)) {
            followed.forget();
        }
    }

    // ---- leadership transfer ---------------------------------------------------------------------------------

    /** Stops or resumes taking commands and opening slots. */
    public void setDraining(boolean on) {
        draining = on;
        beginsDraining = on;
    }

    /** Resigns and stops the heartbeats of this ballot. */
    public void stepDown() {
        resign();
    }

    /** Returns the best next leader, or null. See {@link Heartbeats#successor}. */
    public @Nullable MemberId successor(@Nullable NodeId requiredNode, long withinMillis, long nowMillis) {
        return heartbeats.successor(learner.knownChosen() + 1, requiredNode, withinMillis, nowMillis);
    }

    /** Returns the highest ballot that any member is known to have promised. */
    public Ballot highestSeen() {
        return Ballot.max(highestSeen, acceptor.promised());
    }

    // ---- queries ---------------------------------------------------------------------------------------------

    public boolean isIdle() {
        return state == State.IDLE;
    }

    /** Whether a phase-1 quorum has promised this ballot. */
    public boolean isElected() {
        return state == State.FETCHING || state == State.LEADING;
    }

    /** Whether this replica is elected and is not transferring leadership. */
    public boolean takesCommands() {
        return isElected() && !draining;
    }

    /** Whether the open slots of earlier leaders and one new slot of this ballot are known chosen. */
    public boolean isRecovered() {
        return state == State.LEADING && window.isRecovered() && !hasLeftScope();
    }

    /** Whether local readers may hold leases. A transfer and a membership change need the end of all of them. */
    public boolean allowsLocalReaders() {
        return isRecovered()
                && !draining
                && !window.hasMembershipCommand()
                && memberships.history().isComplete();
    }

    public long highestProposed() {
        return window.highestProposed();
    }

    /** Whether this replica leads, and has nothing to propose, announce or transfer. */
    public boolean hasNoWork() {
        return onlyAwaitsVotes() && pending.isEmpty() && window.isEmpty();
    }

    /** Whether this replica leads, and needs its timers only to repeat messages. */
    public boolean onlyAwaitsVotes() {
        return isRecovered() && !draining && restartMillis == Long.MAX_VALUE && window.onlyAwaitsVotes();
    }

    public void onAsleep() {
        heartbeats.onAsleep(learner.knownChosen());
    }

    /** Returns when a leader without work must propose a tick: for an expiry, or to record its time. */
    public long millisUntilExpiry() {
        long untilRecordMillis = Math.max(0, peers.view().unrecordedMillisMax() - clock.unrecordedMillis());
        return Math.min(untilRecordMillis, expiry.millisAfter(clock.peek(learner.knownChosen() + 1)));
    }

    /** See {@link SlotWindow#firstOwnSlot}. */
    public long firstOwnSlot() {
        return window.firstOwnSlot();
    }

    /** Whether this replica leads, but its ballot is not valid in the next slot. */
    public boolean hasLeftScope() {
        return state == State.LEADING && scope.hasEnded(learner.knownChosen());
    }

    public List<MemberProgress> voterProgress(long nowMillis) {
        return isElected() ? heartbeats.progress(nowMillis) : List.of();
    }

    public boolean isPreparing() {
        return state == State.PREPARING;
    }

    public Ballot ballot() {
        return ballot;
    }

    /** Returns the number of failed attempts. */
    public long failures() {
        return failures;
    }

    /** Returns the slot that blocked the last phase 1 because too many members lost their votes in it, or 0. */
    public long undecidableSlot() {
        return undecidableSlot > learner.knownChosen() ? undecidableSlot : 0;
    }

    public SlotPace pace() {
        return state == State.LEADING && !draining ? window.pace() : SlotPace.FREE;
    }

    public int openSlots() {
        return state == State.LEADING ? window.openSlots() : 0;
    }

    private PromiseTally requireTally() {
        PromiseTally pages = promises;
        if (pages == null) {
            throw new InvariantViolation("no promises are collected in state " + state);
        }
        return pages;
    }
}
