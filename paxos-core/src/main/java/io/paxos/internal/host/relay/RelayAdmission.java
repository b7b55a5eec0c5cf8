// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.admission.CommandRules;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.admission.WitnessGate;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeValidator;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientRefusals;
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
        if (objection != null) {
            return objection;
        }
        return switch (CommandRules.of(command.kind()).content()) {
            case NOTHING -> accept(command, accepted);
            case ONE_COMMAND -> checkOne(replica, command, accepted);
            case CARRIED_COMMANDS ->
                validatorOf(replica).objectionTo(command, payload -> checkCarried(replica, command, payload, accepted));
        };
    }

    private static @Nullable Objection checkOne(RelayTarget replica, Command command, List<Command> accepted) {
        int bytes = command.payload().length;
        // A command that another replica has accepted can exceed this one's limit.
        if (bytes > replica.commandBytesMax()) {
            return Objection.invalid(
                    ClientRefusals.tooLarge(bytes, replica.commandBytesMax()).detail());
        }
        Objection objection = replica.validate(command.payload());
        if (objection != null) {
            return objection;
        }
        return replica.isWitnessFull() ? WitnessGate.FULL : accept(command, accepted);
    }

    private static @Nullable Objection checkCarried(
            RelayTarget replica, Command command, ExchangeCommand payload, List<Command> accepted) {
        if (replica.isWitnessFull() && !ExchangeValidator.newCommandsOf(payload).isEmpty()) {
            return WitnessGate.FULL;
        }
        if (command.kind() != Command.Kind.EXCHANGE) {
            return accept(command, accepted);
        }
        List<Objection> temporary = new ArrayList<>(0);
        Command marked = validatorOf(replica).mark(command, payload, temporary::add);
        if (!marked.equals(command) && replica.isOutdated() && payload instanceof Delivery) {
            return OUTDATED;
        }
        return temporary.isEmpty() ? accept(marked, accepted) : temporary.get(0);
    }

    private static @Nullable Objection accept(Command command, List<Command> accepted) {
        accepted.add(command);
        return null;
    }

    private static ExchangeValidator validatorOf(RelayTarget replica) {
        return new ExchangeValidator(
                replica::validate, replica.exchange().isTransactional(), replica.commandBytesMax());
    }
}
