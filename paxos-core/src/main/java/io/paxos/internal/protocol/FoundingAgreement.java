// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.Declaration;
import io.paxos.internal.message.Message.FollowAnswer;
import io.paxos.internal.message.Message.FollowRequest;
import io.paxos.internal.message.Message.FoundingActivation;
import io.paxos.internal.message.Message.FoundingAdopted;
import io.paxos.internal.message.Message.FoundingGreeting;
import io.paxos.internal.message.Message.FoundingOffer;
import io.paxos.internal.message.Message.FoundingRefusal;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a cluster. All initial voters agree on a <em>founding</em>, which names the incarnation (the data
 * directory) of each voter. The voter with the lowest id, the <em>founder</em>, creates it from the configured
 * membership, the <em>plan</em>. A member <em>adopts</em> the founding by storing it, and <em>activates</em> it once
 * all voters have adopted it.
 * <pre>
 *   member   fresh ── offer that names this incarnation ──▶ adopted ── activation ──▶ activated ── forced ──▶ active
 *   founder  fresh ── greeted by every founding node, none of which adopted anything ──▶ adopted (creates it)
 *                                       adopted ── every founding member adopted ──▶ activated ── forced ──▶ active
 * </pre>
 *
 * <p>Only an active member promises or votes. A member adopts at most one founding, which must name its own
 * incarnation.
 *
 * <p><b>All voters adopt before any of them votes.</b> Suppose A and C choose a value, C is wiped, and B never met the
 * old C. If B trusted the new C, the two could elect a leader and choose another value. But B has durably adopted a
 * founding that names the old C, so the new C counts in no quorum.
 *
 * <p><b>Adopting only once is not enough.</b> A wiped founder could create a second founding, and two majorities could
 * form. It cannot activate that founding, because the members of the first one never confirm it.
 *
 * <p>Learners do not take part, because safety does not depend on their state. The founding names them by node only.
 * They can request it from an activated voter at any time ({@link NonVotingReplica}).
 *
 * <p>An activated member refuses the greeting of any other directory. With automatic joins, a fresh node then leaves
 * this agreement, and joins without a vote. It does so too when a directory that has voted sends a {@link Declaration}.
 * Suppose that A, B and C of five voters return empty, and list only each other. They never greet D and E, so only
 * the declarations of D and E keep them from founding a second cluster.
 *
 * <p>A learner that already follows a cluster is a <em>survivor</em>: it may hold the last copy of the data. A node
 * that has met one takes no further step until it restarts. The founder also needs a permit, if its driver demands one.
 *
 * <p>A member announces adoption and activation, even to itself, only after they are forced (fsynced).
 */
final class FoundingAgreement {
    private final MemberId self;
    private final FoundingPlan plan;
    private final FoundingId idIfFounder;
    private final Timing timing;
    private final boolean joinsAutomatically;
    private final Greetings greetings;
    private final FoundingWait wait;
    private final TreeSet<NodeId> confirmed = new TreeSet<>();

    private @Nullable Founding adopted;

    /** The founding of a running cluster whose plan differs from this node's. Only used to explain a refusal. */
    private @Nullable Founding mismatchedFounding;

    /** With automatic joins, why a refusal blocks the adopted founding. It outlasts the node that has refused. */
    private @Nullable String refusalReason;

    private NodeId survivor = NodeId.NONE;
    private boolean isPermitted = true;
    private boolean isRefused;
    private boolean activated;
    private boolean isActivationDurable;
    private long nextGreetingMillis = Long.MIN_VALUE;

    FoundingAgreement(
            DurableState recovered, FoundingPlan plan, FoundingId idIfFounder, Timing timing, StartMode mode) {
        this.joinsAutomatically = mode.isAutomatic();
        this.self = recovered.self();
        this.plan = plan;
        this.idIfFounder = idIfFounder;
        this.timing = timing;
        this.adopted = recovered.founding();
        this.activated = recovered.activated();
        this.isActivationDurable = recovered.activated();
        this.greetings = new Greetings(self, timing);
        this.wait = new FoundingWait(plan, timing);
    }

    /** Whether this member may promise and vote: its activation is durable. */
    boolean isActive() {
        return isActivationDurable;
    }

    /** Whether this node should join the cluster that has refused it. One that has adopted a founding cannot. */
    boolean mustJoin() {
        return joinsAutomatically && isRefused && adopted == null;
    }

    void setPermitted(boolean isPermitted) {
        this.isPermitted = isPermitted;
    }

    NodeId survivor() {
        return survivor;
    }

    @Nullable
    Founding adopted() {
        return adopted;
    }

    FoundingId adoptedId() {
        return adopted == null ? FoundingId.NONE : adopted.id();
    }

    /** Returns the nodes whose greeting, or whose confirmation to this founder, is still missing. */
    List<NodeId> waitingFor() {
        List<NodeId> waiting = new ArrayList<>();
        if (isActivationDurable) {
            return waiting;
        }
        boolean awaitsConfirmations = isFounder() && adopted != null;
        FoundingPlan awaited =
                awaitsConfirmations ? FoundingPlan.of(requireAdopted().membership()) : plan;
        for (NodeId node : awaited.voters()) {
            boolean done = awaitsConfirmations ? confirmed.contains(node) : greetings.contains(node);
            if (!done) {
                waiting.add(node);
            }
        }
        if (waiting.isEmpty() && !isFounder()) {
            waiting.add(founder());
        }
        return waiting;
    }

    private boolean isFounder() {
        return founder().equals(self.node());
    }

    /** With automatic joins, the plan can change after the adoption. */
    private NodeId founder() {
        return adopted == null ? plan.founder() : founderOf(adopted);
    }

    private static NodeId founderOf(Founding founding) {
        return FoundingPlan.of(founding.membership()).founder();
    }

    void onTime(EffectsBuilder out) {
        if (activated || out.nowMillis() < nextGreetingMillis) {
            return;
        }
        nextGreetingMillis = out.nowMillis() + timing.retransmitMillis();
        for (NodeId node : plan.voters()) {
            if (!node.equals(self.node())) {
                out.sendAfterWrites(node, new FoundingGreeting(adoptedId(), plan.checksum()));
            }
        }
        if (refusalReason != null) {
            reportConflict(out, refusalReason);
        }
        if (adopted != null && isFounder()) {
            offer(adopted, out);
        }
        createIfAllGreeted(out);
    }

    /**
     * Sends the offer once the founder's own adoption is durable. Otherwise the founder could crash and forget a
     * founding that other members have already adopted.
     */
    private void offer(Founding founding, EffectsBuilder out) {
        for (MemberId voter : founding.membership().voters()) {
            if (!confirmed.contains(voter.node()) && !voter.equals(self)) {
                out.sendAfterWrites(voter.node(), new FoundingOffer(founding));
            }
        }
        if (!confirmed.contains(self.node())) {
            out.sendAfterWrites(self.node(), new FoundingAdopted(founding.id()));
        }
    }

    private void createIfAllGreeted(EffectsBuilder out) {
        if (joinsAutomatically && adopted == null) {
            greetings.expire(out.nowMillis());
            if (!wait.poll(out.nowMillis())) {
                return;
            }
        }
        if (!isFounder() || adopted != null || !plan.voters().stream().allMatch(greetings::contains)) {
            return;
        }
        if (wait.awaitsLearners(out.nowMillis()) || !isPermitted || !survivor.isNone()) {
            return;
        }
        List<MemberId> voters = plan.voters().stream()
                .map(greetings::senderOf)
                .map(Objects::requireNonNull)
                .toList();
        Founding created;
        try {
            created =
                    new Founding(idIfFounder, new Membership(1, voters, plan.learners(), plan.quorums(), plan.alpha()));
        } catch (IllegalArgumentException invalid) { // Only the greetings reveal which voters are witnesses.
            out.notice(new Notice.MustStop("the cluster cannot be founded: " + invalid.getMessage()));
            return;
        }
        adopt(created, out);
        offer(created, out);
    }

    private void adopt(Founding founding, EffectsBuilder out) {
        adopted = founding;
        out.write(new DurableRecord.FoundingAdopted(founding));
    }

    /** Handles a founding message. Returns false if the message is of another kind. */
    boolean onMessage(MemberId from, Message message, EffectsBuilder out) {
        if (message instanceof FoundingGreeting greeting) {
            onGreeting(from, greeting, out);
        } else if (message instanceof FoundingOffer offer) {
            onOffer(from, offer, out);
        } else if (message instanceof FoundingAdopted confirmation) {
            onAdopted(from, confirmation, out);
        } else if (message instanceof FoundingActivation activation) {
            onActivation(from, activation, out);
        } else if (message instanceof FoundingRefusal refusal) {
            onRefusal(from, refusal.id(), out);
        } else if (message instanceof Declaration declaration) {
            isRefused |= declaration.hasVoted();
        } else if (!activated && message instanceof FollowRequest request) {
            onFollowRequest(from.node(), request.adopted());
        } else if (!isActivationDurable && message instanceof FollowAnswer answer) {
            if (!plan.matches(answer.founding().membership())) {
                mismatchedFounding = answer.founding();
            }
        } else if (!activated && adopted != null && provesActivation(from, message, adopted)) {
            activate(adopted, out);
        } else {
            return false;
        }
        return true;
    }

    private void onFollowRequest(NodeId from, FoundingId theirs) {
        wait.onLearner(from);
        if (!theirs.isNone() && !theirs.equals(adoptedId())) {
            survivor = from;
        }
    }

    private void onRefusal(MemberId from, FoundingId theirs, EffectsBuilder out) {
        isRefused = true;
        if (isActivationDurable || mustJoin()) {
            return;
        }
        if (joinsAutomatically && !theirs.equals(adoptedId())) {
            refusalReason = from + " belongs to founding " + theirs + ", but this directory has begun " + adoptedId()
                    + "; it has never voted, so delete it. If that cluster no longer exists, only restart this node";
        } else if (!joinsAutomatically) {
            Founding known = mismatchedFounding;
            Membership membership = known != null && known.id().equals(theirs) ? known.membership() : null;
            out.notice(new Notice.Refused(from, theirs, membership));
        }
    }

    /**
     * Whether the sender got its vote from a membership change, which is possible only after the activation. This may
     * be the only evidence: if all other founding voters were removed, none would answer this member's greeting.
     */
    private static boolean provesActivation(MemberId from, Message message, Founding founding) {
        return (message instanceof Heartbeat || message instanceof Canvass)
                && !founding.membership().isVoter(from);
    }

    /** Takes over the founding that this node has adopted and activated while it had no vote. */
    void join(Founding founding) {
        adopted = founding;
        activated = true;
        isActivationDurable = true;
    }

    private void onGreeting(MemberId from, FoundingGreeting greeting, EffectsBuilder out) {
        if (activated) {
            answerGreetingAfterActivation(from, greeting, out);
        } else if (!plan.voters().contains(from.node())) {
            reportConflict(
                    out, from + " greets as a founding voter but is not among the founding voters " + plan.voters());
        } else if (greeting.configuration() != plan.checksum()) {
            greetings.remove(from.node()); // Its earlier greeting no longer holds.
            reportConflict(
                    out,
                    from + " is configured with another founding plan than this node, which has " + plan.describe()
                            + "; every founding member must be configured alike");
        } else if (adopted != null && namesAnotherDirectory(adopted, from)) {
            reportConflict(
                    out,
                    from + " was reformatted after founding " + adopted.id()
                            + " was adopted; first start the other members. If each is still founding, none has voted,"
                            + " so reformat all founding members");
        } else if (!greeting.adopted().isNone()
                && (adopted == null ? isFounder() : !greeting.adopted().equals(adoptedId()))) {
            reportConflict(
                    out,
                    from + " adopted founding " + greeting.adopted() + " but this node "
                            + (adopted == null ? "is the founder and has adopted none" : "adopted " + adoptedId())
                            + ": two foundings are in conflict");
        } else {
            if (isFounder() && adopted == null && greetings.isNewcomer(from, out.nowMillis())) {
                wait.reset(); // The founding is then created only when the sender can adopt it.
            }
            greetings.add(from, out.nowMillis());
            createIfAllGreeted(out);
        }
    }

    private static boolean namesAnotherDirectory(Founding founding, MemberId member) {
        return founding.membership().voters().stream()
                .anyMatch(voter -> voter.node().equals(member.node()) && !voter.equals(member));
    }

    private void answerGreetingAfterActivation(MemberId from, FoundingGreeting greeting, EffectsBuilder out) {
        Founding mine = requireAdopted();
        boolean ofThisFounding =
                mine.membership().isVoter(from) && greeting.adopted().equals(mine.id());
        if (ofThisFounding) {
            out.sendAfterWrites(from.node(), new FoundingActivation(mine.id()));
        } else {
            if (greeting.configuration() != FoundingPlan.of(mine.membership()).checksum()) {
                // A refusal has no field for its reason. Send the real membership first, so that the refused node can
                // report how its configuration differs.
                out.sendAfterWrites(from.node(), new FollowAnswer(mine, Ballot.NONE, 0));
            }
            out.sendAfterWrites(from.node(), new FoundingRefusal(mine.id()));
        }
    }

    private void onOffer(MemberId from, FoundingOffer offer, EffectsBuilder out) {
        Founding founding = offer.founding();
        NodeId founder = joinsAutomatically ? founderOf(founding) : plan.founder();
        if (!from.node().equals(founder) || !founding.membership().isVoter(from)) {
            return; // a valid offer comes from the founder and includes it
        }
        Founding mine = adopted;
        if (mine != null && !mine.id().equals(founding.id())) {
            onConflict(from, founding.id(), mine.id(), out);
            return;
        }
        // With automatic joins, the list may have changed since the greeting. The founder cannot take its offer back.
        if (mine == null && !joinsAutomatically && !plan.matches(founding.membership())) {
            reportConflict(out, from + " offers a founding that differs from this node's plan: " + plan);
            return;
        }
        if (mine == null && !founding.membership().isVoter(self)) {
            reportConflict(
                    out,
                    "founding " + founding.id() + " of " + from + " names another incarnation of this node than " + self
                            + ": this directory was reformatted after its first contact with the founder");
            return;
        }
        if (!survivor.isNone()) {
            return;
        }
        if (adopted == null) {
            if (joinsAutomatically && (!plan.voters().contains(founder) || !wait.poll(out.nowMillis()))) {
                return; // The founder repeats its offer.
            }
            adopt(founding, out);
        }
        out.sendAfterWrites(from.node(), new FoundingAdopted(founding.id()));
    }

    private void onAdopted(MemberId from, FoundingAdopted confirmation, EffectsBuilder out) {
        Founding mine = adopted;
        if (!isFounder() || mine == null || !survivor.isNone()) {
            return;
        }
        if (joinsAutomatically && (isRefused || !wait.poll(out.nowMillis()))) {
            return; // The refusal is not durable, so a restarted founder waits for the listed voters to repeat it.
        }
        if (!mine.id().equals(confirmation.id()) || !mine.membership().isVoter(from)) {
            return;
        }
        confirmed.add(from.node());
        if (confirmed.size() == mine.membership().voters().size() && !activated) {
            activate(mine, out);
            for (MemberId voter : mine.membership().voters()) {
                if (!voter.equals(self)) {
                    out.sendAfterWrites(voter.node(), new FoundingActivation(mine.id()));
                }
            }
        }
    }

    private void onActivation(MemberId from, FoundingActivation activation, EffectsBuilder out) {
        Founding mine = adopted;
        if (mine == null) {
            return;
        }
        if (!mine.id().equals(activation.id())) {
            onConflict(from, activation.id(), mine.id(), out);
            return;
        }
        if (from.equals(self)) {
            if (!isActivationDurable) {
                isActivationDurable = true;
                out.notice(new Notice.FoundingActivated(mine.id()));
            }
        } else if (!activated && mine.membership().isVoter(from)) {
            activate(mine, out);
        }
    }

    /**
     * Writes the activation. The member also sends itself a message, which arrives once that write is durable. Only
     * then does the member become active.
     */
    private void activate(Founding founding, EffectsBuilder out) {
        activated = true;
        out.write(new DurableRecord.FoundingActivated(founding.id()));
        out.sendAfterWrites(self.node(), new FoundingActivation(founding.id()));
    }

    /** Handles a conflicting founding. An activated member refuses the sender, and any other reports it. */
    private void onConflict(MemberId from, FoundingId theirs, FoundingId mine, EffectsBuilder out) {
        if (activated) {
            out.sendAfterWrites(from.node(), new FoundingRefusal(mine));
        } else {
            reportConflict(
                    out,
                    from + " refers to founding " + theirs + " but this node adopted " + mine
                            + ": two foundings are in conflict");
        }
    }

    private Founding requireAdopted() {
        Founding founding = adopted;
        if (founding == null) {
            throw new InvariantViolation("activated without a founding");
        }
        return founding;
    }

    /** With automatic joins, the node keeps running. A member of a running cluster may still answer it. */
    private void reportConflict(EffectsBuilder out, String reason) {
        out.notice(joinsAutomatically ? new Notice.FoundingBlocked(reason) : new Notice.MustStop(reason));
    }
}
