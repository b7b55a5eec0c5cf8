// SPDX-License-Identifier: Apache-2.0
package io.paxos.relay;

import io.paxos.exchange.ExchangeCodec;
import io.paxos.exchange.ExchangeCommand.Delivery;
import io.paxos.exchange.ExchangeValidator;
import io.paxos.model.Command;
import io.paxos.model.admission.CommandRules;
import io.paxos.model.admission.Objection;
import io.paxos.model.admission.WitnessGate;
import io.paxos.session.client.ClientRefusals;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the {@link CommandRules} to a relayed command. The methods call the state machine, and so may block. */
final class RelayAdmission {

    /** The refusal of a message is final. So an old replica leaves it to the code that may know the command. */
    private static final Objection OUTDATED =
            new Objection(Objection.Cause.BLOCKED, "only a replica with the latest release can refuse a message");

    private RelayAdmission() {}

    /** Returns the lowest release that can apply all that the command brings, according to the sender's code. */
    static int requiredRelease(RelayMachine machine, Command command) {
        return newCommandsOf(command).stream()
                .mapToInt(machine::requiredRelease)
                .max()
                .orElse(0);
    }

    private static List<byte[]> newCommandsOf(Command command) {
        return switch (CommandRules.of(command.kind()).content()) {
            case NOTHING -> List.of();
            case ONE_COMMAND -> List.of(command.payload());
            case CARRIED_COMMANDS -> ExchangeValidator.newCommandsOf(ExchangeCodec.decode(command));
        };
    }

    /**
     * Returns the replica's objection. If it has none, adds the command to the list, in the form for the log.
     *
     * @param statedRelease the sender's {@link #requiredRelease}, or 0
     */
    static @Nullable Objection check(RelayTarget replica, Command command, int statedRelease, List<Command> accepted) {
        // This comes first, because the replica's older code may take the command for an invalid one.
        Objection objection = statedRelease > replica.release() ? replica.objectionToRelease(statedRelease) : null;
        if (objection == null) {
            objection = objectionToContent(replica, command);
        }
        if (objection == null
                && replica.isWitnessFull()
                && !newCommandsOf(command).isEmpty()) {
            objection = WitnessGate.FULL;
        }
        if (objection != null) {
            return objection;
        }
        if (command.kind() != Command.Kind.EXCHANGE) {
            accepted.add(command);
            return null;
        }
        List<Objection> temporary = new ArrayList<>(0);
        Command marked = validatorOf(replica).mark(command, temporary::add);
        if (!marked.equals(command) && replica.isOutdated() && ExchangeCodec.decode(command) instanceof Delivery) {
            return OUTDATED;
        }
        if (!temporary.isEmpty()) {
            return temporary.get(0);
        }
        accepted.add(marked);
        return null;
    }

    private static @Nullable Objection objectionToContent(RelayTarget replica, Command command) {
        int bytes = command.payload().length;
        return switch (CommandRules.of(command.kind()).content()) {
            case NOTHING -> null;
            case CARRIED_COMMANDS -> validatorOf(replica).objectionTo(command);
            // A command that another replica has accepted can exceed this one's limit.
            case ONE_COMMAND ->
                bytes > replica.commandBytesMax()
                        ? Objection.invalid(ClientRefusals.tooLarge(bytes, replica.commandBytesMax())
                                .detail())
                        : replica.validate(command.payload());
        };
    }

    private static ExchangeValidator validatorOf(RelayTarget replica) {
        return new ExchangeValidator(
                replica::validate, replica.exchange().isTransactional(), replica.commandBytesMax());
    }
}
