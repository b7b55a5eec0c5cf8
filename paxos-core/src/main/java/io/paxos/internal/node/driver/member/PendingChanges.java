// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.MemberTable.ChosenMembership;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.member.ChangeOutcome.Open;
import io.paxos.internal.node.driver.member.ChangeOutcome.Reason;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives the membership changes that callers have requested through this node. {@link ChangePlan} defines the learner
 * step and the final step.
 * <pre>
 *   base version ──▶ learner step ──▶ addresses ──▶ new voters ──▶ final step ──▶ complete: Done
 *   applied          chosen           stored        answer         chosen
 *        └────────────────┴───────────────┴─────────────┴──▶ another change is chosen first: Refused
 * </pre>
 *
 * <p>A request does not record which step it has reached. Each attempt derives the next step from the applied
 * {@link MemberTable}, so another node can continue the same request. Only that table decides a final outcome. A
 * leader's objection is never final, because an earlier leader may have proposed the change, and that proposal can
 * still be chosen.
 *
 * <p>Used only by the driver's thread.
 */
public final class PendingChanges {
    /** Maximum number of waiting requests. */
    static final int WAITING_MAX = 64;

    private static final class Waiting {
        private final MembershipEdits request;
        private final long startMillis;
        private final long timeoutMillis;
        private final Consumer<ChangeOutcome> completion;
        private final Set<NodeId> correctedAddresses = new TreeSet<>();
        /** The membership that the leader was last asked for. Each one has its own nonce. */
        private @Nullable Membership requestedMembership;

        private long nonce;
        private Message.@Nullable ChangeAnswer answer;

        Waiting(MembershipEdits request, long startMillis, long timeoutMillis, Consumer<ChangeOutcome> completion) {
            this.request = request;
            this.startMillis = startMillis;
            this.timeoutMillis = timeoutMillis;
            this.completion = completion;
        }
    }

    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final ApplyFeed feed;
    private final NodeSession session;
    private final KnownMembers members;
    private final FutureVoters futureVoters;
    private final Timing timing;
    private final List<Waiting> waiting = new ArrayList<>();
    private BiPredicate<MembershipHistory, Membership> tryPrepare = (_, _) -> true;
    private long lastNonce;
    private long attemptAtMillis;

    PendingChanges(
            EffectExecutor core,
            PauseAwareClock clock,
            FrameSender outbox,
            ApplyFeed feed,
            NodeSession session,
            KnownMembers members,
            FutureVoters futureVoters,
            Timing timing) {
        this.core = core;
        this.clock = clock;
        this.outbox = outbox;
        this.feed = feed;
        this.session = session;
        this.members = members;
        this.futureVoters = futureVoters;
        this.timing = timing;
    }

    /** Requests a step only after the gate has returned true for the applied history and the step's membership. */
    public void setGate(BiPredicate<MembershipHistory, Membership> gate) {
        tryPrepare = gate;
    }

    void add(MembershipEdits request, long timeoutMillis, Consumer<ChangeOutcome> completion) {
        if (waiting.size() >= WAITING_MAX) {
            completion.accept(ChangeMessages.TOO_MANY);
            return;
        }
        waiting.add(new Waiting(request, clock.iterationMillis(), timeoutMillis, completion));
        attemptAtMillis = Long.MIN_VALUE;
    }

    /** Stops pursuing a request, without completing it. A step that was already requested may still be chosen. */
    void withdraw(MembershipEdits request) {
        waiting.removeIf(each -> each.request.equals(request));
    }

    public void onDeferred(Message.ChangeAnswer answer) {
        for (Waiting each : waiting) {
            if (each.nonce == answer.nonce()) {
                each.answer = answer;
            }
        }
    }

    /** Advances all requests and checks their deadlines, once per heartbeat interval. */
    void endIteration(boolean removed) {
        long nowMillis = clock.iterationMillis();
        if (waiting.isEmpty() || nowMillis < attemptAtMillis) {
            return;
        }
        attemptAtMillis = nowMillis + timing.heartbeatMillis();
        for (Waiting each : List.copyOf(waiting)) {
            ChangeOutcome outcome = advance(each);
            // Open with STALE_VERSION means that the outcome is no longer stored, so waiting would not help.
            if (outcome instanceof Open open && open.reason() != Reason.STALE_VERSION) {
                if (removed) {
                    outcome = ChangeMessages.NODE_REMOVED;
                } else if (nowMillis - each.startMillis < each.timeoutMillis) {
                    continue;
                }
            }
            waiting.remove(each);
            each.completion.accept(outcome);
        }
        if (!waiting.isEmpty()) {
            members.others().forEach(node -> outbox.send(node, new Message.ProgressRequest(feed.knownChosen())));
        }
    }

    private ChangeOutcome advance(Waiting change) {
        MemberTable table = members.table();
        if (table == null) {
            return ChangeMessages.NOT_JOINED;
        }
        MembershipEdits request = change.request;
        Membership current = table.history().current();
        if (request.baseVersion() > current.version()) {
            return ChangeMessages.baseUnknown(request, current);
        }
        ChosenMembership base = table.version(request.baseVersion());
        if (base == null) {
            return ChangeMessages.forgotten(request, current);
        }
        ChangePlan plan;
        try {
            plan = new ChangePlan(request, base.membership());
        } catch (IllegalArgumentException invalid) {
            return request.baseVersion() < current.version()
                    ? ChangeMessages.stale(request, current, List.of())
                    : ChangeMessages.invalid(String.valueOf(invalid.getMessage()), table.history());
        }
        return followPlan(change, plan, table);
    }

    private ChangeOutcome followPlan(Waiting change, ChangePlan plan, MemberTable table) {
        Membership current = table.history().current();
        Membership learnerStep = plan.learnerStep;
        if (learnerStep != null) {
            ChosenMembership chosenStep = table.version(learnerStep.version());
            if (chosenStep == null) {
                return requestStep(change, learnerStep, table);
            }
            if (!chosenStep.membership().equals(learnerStep)) {
                return ChangeMessages.stale(change.request, current, List.of());
            }
        }
        ChosenMembership result = table.version(plan.finalVersion());
        if (result != null && !plan.isResult(result.membership())) {
            return ChangeMessages.stale(
                    change.request,
                    current,
                    plan.joiningVoters().stream().filter(current::isLearner).toList());
        }
        NodeId withoutAddress = storeAddresses(change, plan, table);
        if (withoutAddress != null) {
            return ChangeMessages.addressNotStored(withoutAddress);
        }
        if (result == null) {
            return requestFinalStep(change, plan, table);
        }
        boolean complete =
                current.version() > plan.finalVersion() || table.history().isComplete();
        return complete ? new ChangeOutcome.Done(result.membership(), result.chosenSlot()) : incomplete(table);
    }

    /**
     * Submits the request's addresses, and returns a learner that has none in the log yet, or null. A stored address is
     * corrected only if its node does not answer, because the node may have announced that address itself.
     */
    private @Nullable NodeId storeAddresses(Waiting change, ChangePlan plan, MemberTable table) {
        if (!table.history().allowsChanges() || table.history().current().version() > plan.finalVersion()) {
            return null;
        }
        boolean mayCorrect = clock.iterationMillis() - change.startMillis >= timing.electionTimeoutMinMillis();
        NodeId withoutAddress = null;
        for (Map.Entry<NodeId, String> wanted : plan.addresses.entrySet()) {
            NodeId node = wanted.getKey();
            String stored = table.addressOf(node).member();
            if (!table.isMember(node) || stored.equals(wanted.getValue())) {
                continue;
            }
            boolean silent = mayCorrect && members.reports.memberAnsweringSince(node, change.startMillis) == null;
            if (stored.isEmpty() || (silent && change.correctedAddresses.add(node))) {
                session.submitAddress(node, new NodeAddress(wanted.getValue(), ""));
            }
            if (stored.isEmpty() && table.history().current().isLearner(node)) {
                withoutAddress = node;
            }
        }
        return withoutAddress;
    }

    private ChangeOutcome requestFinalStep(Waiting change, ChangePlan plan, MemberTable table) {
        List<MemberId> newVoters = new ArrayList<>();
        for (NodeId node : plan.newVoters()) {
            int agreed = members.releases().agreed().number();
            int reported = members.releases().byNode().getOrDefault(node, agreed);
            if (agreed > 1 && reported < agreed) {
                return ChangeMessages.olderRelease(node, reported, agreed);
            }
            // Ignore answers from before this request, because the operator may have wiped the node's directory since.
            MemberId voter = members.reports.memberAnsweringSince(node, change.startMillis);
            if (voter == null || !change.request.allowsAsVoter(voter)) {
                return ChangeMessages.unreachable(node, table, members);
            }
            if (table.history().current().isVoter(voter)) {
                return ChangeMessages.notReplaced(node);
            }
            if (table.removalVersionOf(voter) != 0) {
                return ChangeMessages.alreadyRemoved(node, table.removalVersionOf(voter));
            }
            newVoters.add(voter);
        }
        Membership next;
        try {
            next = plan.finalStep(newVoters);
        } catch (IllegalArgumentException invalid) { // Only the answers of the nodes reveal which are witnesses.
            return ChangeMessages.invalid(String.valueOf(invalid.getMessage()), table.history());
        }
        return requestStep(change, next, table);
    }

    private Open requestStep(Waiting change, Membership next, MemberTable table) {
        if (!table.history().isComplete()) {
            if (change.request.force() && table.history().current().hasWitness()) {
                // The leader then stops waiting for the full voters that this request removes.
                core.stepAndDrain(new Event.ChangeRequested(++lastNonce, next, true));
            }
            return incomplete(table);
        }
        if (!tryPrepare.test(table.history(), next)) {
            return ChangeMessages.notPrepared(next);
        }
        if (!next.equals(change.requestedMembership)) {
            change.requestedMembership = next;
            change.nonce = ++lastNonce;
            change.answer = null;
        }
        futureVoters.onRequested(next);
        core.stepAndDrain(new Event.ChangeRequested(change.nonce, next, change.request.force()));
        return change.answer == null
                ? ChangeMessages.notChosen(next)
                : ChangeMessages.deferred(change.answer, next, table, members);
    }

    private Open incomplete(MemberTable table) {
        return ChangeMessages.incomplete(table.history(), members.reports, members.wipedVoters(), feed.knownChosen());
    }

    public void close() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(each -> each.completion.accept(ChangeMessages.NODE_CLOSED));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}
