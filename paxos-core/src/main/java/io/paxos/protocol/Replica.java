// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.message.Message;
import io.paxos.message.Message.RefusalReason;
import io.paxos.model.Ballot;
import io.paxos.model.DurableState;
import io.paxos.model.Founding;
import io.paxos.model.FoundingId;
import io.paxos.model.FoundingPlan;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.protocol.Event.CommandsSubmitted;
import io.paxos.protocol.Event.HealthChanged;
import io.paxos.protocol.Event.MessageArrived;
import io.paxos.protocol.Event.NextExpiry;
import io.paxos.protocol.Event.PauseDetected;
import io.paxos.protocol.Event.PeerStarted;
import io.paxos.protocol.Event.ReadPointWanted;
import io.paxos.protocol.Event.SnapshotInstalled;
import io.paxos.protocol.Event.SnapshotTaken;
import io.paxos.protocol.Event.TimeIsNow;
import io.paxos.protocol.Event.TransferRequested;
import io.paxos.protocol.Event.ValuesUnknown;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member of the replicated log, as a deterministic state machine: {@code Effects step(Event)}. It uses no clock,
 * disk or network. The same state, events and seed produce identical effects.
 *
 * <p>A voter first takes part in the {@link FoundingAgreement}. After activation, {@link VotingReplica} runs the
 * protocol. A learner, or a node that has rejoined without a vote, runs only a {@link NonVotingReplica}.
 *
 * <p>Not thread-safe. If an invariant is violated, {@link #step} throws {@link IllegalStateException} and has no
 * effects. Every later step throws too.
 */
public final class Replica {

    private final DurableState remembered;
    private final Timing timing;
    private final ProtocolLimits limits;
    private final LeaseTerms leases;
    private final long seed;
    private final FoundingAgreement founding;
    private final MemberHealth health = new MemberHealth();
    private final @Nullable NonVotingReplica follower;
    private @Nullable VotingReplica member;
    private long nowMillis;
    private boolean failed;

    /** A replica without leases. */
    public Replica(
            DurableState remembered,
            FoundingPlan plan,
            FoundingId foundingCandidate,
            Timing timing,
            ProtocolLimits limits,
            long seed) {
        this(remembered, plan, foundingCandidate, timing, limits, LeaseTerms.OFF, seed);
    }

    /**
     * @param remembered the state recovered from the journal
     * @param plan the configured founding plan
     * @param foundingCandidate 128 new random bits, used only if this node creates the founding
     * @param timing intervals and timeouts
     * @param limits size limits
     * @param leases lease durations
     * @param seed the seed for all random choices; must differ at each start
     */
    public Replica(
            DurableState remembered,
            FoundingPlan plan,
            FoundingId foundingCandidate,
            Timing timing,
            ProtocolLimits limits,
            LeaseTerms leases,
            long seed) {
        this.remembered = remembered;
        this.timing = timing;
        this.limits = limits;
        this.leases = leases;
        this.seed = seed;
        this.founding = new FoundingAgreement(remembered, plan, foundingCandidate, timing);
        this.follower = remembered.voteless() || isLearner(remembered, plan)
                ? new NonVotingReplica(remembered, plan, timing, limits, health, seed)
                : null;
        activateIfAgreed();
    }

    /** Whether this node is a learner. An adopted founding takes precedence over the plan. */
    private static boolean isLearner(DurableState remembered, FoundingPlan plan) {
        Founding founding = remembered.founding();
        NodeId node = remembered.self().node();
        return founding == null ? plan.isLearner(node) : founding.membership().isLearner(node);
    }

    /**
     * Processes one event.
     *
     * @throws IllegalStateException if this step or an earlier one violated an invariant
     */
    public Effects step(Event event) {
        if (failed) {
            throw new IllegalStateException("this replica is dead: an earlier step failed");
        }
        boolean completed = false;
        try {
            EffectsBuilder out = new EffectsBuilder(timeOf(event));
            if (event instanceof MessageArrived arrived) {
                onMessage(arrived.from(), arrived.message(), out);
            } else if (event instanceof PeerStarted started) {
                onPeerStarted(started.peer(), out);
            } else if (event instanceof ValuesUnknown unknown) {
                onValuesUnknown(unknown);
            } else if (event instanceof SnapshotTaken taken) {
                onSnapshotTaken(taken.floor(), out);
            } else if (event instanceof SnapshotInstalled installed) {
                onSnapshotInstalled(installed, out);
            } else if (event instanceof CommandsSubmitted submitted) {
                onCommands(submitted, out);
            } else if (event instanceof NextExpiry expiry) {
                onNextExpiry(expiry);
            } else if (event instanceof ReadPointWanted wanted) {
                onReadPointWanted(wanted, out);
            } else if (event instanceof PauseDetected) {
                onPauseDetected();
            } else if (event instanceof HealthChanged changed) {
                onHealthChanged(changed, out);
            } else if (event instanceof TransferRequested asked) {
                onTransferRequested(asked, out);
            } else {
                onTime(out);
            }
            if (follower != null) {
                follower.finishStep(out);
            } else if (member != null) {
                member.finishStep(out);
            }
            completed = true;
            return out.toEffects();
        } finally {
            failed = !completed;
        }
    }

    private long timeOf(Event event) {
        if (event instanceof TimeIsNow time) {
            InvariantViolation.require(time.nowMillis() >= nowMillis, "time goes back", time.nowMillis());
            nowMillis = time.nowMillis();
        }
        return nowMillis;
    }

    private void onTime(EffectsBuilder out) {
        if (follower != null) {
            follower.onTime(out);
            return;
        }
        founding.onTime(out);
        if (member != null) {
            member.onTime(out);
        }
    }

    private void onValuesUnknown(ValuesUnknown unknown) {
        if (follower != null) {
            follower.onValuesUnknown(unknown.slots());
        } else if (member != null) {
            member.onValuesUnknown(unknown.slots());
        }
    }

    private void onCommands(CommandsSubmitted submitted, EffectsBuilder out) {
        if (follower != null) {
            follower.onSubmitted(submitted.commands(), out);
        } else if (member == null) {
            CommandForwarder.refuseHere(
                    CommandForwarder.firstOfEach(submitted.commands()), RefusalReason.NO_LEADER, out);
        } else {
            member.forwarding().onSubmitted(submitted.commands(), out);
        }
    }

    private void onNextExpiry(NextExpiry expiry) {
        if (member != null) { // only a voter can lead and propose ticks
            member.onNextExpiry(expiry.agreedMillis());
        }
    }

    private void onReadPointWanted(ReadPointWanted wanted, EffectsBuilder out) {
        if (follower != null) {
            follower.onReadPointWanted(wanted, out);
        } else if (member != null) {
            member.readRounds().requestPoint(wanted.nonce(), wanted.byLease(), out);
        }
    }

    private void onPauseDetected() {
        if (member != null) {
            member.readRounds().onPause();
        }
    }

    private void onPeerStarted(MemberId peer, EffectsBuilder out) {
        if (member != null) {
            member.onPeerStarted(peer, out);
        }
    }

    private void onHealthChanged(HealthChanged changed, EffectsBuilder out) {
        health.changed(changed);
        if (member != null) {
            member.onHealthChanged(out);
        }
    }

    private void onTransferRequested(TransferRequested asked, EffectsBuilder out) {
        if (member == null) {
            out.notice(new Notice.TransferFinished(NodeId.NONE, Notice.TransferFinished.Result.NOT_LEADING));
        } else {
            member.onTransferRequested(asked.target(), out);
        }
    }

    private void onSnapshotTaken(long floor, EffectsBuilder out) {
        if (follower != null) {
            follower.onSnapshotTaken(floor, out);
        } else {
            requireMember().onSnapshotTaken(floor, out);
        }
    }

    private void onSnapshotInstalled(SnapshotInstalled installed, EffectsBuilder out) {
        if (follower != null) {
            follower.onSnapshotInstalled(installed.slot(), installed.agreedTimeMillis(), out);
        } else {
            requireMember().onSnapshotInstalled(installed.slot(), installed.agreedTimeMillis(), out);
        }
    }

    private VotingReplica requireMember() {
        VotingReplica active = member;
        if (active == null) {
            throw new InvariantViolation("a snapshot before the founding was activated");
        }
        return active;
    }

    private void onMessage(MemberId from, Message message, EffectsBuilder out) {
        if (follower != null) {
            follower.onMessage(from, message, out);
        } else if (founding.onMessage(from, message, out)) {
            activateIfAgreed();
        } else if (member != null) {
            member.onMessage(from, message, out);
        }
    }

    private void activateIfAgreed() {
        Founding agreed = founding.adopted();
        if (follower == null && member == null && founding.isActive() && agreed != null) {
            member = new VotingReplica(remembered, agreed, timing, limits, leases, health, seed);
        }
    }

    /** Returns the current status, for monitoring. */
    public ReplicaStatus status() {
        if (follower != null) {
            return follower.status();
        }
        if (member == null) {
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
                    List.of());
        }
        return member.status(nowMillis);
    }
}
