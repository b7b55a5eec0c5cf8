// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.base.admission.CommandRules;
import io.paxos.internal.base.admission.CommandRules.AtFullWitness;
import io.paxos.internal.base.admission.WitnessGate;
import io.paxos.internal.message.Message.ClientRefused;
import io.paxos.internal.message.Message.Forward;
import io.paxos.internal.message.Message.ForwardRefused;
import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.protocol.Notice.CommandsRefused;
import io.paxos.internal.protocol.proposer.PendingCommands;
import io.paxos.internal.protocol.proposer.Proposer;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Routes commands to the leader. A leader queues them, and a follower forwards them. A follower that cannot reach the
 * leader sends them to a <em>relay</em>: another member that can. A command passes through at most one relay.
 *
 * <p>This class neither stores nor retries commands, because the submitting node or client resends lost ones.
 */
record CommandForwarder(SharedState shared, Proposer proposer, PendingCommands pending) {

    /** Handles commands submitted at this node, by the node itself or by its clients. */
    void onSubmitted(List<Command> commands, EffectsBuilder out) {
        if (proposer.takesCommands()) {
            refuseHere(offer(commands), RefusalReason.OVERLOADED, out);
        } else if (!proposer.isIdle() || shared.followed.ballot().isNone()) {
            refuseHere(commands, RefusalReason.NO_LEADER, out);
        } else {
            out.sendNow(shared.followed.nextHop(), new Forward(1, commands));
        }
    }

    static void refuseHere(List<Command> commands, RefusalReason reason, EffectsBuilder out) {
        if (!commands.isEmpty()) {
            CommandsRefused.ofAll(commands, reason).forEach(out::notice);
        }
    }

    /** Handles commands that another member forwarded. */
    void onForward(MemberId from, Forward forward, EffectsBuilder out) {
        if (proposer.takesCommands()) {
            proposer.announcePromptly(out);
            refuse(from.node(), RefusalReason.OVERLOADED, offer(forward.commands()), out);
            return;
        }
        NodeId leader = shared.followed.ballot().owner().node();
        boolean mayRelay = forward.relays() > 0 && shared.followed.hasDirectContact() && !leader.equals(from.node());
        if (proposer.isIdle() && mayRelay) {
            out.sendNow(leader, new Forward(0, forward.commands()));
        } else {
            refuse(from.node(), RefusalReason.NO_LEADER, forward.commands(), out);
        }
    }

    /** Returns the ballot of the current leader, or {@link Ballot#NONE} if no live leader is known. */
    Ballot leader(EffectsBuilder out) {
        return proposer.isElected() ? proposer.ballot() : shared.followed.liveBallot(out.nowMillis());
    }

    private void refuse(NodeId to, RefusalReason reason, List<Command> commands, EffectsBuilder out) {
        if (commands.isEmpty()) {
            return;
        }
        for (CommandsRefused first : CommandsRefused.ofAll(commands, reason)) {
            Ballot leader = leader(out);
            out.sendNow(
                    to,
                    first.session().owner() == 0
                            ? new ClientRefused(
                                    reason,
                                    first.session(),
                                    first.firstSequence(),
                                    leader,
                                    shared.learner.knownChosen())
                            : new ForwardRefused(
                                    reason,
                                    first.firstSequence(),
                                    originOf(first.session()),
                                    leader,
                                    shared.learner.knownChosen()));
        }
    }

    private MemberId originOf(SessionId session) {
        boolean isNodeSession = session.owner() > 0 && session.owner() <= NodeId.NUMBER_MAX && session.tag() != 0;
        return isNodeSession
                ? new MemberId(new NodeId((int) session.owner()), new Incarnation(session.tag()))
                : shared.memberships.self();
    }

    /** Reports a refusal of a client's commands to the driver. A relay does not pass such a refusal on. */
    static void onRefused(ClientRefused refused, EffectsBuilder out) {
        out.notice(new CommandsRefused(refused.session(), refused.firstSequence(), refused.reason()));
    }

    /** Reports a refusal for this node's session, or relays it to the member that owns the session. */
    void onRefused(MemberId from, ForwardRefused refused, EffectsBuilder out) {
        if (refused.origin().equals(shared.memberships.self())) {
            out.notice(new CommandsRefused(
                    SessionId.ofNode(shared.memberships.self()), refused.firstSequence(), refused.reason()));
        } else if (shared.memberships.isPeer(refused.origin().node())
                && !refused.origin().node().equals(from.node())) {
            out.sendNow(refused.origin().node(), refused);
        }
    }

    /** Returns the refused commands, or at least the first of each session. */
    private List<Command> offer(List<Command> commands) {
        if (WitnessGate.isVouchedFor(commands)) {
            return pending.offer(commands.subList(0, commands.size() - 1));
        }
        return shared.witnessGate.isFull() ? offerAtFullWitness(commands) : pending.offer(commands);
    }

    /** Admits or refuses the commands of each session together, as {@link PendingCommands} does. */
    private List<Command> offerAtFullWitness(List<Command> commands) {
        Map<SessionId, List<Command>> bySession = new LinkedHashMap<>();
        for (Command command : commands) {
            bySession
                    .computeIfAbsent(command.session(), key -> new ArrayList<>())
                    .add(command);
        }
        List<Command> refused = new ArrayList<>();
        for (List<Command> ofSession : bySession.values()) {
            refused.addAll(passesWitnessGate(ofSession) ? pending.offer(ofSession) : ofSession);
        }
        return refused;
    }

    /** A skip waits for the notices of members, and so does the addition of a learner. */
    private static boolean isNotice(Command command) {
        return command.kind() == Command.Kind.NO_OP && command.session().isNone() && command.payload().length > 0;
    }

    /** A node that cannot reach the witness does not vouch. The writes that travel with its start or repair pass. */
    private boolean passesWitnessGate(List<Command> ofSession) {
        if (ofSession.stream().anyMatch(each -> CommandRules.isEssential(each) || isNotice(each))) {
            return true;
        }
        return ofSession.stream()
                        .noneMatch(each -> CommandRules.of(each.kind()).atFullWitness() == AtFullWitness.REFUSED)
                && ofSession.stream().allMatch(each -> shared.witnessGate.admit(each.kind(), each.payload().length));
    }
}
