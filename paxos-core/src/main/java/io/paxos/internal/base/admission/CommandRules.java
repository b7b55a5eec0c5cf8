// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import io.paxos.internal.model.Command;

/**
 * One row of the table of command kinds against checks and limits. A new kind does not compile without its row.
 *
 * <p>A full disk needs no column, because its node proposes and stores nothing. Locks, hash slots and outboxes are part
 * of the state, so the replicas check those when they apply a command.
 */
public record CommandRules(Sender sender, Content content, AtFullWitness atFullWitness) {

    /** The least trusted sender of a kind. Each one may also send the kinds of those before it. */
    public enum Sender {
        CLIENT,
        HOST,
        MEMBER,
        LEADER
    }

    /** What the payload holds for the application. Each of its commands must be valid, and known to all members. */
    public enum Content {
        NOTHING,
        ONE_COMMAND,

        /** The parts of a transaction, or messages. */
        CARRIED_COMMANDS
    }

    /** How a kind is treated while a witness is full. See {@link WitnessGate}. */
    public enum AtFullWitness {
        /** It could grow the log without a bound. */
        REFUSED,

        /** It keeps reads working, or ends open work. It passes while a small reserve lasts. */
        USES_RESERVE,

        /** Only an operator's action causes it, and the repair may need it. */
        PASSES
    }

    private static final CommandRules WRITE =
            new CommandRules(Sender.CLIENT, Content.ONE_COMMAND, AtFullWitness.REFUSED);
    private static final CommandRules TRANSACTION =
            new CommandRules(Sender.CLIENT, Content.CARRIED_COMMANDS, AtFullWitness.REFUSED);
    private static final CommandRules SESSION =
            new CommandRules(Sender.CLIENT, Content.NOTHING, AtFullWitness.USES_RESERVE);

    /** The replica that takes such a command refuses it if it carries new work. A leader cannot see that. */
    private static final CommandRules EXCHANGE =
            new CommandRules(Sender.HOST, Content.CARRIED_COMMANDS, AtFullWitness.USES_RESERVE);

    private static final CommandRules FILLER =
            new CommandRules(Sender.MEMBER, Content.NOTHING, AtFullWitness.USES_RESERVE);
    private static final CommandRules OPERATION =
            new CommandRules(Sender.MEMBER, Content.NOTHING, AtFullWitness.PASSES);
    private static final CommandRules MEMBERSHIP =
            new CommandRules(Sender.LEADER, Content.NOTHING, AtFullWitness.PASSES);

    public static CommandRules of(Command.Kind kind) {
        return switch (kind) {
            case COMMAND -> WRITE;
            case TRANSACTION -> TRANSACTION;
            case SESSION_OPEN, SESSION_CLOSE -> SESSION;
            case EXCHANGE -> EXCHANGE;
            case NO_OP, TICK -> FILLER;
            case NODE_ADDRESS, RANGE_STEP, AGREED_RELEASE, SKIP -> OPERATION;
            case MEMBERSHIP, MEMBERSHIP_COMPLETE, FEATURE_LEVEL -> MEMBERSHIP;
        };
    }

    /**
     * Returns whether the command starts a node, or carries out an operator's order. Such commands are rare, so a
     * batch with one passes a limit on the load. A node opens its session once for each start, and is not ready
     * before that.
     */
    public static boolean isEssential(Command command) {
        boolean startsNode =
                command.kind() == Command.Kind.SESSION_OPEN && command.session().owner() != 0;
        return startsNode || of(command.kind()).atFullWitness() == AtFullWitness.PASSES;
    }

    public boolean mayComeFrom(Sender actual) {
        return actual.compareTo(sender) >= 0;
    }
}
