// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.admission.CommandRules;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.host.relay.CheckExecutor.Admission;
import io.paxos.internal.host.relay.RelayMessage.Attached;
import io.paxos.internal.host.relay.RelayMessage.Ended;
import io.paxos.internal.host.relay.RelayMessage.Gap;
import io.paxos.internal.host.relay.RelayMessage.LeaderChanged;
import io.paxos.internal.host.relay.RelayMessage.Refused;
import io.paxos.internal.host.relay.RelayMessage.Rejected;
import io.paxos.internal.host.relay.RelayMessage.Results;
import io.paxos.internal.host.relay.RelayMessage.Submit;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.node.client.SessionAdmission;
import io.paxos.internal.node.client.SessionAdmission.Decision;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The link of one host's session to a replica of this host. */
final class ServedLink {

    private static final Objection HANGS =
            Objection.invalid("the state machine's validation of this command does not return");

    /**
     * Maximum size of the results in one message, unless it has only one. Both hosts need a message in one array, and
     * a small heap may have free space but no contiguous megabytes.
     */
    static final int RESULTS_BYTES_MAX = 256 << 10;

    private final long id;
    private final RelayTarget replica;
    private final RelayPorts ports;
    private final Consumer<RelayMessage> answers;
    private final Runnable stopWatchingLeader;
    private @Nullable Attachment attachment;

    ServedLink(long id, RelayTarget replica, RelayPorts ports, Consumer<RelayMessage> answers) {
        this.id = id;
        this.replica = replica;
        this.ports = ports;
        this.answers = answers;
        this.stopWatchingLeader = replica.watchLeader(() -> ports.execute(this::onLeaderChanged));
    }

    private void onLeaderChanged() {
        if (attachment != null) {
            answers.accept(new LeaderChanged(id));
        }
    }

    void attach(SessionId session) {
        if (session.owner() != 0 || session.isNone()) {
            throw new MalformedFrameException("a caller attaches the session " + session + ", which is no client's");
        }
        detach();
        Attachment next = new Attachment(session);
        attachment = next;
        replica.attach(session, next);
    }

    private void detach() {
        if (attachment != null) {
            replica.detach(attachment.session, attachment);
            attachment = null;
        }
    }

    /**
     * Queues the commands for their validation. They may reach the replica after the attachment has ended. That is as
     * safe as a delay in the network.
     */
    void submit(Submit submit) {
        Attachment current = attachment;
        long bytes = 0;
        for (Command command : submit.commands()) {
            if (current == null || !mayComeFrom(current.session, command)) {
                throw new MalformedFrameException("a caller must not submit " + command);
            }
            bytes += command.encodedLength();
        }
        if (current != null && !replica.checks().tryExecute(bytes, new Check(current, submit))) {
            answers.accept(new Ended(id, "too many commands wait for its state machine's validation"));
        }
    }

    private static boolean mayComeFrom(SessionId session, Command command) {
        return command.session().equals(session)
                && command.boot() == ClientSession.BOOT
                && CommandRules.of(command.kind()).mayComeFrom(CommandRules.Sender.HOST);
    }

    void close() {
        detach();
        stopWatchingLeader.run();
    }

    /** Validates the commands of one message, and submits the valid ones. */
    private final class Check implements Runnable, SessionAdmission.Validator {
        private final Attachment sender;
        private final Submit submit;
        private final List<Command> accepted;
        private int index;
        private Admission permission = Admission.VALIDATE;

        Check(Attachment sender, Submit submit) {
            this.sender = sender;
            this.submit = submit;
            this.accepted = new ArrayList<>(submit.commands().size());
        }

        /** Ends the attachment if this check has overtaken an earlier one, because the admission needs their order. */
        @Override
        public void run() {
            if (!replica.checks().tryUse(sender.admission)) {
                sender.ended("its state machine's validation of an earlier command hangs");
                return;
            }
            Command deferred = null;
            for (; index < submit.commands().size() && deferred == null; index++) {
                Command command = submit.commands().get(index);
                permission = CommandRules.of(command.kind()).content() == CommandRules.Content.NOTHING
                        ? Admission.VALIDATE
                        : replica.checks().admit(command.payload());
                if (permission == Admission.DROP) {
                    break;
                }
                deferred = sender.admission.decide(command, this) == Decision.DEFER ? command : null;
            }
            if (!accepted.isEmpty() && !replica.submit(accepted)) {
                sender.refused(accepted.get(0).sequence(), SessionReceiver.Refusal.OVERLOADED);
            } else if (deferred != null) {
                sender.refused(deferred.sequence(), SessionReceiver.Refusal.OVERLOADED);
            }
        }

        @Override
        public @Nullable Objection objectionTo(Command command) {
            return permission == Admission.REJECT
                    ? HANGS
                    : RelayAdmission.check(replica, command, submit.requiredRelease(index), accepted);
        }
    }

    /** The replica's threads call the receiver, so each answer first moves to the relay's thread. */
    private final class Attachment implements SessionReceiver {
        private final SessionId session;

        /** Only the replica's checks use it, one at a time. */
        private final SessionAdmission admission = new SessionAdmission(this::sendRejection);

        Attachment(SessionId session) {
            this.session = session;
        }

        private void sendRejection(long sequence, boolean neverForwarded, String reason) {
            answer(new Rejected(id, session, sequence, neverForwarded, reason));
        }

        private void answer(RelayMessage answer) {
            ports.execute(() -> {
                if (equals(attachment)) {
                    answers.accept(answer);
                }
            });
        }

        @Override
        public void attached(long nextSequence, List<SessionResult> cached) {
            results(cached);
            answer(new Attached(id, session, nextSequence, replica.agreedTimeMillis()));
        }

        @Override
        public void results(List<SessionResult> results) {
            List<SessionResult> message = new ArrayList<>();
            long bytes = 0;
            for (SessionResult result : results) {
                SessionResult kept = withinLimit(result);
                if (!message.isEmpty() && bytes + kept.result().length > RESULTS_BYTES_MAX) {
                    send(message, bytes);
                    message = new ArrayList<>();
                    bytes = 0;
                    kept = withinLimit(kept); // The sent message has used a part of the limit.
                }
                message.add(kept);
                bytes += kept.result().length;
            }
            if (!message.isEmpty()) {
                send(message, bytes);
            }
        }

        private SessionResult withinLimit(SessionResult result) {
            return replica.answerLimit().tryKeep(result.result().length) ? result : result.withoutBytes();
        }

        private void send(List<SessionResult> results, long bytes) {
            answer(new Results(id, session, results));
            replica.answerLimit().onPassed(bytes);
        }

        @Override
        public void gap(long nextSequence) {
            answer(new Gap(id, session, nextSequence));
        }

        @Override
        public void refused(long firstSequence, Refusal reason) {
            answer(new Refused(id, session, firstSequence, reason != Refusal.NO_LEADER));
        }

        @Override
        public void ended(String reason) {
            answer(new Ended(id, reason));
        }
    }
}
