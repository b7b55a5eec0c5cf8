// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.model.Command;
import io.paxos.message.MalformedFrameException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates what an {@link ExchangeCommand} carries, before it enters the log. Replicas can validate differently during
 * an upgrade, so only the log makes a refusal final.
 *
 * @param validator returns why a command of the application must not enter the log, or null
 * @param isTransactional whether the state machine has a check
 * @param commandBytesMax the size limit of one command in the group
 */
public record ExchangeValidator(
        Function<byte[], @Nullable Objection> validator, boolean isTransactional, int commandBytesMax) {

    /**
     * Returns the commands of the application that begin new work. Is empty if the payload only continues work that its
     * group has accepted before.
     */
    public static List<byte[]> newCommandsOf(ExchangeCommand payload) {
        if (payload instanceof Submission submission) {
            return submission.parts().get(0).commands();
        }
        if (payload instanceof Delivery delivery) { // A release and a rejected message have no command.
            return delivery.messages().stream()
                    .filter(message ->
                            message.type() == Envelope.Type.COMMAND || message.type() == Envelope.Type.REFUND)
                    .map(Envelope::command)
                    .toList();
        }
        return payload instanceof Requests all
                ? all.requests().stream()
                        .filter(request -> request.step().isFirst())
                        .flatMap(request -> request.commands().stream())
                        .toList()
                : List.of();
    }

    /**
     * Returns why a {@code TRANSACTION} or {@code EXCHANGE} command must not enter the log, or null.
     *
     * @param furtherCheck gets the decoded payload if this class has no objection
     */
    public @Nullable Objection objectionTo(
            Command command, Function<ExchangeCommand, @Nullable Objection> furtherCheck) {
        int bytesMax = commandBytesMax - (command.kind() == Command.Kind.TRANSACTION ? ExchangeCodec.SLACK_BYTES : 0);
        if (command.payload().length > bytesMax) {
            return Objection.invalid(RefusalTexts.textOf(
                    RefusalCause.TRANSACTION_TOO_LARGE,
                    command.payload().length + " bytes exceed the limit of " + bytesMax));
        }
        ExchangeCommand decoded;
        try {
            decoded = ExchangeCodec.decode(command);
        } catch (MalformedFrameException malformed) {
            return Objection.invalid("the transaction is malformed: " + malformed.getMessage());
        }
        Objection objection = decoded instanceof Submission ? objectionTo(newCommandsOf(decoded)) : null;
        return objection == null ? furtherCheck.apply(decoded) : objection;
    }

    private @Nullable Objection objectionTo(List<byte[]> part) {
        if (!isTransactional) {
            return Objection.invalid("the state machine of a group does not implement TransactionalStateMachine");
        }
        for (byte[] command : part) {
            Objection objection = validator.apply(command);
            if (objection != null) {
                return objection;
            }
        }
        return null;
    }

    /**
     * Returns an {@code EXCHANGE} command without an objection, in which the invalid parts and messages are marked.
     *
     * @param decoded the payload of the command
     * @param temporary gets each objection that a later attempt can overcome. The result must then not enter the log
     */
    public Command mark(Command command, ExchangeCommand decoded, Consumer<Objection> temporary) {
        if (decoded instanceof Requests all) {
            return mark(command, all, temporary);
        }
        return decoded instanceof Delivery delivery ? mark(command, delivery, temporary) : command;
    }

    /** The reasons are left out if they would make the command too large. */
    private Command mark(Command original, Requests all, Consumer<Objection> temporary) {
        List<Request> marked =
                all.requests().stream().map(each -> mark(each, temporary)).toList();
        if (marked.equals(all.requests())) {
            return original;
        }
        Command explained = with(original, new Requests(all.coordinator(), all.oldestOpen(), marked));
        if (explained.payload().length <= commandBytesMax) {
            return explained;
        }
        List<Request> bare = marked.stream()
                .map(each -> each.rejection() == null ? each : rejected(each, ""))
                .toList();
        return with(original, new Requests(all.coordinator(), all.oldestOpen(), bare));
    }

    private Command mark(Command original, Delivery delivery, Consumer<Objection> temporary) {
        List<Envelope> marked =
                delivery.messages().stream().map(each -> mark(each, temporary)).toList();
        return marked.equals(delivery.messages()) ? original : with(original, delivery.withMessages(marked));
    }

    private Request mark(Request request, Consumer<Objection> temporary) {
        Objection objection = request.step().isFirst() ? objectionTo(request.commands()) : null;
        if (objection != null && !objection.refusesPart()) {
            temporary.accept(objection);
        }
        return objection != null && objection.refusesPart() ? rejected(request, objection.reason()) : request;
    }

    private static Request rejected(Request request, String problem) {
        return new Request(request.transaction(), request.step(), List.of(), problem, null);
    }

    /** A refund cannot be refused, but it waits for an upgrade like any message. */
    private Envelope mark(Envelope message, Consumer<Objection> temporary) {
        boolean isCommand = message.type() == Envelope.Type.COMMAND;
        Objection objection =
                isCommand || message.type() == Envelope.Type.REFUND ? validator.apply(message.command()) : null;
        if (objection != null && !objection.isInvalid()) {
            temporary.accept(objection);
        }
        return isCommand && objection != null && objection.isInvalid() ? message.rejected() : message;
    }

    private static Command with(Command original, ExchangeCommand payload) {
        return original.with(
                original.session(), ExchangeCodec.encode(payload, ExchangeCodec.isVersion2(original.payload())));
    }
}
