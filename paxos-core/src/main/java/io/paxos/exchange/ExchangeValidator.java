// SPDX-License-Identifier: Apache-2.0
package io.paxos.exchange;

import io.paxos.exchange.ExchangeCommand.Delivery;
import io.paxos.exchange.ExchangeCommand.Request;
import io.paxos.exchange.ExchangeCommand.Requests;
import io.paxos.exchange.ExchangeCommand.Step;
import io.paxos.exchange.ExchangeCommand.Submission;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.Command;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates what an {@link ExchangeCommand} carries, before it enters the log. Replicas can validate differently during
 * an upgrade, so only the log makes a refusal final.
 *
 * @param validator returns why the state machine refuses a command, or null
 * @param isTransactional whether the state machine has a check
 * @param commandBytesMax the size limit of one command in the group
 */
public record ExchangeValidator(
        Function<byte[], @Nullable String> validator, boolean isTransactional, int commandBytesMax) {

    /** Begins the refusal of a transaction for its size. */
    public static final String TOO_LARGE = "the transaction is too large: ";

    /** Returns why a {@code TRANSACTION} or {@code EXCHANGE} command must not enter the log, or null. */
    public @Nullable String problemOf(Command command) {
        int bytesMax = commandBytesMax - (command.kind() == Command.Kind.TRANSACTION ? ExchangeCodec.SLACK_BYTES : 0);
        if (command.payload().length > bytesMax) {
            return TOO_LARGE + command.payload().length + " bytes exceed the limit of " + bytesMax;
        }
        try {
            return ExchangeCodec.decode(command) instanceof Submission submission
                    ? problemOf(submission.parts().get(0).commands())
                    : null;
        } catch (MalformedFrameException malformed) {
            return "the transaction is malformed: " + malformed.getMessage();
        }
    }

    private @Nullable String problemOf(List<byte[]> part) {
        if (!isTransactional) {
            return "the state machine of a group does not implement TransactionalStateMachine";
        }
        for (byte[] command : part) {
            String problem = validator.apply(command);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** Returns an {@code EXCHANGE} command without a problem, in which the invalid parts and messages are marked. */
    public Command mark(Command command) {
        ExchangeCommand decoded = ExchangeCodec.decode(command);
        if (decoded instanceof Requests all) {
            return mark(command, all);
        }
        return decoded instanceof Delivery delivery ? mark(command, delivery) : command;
    }

    /** The reasons are left out if they would make the command too large. */
    private Command mark(Command original, Requests all) {
        List<Request> marked = all.requests().stream().map(this::mark).toList();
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

    private Command mark(Command original, Delivery delivery) {
        List<Envelope> marked = delivery.messages().stream().map(this::mark).toList();
        return marked.equals(delivery.messages())
                ? original
                : with(original, new Delivery(delivery.sender(), delivery.route(), marked));
    }

    private Request mark(Request request) {
        String problem = request.step() == Step.PREPARE ? problemOf(request.commands()) : null;
        return problem == null ? request : rejected(request, problem);
    }

    private static Request rejected(Request request, String problem) {
        return new Request(request.transaction(), request.step(), List.of(), problem, null);
    }

    private Envelope mark(Envelope message) {
        boolean isInvalid = message.type() == Envelope.Type.COMMAND && validator.apply(message.command()) != null;
        return isInvalid ? message.rejected() : message;
    }

    private static Command with(Command original, ExchangeCommand payload) {
        return new Command(
                original.kind(),
                original.session(),
                original.boot(),
                original.sequence(),
                original.acknowledgedBelow(),
                ExchangeCodec.encode(payload));
    }
}
