// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.model.Command;
import io.paxos.message.MalformedFrameException;
import java.util.Optional;
import java.util.function.BiFunction;

/** Shows each command of a client to the application's filter, also those within a transaction. */
record CommandFilter(BiFunction<Integer, byte[], Optional<String>> refusals) {

    /** Returns the reason for a refusal. */
    Optional<String> refusalOf(int group, Command command) {
        return switch (command.kind()) {
            case COMMAND -> refusals.apply(group, command.payload());
            case TRANSACTION -> refusalOfTransaction(command);
            default -> Optional.empty();
        };
    }

    private Optional<String> refusalOfTransaction(Command transaction) {
        try {
            return ((ExchangeCommand.Submission) ExchangeCodec.decode(transaction))
                    .parts().stream()
                            .flatMap(part -> part.commands().stream().map(each -> refusals.apply(part.group(), each)))
                            .flatMap(Optional::stream)
                            .findFirst();
        } catch (MalformedFrameException malformed) {
            return Optional.empty(); // The validation rejects it, and states the cause.
        }
    }
}
