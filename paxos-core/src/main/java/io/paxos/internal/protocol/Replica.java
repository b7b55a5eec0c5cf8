// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.message.ChangeObstacle;
import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.ChangeAnswer;
import io.paxos.internal.message.Message.ChangeRequest;
import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.protocol.Event.ChangeRequested;
import io.paxos.internal.protocol.Event.CommandsSubmitted;
import io.paxos.internal.protocol.Event.HealthChanged;
import io.paxos.internal.protocol.Event.MessageArrived;
import io.paxos.internal.protocol.Event.NextExpiry;
import io.paxos.internal.protocol.Event.PauseDetected;
import io.paxos.internal.protocol.Event.PeerStarted;
import io.paxos.internal.protocol.Event.ReadPointWanted;
import io.paxos.internal.protocol.Event.SnapshotInstalled;
import io.paxos.internal.protocol.Event.SnapshotTaken;
import io.paxos.internal.protocol.Event.TimeIsNow;
import io.paxos.internal.protocol.Event.TransferRequested;
import io.paxos.internal.protocol.Event.ValuesUnknown;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One member of the replicated log, as a deterministic state machine: {@code Effects step(Event)}. It uses no clock,
 * disk or network. The same state, events and seed produce identical effects.
 *
 * <p>A voter first takes part in the cluster's bootstrap, the {@link FoundingAgreement}. Once that is complete,
 * {@link VotingReplica} runs the protocol. Every other node runs a {@link NonVotingReplica}. A membership change can
 * switch a node between the two.
 *
 * <p>Not thread-safe. If an invariant is violated, {@link #step} throws {@link IllegalStateException} and has no
 * effects. Every later step throws too.
 */
public final class Replica {

    private final FoundingPlan plan;
    private final SharedState shared;
    private final FoundingAgreement founding;
    private @Nullable NonVotingReplica nonVoter;
    private @Nullable VotingReplica voter;
    private long nowMillis;
    private boolean failed;

    /** The slot of the last membership change that the roles were adjusted to. */
    private long adjustedChangeSlot;

    /**
     * @param remembered the state recovered from the journal
     * @param plan the configured initial membership
     * @param idIfFounder 128 new random bits, which become the cluster's unique id if this node leads the
     *     bootstrap
     * @param timing intervals and timeouts
     * @param limits size limits
     * @param leases lease durations
     * @param seed the seed for all random choices; must differ at each start
     * @param mode how a new directory becomes part of a cluster
     */
    public Replica(
            DurableState remembered,
            FoundingPlan plan,
            FoundingId idIfFounder,
            Timing timing,
            ProtocolLimits limits,
            LeaseTerms leases,
            long seed,
            StartMode mode) {
        this.plan = plan;
        this.shared = new SharedState(remembered, timing, limits, leases, seed);
        this.founding = new FoundingAgreement(remembered, plan, idIfFounder, timing, mode);
        if (!startsAsVoter(remembered, plan)) {
            nonVoter =
                    new NonVotingReplica(shared, plan, mode.mayJoin(), remembered.founding(), remembered.activated());
        }
        activateIfAgreed();
    }

    /** Decides by the stored membership history, else by the stored initial membership, else by the configured one. */
    private static boolean startsAsVoter(DurableState remembered, FoundingPlan plan) {
        MembershipHistory history = remembered.history();
        if (history != null) {
            return history.hasVoter(remembered.self());
        }
        Founding founding = remembered.founding();
        return !remembered.voteless()
                && (founding == null
                        ? !plan.isLearner(remembered.self().node())
                        : founding.membership().isVoter(remembered.self()));
    }

    /**
     * Processes one event.
     *
     * @throws IllegalStateException if this step or an earlier one violated an invariant
     */
    public Effects step(Event event) {
        checkState(!failed, "this replica is dead: an earlier step failed");
        if (event instanceof Event.ClockAdvanced clock) {
            nowMillis = Math.max(nowMillis, clock.nowMillis());
            shared.catchUp.onClockAdvanced(nowMillis);
            return Effects.NONE;
        }
        if (event instanceof Event.TimestampIs timestamp) {
            shared.timestamps.set(timestamp.micros());
            return Effects.NONE;
        }
        if (event instanceof Event.FeatureLevelIs feature) {
            shared.batchFeatureLevel = feature.level();
            return Effects.NONE;
        }
        if (event instanceof Event.FoundingPermitted permit) {
            founding.setPermitted(permit.isPermitted());
            return Effects.NONE;
        }
        boolean completed = false;
        try {
            EffectsBuilder out = new EffectsBuilder(advanceTime(event));
            if (event instanceof MessageArrived arrived) {
                onMessage(arrived.from(), arrived.message(), out);
            } else if (event instanceof PeerStarted started) {
                onPeerStarted(started.peer(), out);
            } else if (event instanceof ValuesUnknown unknown) {
                shared.addLost(unknown.slots());
            } else if (event instanceof Event.ValueReadable readable) {
                shared.lostValues.remove(readable.slot());
            } else if (event instanceof SnapshotTaken taken) {
                requireRole();
                shared.onSnapshotTaken(taken.floor(), out);
            } else if (event instanceof SnapshotInstalled installed) {
                onSnapshotInstalled(installed, out);
            } else if (event instanceof CommandsSubmitted submitted) {
                onCommands(submitted, out);
            } else if (event instanceof NextExpiry expiry) {
                shared.expiry.setNextExpiry(expiry.agreedMillis());
            } else if (event instanceof ReadPointWanted wanted) {
                onReadPointWanted(wanted, out);
            } else if (event instanceof PauseDetected) {
                onPauseDetected(out);
            } else if (event instanceof HealthChanged changed) {
                onHealthChanged(changed, out);
            } else if (event instanceof Event.ApplyPaceChanged changed) {
                shared.health.setApplyPace(changed.pace());
            } else if (event instanceof TransferRequested transfer) {
                onTransferRequested(transfer, out);
            } else if (event instanceof ChangeRequested requested) {
                onChangeRequested(requested, out);
            } else if (event instanceof Event.TimeApplied applied) {
                shared.learner.raiseAgreedTime(applied.agreedMillis());
            } else if (event instanceof Event.LinkBacklogged backlogged) {
                onBacklog(backlogged.peer(), out);
            } else if (event instanceof Event.LinkCongested congested) {
                onCongestion(congested, out);
            } else if (event instanceof Event.VotersUncertain voters) {
                shared.health.setVotersUncertain(voters.isUncertain());
            } else if (event instanceof Event.Closing) {
                shared.localReader.onClosing();
            } else if (event instanceof Event.FrameLimitChanged limit) {
                shared.sizes.fitInto(limit.frameBytes());
            } else if (event instanceof Event.WitnessFull witness) {
                shared.witnessGate.setFull(witness.isFull());
            } else if (event instanceof Event.SnapshotLost) {
                shared.onSnapshotLost();
            } else if (event instanceof Event.MarkWanted) {
                shared.learner.writeMark(out);
            } else if (event instanceof Event.MembershipApplied applied) {
                shared.memberships.adoptIfNewer(applied.history(), out);
            } else if (event instanceof Event.HostViewChanged changed) {
                onHostView(changed.view(), out);
            } else if (event instanceof Event.CommandPostponed && voter != null) {
                voter.onCommandPostponed();
            } else if (event instanceof Event.PeerEnded ended && voter != null) {
                voter.election().onPeerEnded(ended.peer(), out);
            } else if (event instanceof Event.ElectionPermitted && voter != null) {
                voter.election().onPermit(out);
            } else {
                onTime(out);
            }
            if (nonVoter != null) {
                nonVoter.finishStep(out);
            } else if (voter != null) {
                voter.finishStep(out);
            }
            adjustToMembership(out);
            shared.localReader.finishStep(out);
            completed = true;
            return out.toEffects();
        } finally {
            failed = !completed;
        }
    }

    /** Returns the node whose log of an earlier cluster keeps this replica from founding one, or none. */
    public NodeId survivor() {
        return founding.survivor();
    }

    /** Returns the highest slot that any member has reported as chosen, or 0. */
    public long highestReported() {
        return shared.catchUp.highestReported();
    }

    private long advanceTime(Event event) {
        if (event instanceof TimeIsNow time) {
            InvariantViolation.require(time.nowMillis() >= nowMillis, "time goes back", time.nowMillis());
            nowMillis = time.nowMillis();
        }
        return nowMillis;
    }

    private void onTime(EffectsBuilder out) {
        if (nonVoter != null) {
            shared.onTime(nowMillis);
            nonVoter.onTime(out);
            return;
        }
        founding.onTime(out);
        if (voter != null) {
            shared.onTime(nowMillis);
            voter.onTime(out);
        }
    }

    private void onSnapshotInstalled(SnapshotInstalled installed, EffectsBuilder out) {
        requireRole();
        boolean skipsSlots = installed.slot() > shared.learner.knownChosen();
        shared.onSnapshotInstalled(installed, out);
        if (voter != null && skipsSlots) {
            voter.onSlotsSkipped();
        }
    }

    private void onCommands(CommandsSubmitted submitted, EffectsBuilder out) {
        if (nonVoter != null) {
            nonVoter.onSubmitted(submitted.commands(), out);
        } else if (voter == null) {
            CommandForwarder.refuseHere(submitted.commands(), RefusalReason.NO_LEADER, out);
        } else {
            voter.commandForwarder().onSubmitted(submitted.commands(), out);
        }
    }

    private void onReadPointWanted(ReadPointWanted wanted, EffectsBuilder out) {
        if (wanted.byLease()) {
            shared.localReader.onRead(wanted.nonce(), out);
        }
        if (nonVoter != null) {
            nonVoter.onReadPointWanted(wanted, out);
        } else if (voter != null) {
            voter.readRounds().requestPoint(wanted.nonce(), wanted.byLease(), out);
        }
    }

    private void onHostView(HostView view, EffectsBuilder out) {
        shared.peers.setView(view, nowMillis);
        if (voter != null) {
            voter.sleep().update(nowMillis);
            voter.onTime(out);
        }
    }

    private void onPauseDetected(EffectsBuilder out) {
        shared.localReader.onPause(out);
        if (voter != null) {
            voter.onPause();
        }
    }

    private void onBacklog(NodeId peer, EffectsBuilder out) {
        shared.followed.onBacklog(peer, nowMillis);
        shared.catchUp.onBacklog(peer, nowMillis);
        if (nonVoter != null) {
            nonVoter.onBacklog(peer, nowMillis);
        } else if (voter != null) {
            voter.onBacklog(peer, out);
        }
    }

    private void onCongestion(Event.LinkCongested link, EffectsBuilder out) {
        shared.followed.onCongestion(link, nowMillis);
        if (voter != null) {
            voter.onCongestion(link, out);
        }
    }

    private void onPeerStarted(MemberId peer, EffectsBuilder out) {
        if (voter != null) {
            voter.onPeerStarted(peer, out);
        }
    }

    private void onHealthChanged(HealthChanged changed, EffectsBuilder out) {
        shared.health.onHealthChanged(changed);
        if (voter != null) {
            voter.onHealthChanged(out);
        }
    }

    private void onTransferRequested(TransferRequested transfer, EffectsBuilder out) {
        if (voter == null) {
            out.notice(new Notice.TransferFinished(NodeId.NONE, Notice.TransferFinished.Result.NOT_LEADING));
        } else {
            voter.onTransferRequested(transfer.target(), out);
        }
    }

    private void requireRole() {
        if (nonVoter == null && voter == null) {
            throw new InvariantViolation("a snapshot before the founding was activated");
        }
    }

    private void onChangeRequested(ChangeRequested requested, EffectsBuilder out) {
        MemberId self = shared.memberships.self();
        ChangeRequest request =
                new ChangeRequest(1, self.node(), requested.nonce(), requested.force(), requested.next());
        if (voter != null) {
            voter.onMessage(self, request, out);
        } else if (nonVoter == null || !nonVoter.forward(request, out)) {
            out.notice(new Notice.ChangeDeferred(
                    new ChangeAnswer(self.node(), requested.nonce(), ChangeObstacle.NO_LEADER, 0, NodeId.NONE, 0)));
        }
    }

    /** Gives this replica a vote, or takes it away, if the membership history has changed. */
    private void adjustToMembership(EffectsBuilder out) {
        Memberships memberships = shared.memberships;
        if (!memberships.allowsChanges() || memberships.history().lastChangeSlot() == adjustedChangeSlot) {
            return;
        }
        boolean isVoter = memberships.isVoter(memberships.self());
        if (nonVoter != null && isVoter) {
            if (!memberships.isWritten()) {
                return; // the journal must record the right to vote before the first promise
            }
            founding.join(Objects.requireNonNull(nonVoter.founding()));
            nonVoter = null;
            activateIfAgreed();
        } else if (voter != null && !isVoter) {
            voter.retire(out);
            voter = null;
            nonVoter = new NonVotingReplica(shared, plan, false, founding.adopted(), true);
            nonVoter.finishStep(out);
        } else if (voter != null) {
            voter.onMembershipChanged(out);
        }
        shared.catchUp.forgetFormerMembers(memberships);
        adjustedChangeSlot = memberships.history().lastChangeSlot();
    }

    private void onMessage(MemberId from, Message message, EffectsBuilder out) {
        if (message instanceof Message.Accept accept) {
            shared.catchUp.onOtherValue(from.node(), accept.proposal().value());
            shared.localReader.onProposal(from, accept.proposal(), out);
        }
        if (message instanceof Message.ReaderGrant grant) {
            shared.localReader.onGrant(grant, out);
        } else if (nonVoter != null) {
            nonVoter.onMessage(from, message, out);
        } else if (founding.onMessage(from, message, out)) {
            if (founding.mustJoin()) {
                nonVoter = new NonVotingReplica(shared, plan, true, null, false);
            }
            activateIfAgreed();
        } else if (voter != null) {
            voter.onMessage(from, message, out);
        }
    }

    private void activateIfAgreed() {
        Founding agreed = founding.adopted();
        if (nonVoter == null && voter == null && founding.isActive() && agreed != null) {
            shared.memberships.onFounded(agreed.membership());
            voter = new VotingReplica(shared, agreed);
        }
    }

    /** Returns the highest timestamp that this replica has seen in its known-chosen prefix. */
    public long agreedTimeMillis() {
        return shared.learner.agreedTimeMillis();
    }

    /** Returns the current status, for monitoring. */
    public ReplicaStatus status() {
        if (nonVoter != null) {
            return nonVoter.status();
        }
        if (voter == null) {
            return new ReplicaStatus(
                    ReplicaStatus.Role.FOUNDING,
                    founding.adoptedId(),
                    founding.waitingFor(),
                    Ballot.NONE,
                    Ballot.NONE,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    List.of());
        }
        return voter.status(nowMillis);
    }

    /**
     * Returns the membership history as far as this replica knows the log, or null if it has not joined a cluster yet.
     */
    public @Nullable MembershipHistory history() {
        return shared.memberships.isFounded() ? shared.memberships.history() : null;
    }

    /** Returns the slot that has completed this node's removal, or {@code Long.MAX_VALUE}. */
    public long removalSlot() {
        return shared.memberships.removalSlot();
    }

    /** Returns the progress of the other members that have reported it. Voters report only to the leader. */
    public List<MemberProgress> memberProgress() {
        return voter == null ? List.of() : voter.memberProgress(nowMillis);
    }

    /**
     * Returns the first slot that this leader has filled itself, or 0 unless the role is {@code LEADING}. That slot is
     * chosen, so phase 1 of every higher ballot finds it. Each later leader therefore has a higher slot.
     */
    public long leadershipSlot() {
        return voter == null ? 0 : voter.leadershipSlot();
    }

    public SlotPace pace() {
        return voter == null ? SlotPace.FREE : voter.pace();
    }

    /** Returns what this replica's host reports to the {@link #otherVoters}. */
    public Claim claim() {
        return voter == null ? Claim.NONE : voter.sleep().claim(voter.election());
    }

    public List<NodeId> otherVoters() {
        return voter == null ? List.of() : shared.memberships.otherVoters();
    }

    /** Returns whether claims replace all heartbeats. */
    public boolean isAsleep() {
        return shared.peers.isAsleep();
    }

    /** Returns for how long no timer can fire without an event: 0 if unknown, or up to {@code Long.MAX_VALUE}. */
    public long millisUntilDue() {
        return voter == null ? 0 : voter.sleep().millisUntilDue(voter.election(), nowMillis);
    }

    /** Returns whether claims excuse the silence of all voters, and no election, transfer or lease needs the time. */
    public boolean toleratesRareTicks() {
        return voter != null && voter.sleep().toleratesRareTicks(nowMillis);
    }

    /** Returns whether the replica leads, and the values of all earlier leaders are chosen. */
    public boolean isRecoveredLeader() {
        return voter != null && voter.isRecoveredLeader();
    }

    public boolean isCanvassing() {
        return voter != null && voter.election().isCanvassing();
    }

    /** Returns what the replica needs from its host, given whether a caller waits for a leader. */
    public ElectionNeed electionNeed(boolean isRequested) {
        return voter == null ? ElectionNeed.NONE : voter.election().need(isRequested, nowMillis);
    }

    /** Returns the current size limit of a page for another member. */
    public int pageBytes() {
        return shared.sizes.pageBytes();
    }
}
