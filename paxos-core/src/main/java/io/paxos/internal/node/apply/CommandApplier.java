// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.store.ResultBatches;
import io.paxos.internal.node.apply.store.StoredSlot;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of one slot. Checks each against the session table and the {@link LogRules}, executes it, and
 * passes the result to its attached session. Used only by the applying thread.
 */
final class CommandApplier {
    private static final byte[] NO_RESULT = new byte[0];

    /** The wait of a command whose predecessor was deferred. That command is always deferred too. */
    private static final Admission.Waits AFTER_PREDECESSOR = () -> true;

    private final LogRules rules;
    private final CurrentSlot slot;
    private final AttachedSession ownAttachment;
    private final AttachedSessions attached;
    private final int ownRelease;

    // A restore replaces these objects.
    private ReplicatedTables tables = new ReplicatedTables();
    private StateHashChain chain = new StateHashChain(0, true);
    private @Nullable ResultBatches stored;

    /** The index of the current command in its batch. Its position also counts the entries of earlier commands. */
    private int commandIndex;

    /** The position of the current command. */
    private Position commandPosition = Position.FIRST;

    CallGuard guard = CallGuard.NONE;

    /** Any thread may set this, before the first slot. */
    volatile @Nullable Membership foundingMembership;

    /** Whether a later boot of this node has opened its session. */
    boolean superseded;

    boolean hasPostponed;

    CommandApplier(
            LogRules rules,
            CurrentSlot slot,
            AttachedSession ownAttachment,
            AttachedSessions attached,
            int ownRelease) {
        this.ownRelease = ownRelease;
        this.rules = rules;
        this.slot = slot;
        this.ownAttachment = ownAttachment;
        this.attached = attached;
    }

    /** Sets the objects that the next slot changes. */
    void use(ReplicatedTables current, StateHashChain hashes, LogIndexBuilder index, @Nullable ResultBatches results) {
        tables = current;
        chain = hashes;
        stored = results;
        slot.use(hashes, index, results);
    }

    /** Applies the commands of the slot that has begun. */
    void applyAll(List<Command> commands) {
        tables.sessions.timeIs(slot.agreedTimeMillis());
        rules.beginSlot(slot);
        commandPosition = Position.FIRST;
        applyFrom(0, commands);
    }

    /** Continues the slot at the call of the ordinary command that has failed without a change of the state. */
    void resume(List<Command> commands) {
        Command command = commands.get(commandIndex);
        deliver(command, attached.find(command.session()), callOrSkip(commandPosition, command));
        applyFrom(commandIndex + 1, commands);
    }

    private void applyFrom(int first, List<Command> commands) {
        for (commandIndex = first; commandIndex < commands.size(); commandIndex++) {
            commandPosition = slot.nextPosition();
            applyCommand(commandPosition, commands.get(commandIndex));
        }
        if (rules.allowsDeferrals() && !slot.isRebuilding()) {
            attached.offerDeferrals(tables.sessions, commandPosition);
        }
    }

    /** Returns the index of the current command in its batch. */
    int commandIndex() {
        return commandIndex;
    }

    private void applyCommand(Position position, Command command) {
        switch (command.kind()) {
            case NO_OP -> {}
            case SKIP -> {
                if (commandIndex == 0) {
                    tables.confirmSkip(position.slot(), command);
                }
            }
            case TICK -> {
                if (!command.session().isNone()) { // A read at a time has asked for this slot.
                    applySessionCommand(position, command);
                }
            }
            case SESSION_OPEN, COMMAND, SESSION_CLOSE, NODE_ADDRESS, TRANSACTION, EXCHANGE, AGREED_RELEASE ->
                applySessionCommand(position, command);
            case RANGE_STEP -> {
                if (command.session().isNone()) { // A restore has added it to an old cluster's log.
                    var _ = rules.apply(position, command);
                } else {
                    applySessionCommand(position, command);
                }
            }
            case MEMBERSHIP, MEMBERSHIP_COMPLETE, FEATURE_LEVEL ->
                tables.changeMembers(position.slot(), command, foundingMembership);
        }
    }

    private void applySessionCommand(Position position, Command command) {
        SessionTable.Verdict verdict = tables.sessions.judge(command, slot.agreedTimeMillis());
        chain.addVerdict(verdict);
        if (verdict != SessionTable.Verdict.APPLY && command.kind() == Command.Kind.COMMAND) {
            slot.onSkipped(position);
        } else if (verdict != SessionTable.Verdict.APPLY) {
            for (int carried = rules.entriesOf(command).size(); carried > 0; carried--) {
                slot.onSkipped(slot.nextPosition());
            }
        }
        if (command.kind() == Command.Kind.SESSION_OPEN && command.session().owner() != 0) {
            tables.processes.onOpening(command);
        }
        AttachedSession local = attached.find(command.session());
        if (verdict == SessionTable.Verdict.APPLY) {
            AttachedSession owner = local != null && local.boot == command.boot() ? local : null;
            deliver(command, local, execute(position, command, owner));
        } else if (local != null && local.boot == command.boot() && !slot.isRebuilding()) {
            SessionResult refused = resultOfSkipped(verdict, position, command);
            if (refused != null) {
                attached.result(local, refused);
            } else if (verdict == SessionTable.Verdict.GAP || verdict == SessionTable.Verdict.NOT_OPEN) {
                attached.onGap(local, tables.sessions.nextSequence(command.session(), command.boot()));
            }
        }
    }

    private void deliver(Command command, @Nullable AttachedSession local, @Nullable SessionResult result) {
        if (local != null && local.boot == command.boot() && result != null && !slot.isRebuilding()) {
            attached.result(local, result);
        }
        // A later boot means that another process runs on a copy of this directory and has replaced this one.
        superseded |= local == ownAttachment && command.boot() > ownAttachment.boot;
    }

    /** Executes a command that is the next in its session. Returns null if it must wait. */
    private @Nullable SessionResult execute(Position position, Command command, @Nullable AttachedSession owner) {
        return switch (command.kind()) {
            case COMMAND -> executeOrdinary(position, command, owner);
            case RANGE_STEP, TRANSACTION, EXCHANGE -> tables.sessions.applied(position, rules.apply(position, command));
            case SESSION_CLOSE -> close(position, command);
            case NODE_ADDRESS -> {
                tables.changeAddress(command);
                yield applied(position, NO_RESULT);
            }
            case AGREED_RELEASE -> {
                tables.raiseRelease(command, ownRelease);
                yield applied(position, NO_RESULT);
            }
            default -> applied(position, NO_RESULT);
        };
    }

    private SessionResult close(Position position, Command command) {
        if (command.session().owner() != 0) {
            throw new IllegalStateException("position " + position + ": this version cannot apply " + command);
        }
        return tables.sessions.closed(position, slot.agreedTimeMillis());
    }

    private @Nullable SessionResult executeOrdinary(
            Position position, Command command, @Nullable AttachedSession owner) {
        Admission admission =
                tables.sessions.followsDeferred(command) ? AFTER_PREDECESSOR : rules.admit(position, command);
        return admission == null ? callOrSkip(position, command) : holdBack(position, command, admission, owner);
    }

    /** If the call fails, this method has changed nothing, so that {@link #resume} can repeat it. */
    private SessionResult callOrSkip(Position position, Command command) {
        Skip skip = slot.takeSkip(position, 0);
        if (skip != null) {
            slot.onSkipped(position);
            return tables.sessions.declined(position, Decline.SKIPPED.encode(skip.reason()));
        }
        if (slot.isReplayed()) {
            slot.onExecuted();
            byte[] result = StoredSlot.resultOf(command);
            return result == null
                    ? tables.sessions.appliedWithoutResult(position, StoredSlot.causeOf(command))
                    : applied(position, result);
        }
        guard.beforeCall(position, command.payload());
        try {
            byte[] result = slot.apply(position, command.session(), command.payload(), FailedCall.Kind.COMMAND, null);
            afterCall();
            if (stored != null) {
                stored.addResult(commandIndex, result);
            }
            return tables.sessions.applied(position, result);
        } catch (EventOverflowException ended) {
            afterCall();
            return endWithoutResult(position, ended.overflow().encode());
        }
    }

    private void afterCall() {
        slot.onExecuted();
        guard.afterCall();
    }

    private SessionResult applied(Position position, byte[] result) {
        chain.addResult(result);
        return tables.sessions.applied(position, result);
    }

    private @Nullable SessionResult holdBack(
            Position position, Command command, Admission admission, @Nullable AttachedSession owner) {
        slot.onSkipped(position);
        if (admission instanceof Admission.Fenced fenced) {
            chain.addVerdict(SessionTable.Verdict.FENCED);
            if (stored != null && !slot.isReplayed()) {
                stored.addRefusal(commandIndex);
            }
            return tables.sessions.refused(position, fenced.range().encode());
        }
        chain.addVerdict(SessionTable.Verdict.GAP);
        if (admission instanceof Admission.Declined declined) {
            return tables.sessions.declined(position, declined.cause());
        }
        SessionResult deferral = tables.sessions.tryDefer(position, command);
        if (deferral != null) {
            return deferral;
        }
        tables.sessions.postpone();
        hasPostponed = true;
        if (owner != null && !slot.isRebuilding()) {
            attached.onPostponed(owner, (Admission.Waits) admission);
        }
        return null;
    }

    private SessionResult endWithoutResult(Position position, byte[] cause) {
        chain.addResult(cause);
        if (stored != null) {
            stored.addCause(commandIndex, cause);
        }
        return tables.sessions.appliedWithoutResult(position, cause);
    }

    /**
     * Returns the result for a skipped client command, or null if the command needs no answer or must be resent.
     * {@code NOT_OPEN} is reported as expired: a client sends commands only after its session was opened, so the
     * session must have ended since.
     */
    private @Nullable SessionResult resultOfSkipped(SessionTable.Verdict verdict, Position position, Command command) {
        if (command.session().owner() != 0) {
            return null;
        }
        if (verdict == SessionTable.Verdict.FENCED) {
            return tables.sessions.fence();
        }
        Status status = switch (verdict) {
            case NOT_OPEN, CLOSED, TOO_LATE -> Status.EXPIRED;
            case TOO_MANY -> Status.REFUSED_TOO_MANY_SESSIONS;
            case COLLISION -> Status.COLLISION;
            case OUT_OF_RANGE -> Status.REFUSED_OUT_OF_RANGE;
            case DUPLICATE -> command.kind() == Command.Kind.SESSION_OPEN ? Status.APPLIED : null;
            case APPLY, GAP, FENCED -> null;
        };
        return status == null ? null : new SessionResult(command.sequence(), status, position, NO_RESULT);
    }

    /** Applies only the commands that change the members. Without sessions, a late copy can restore an old address. */
    void applyToMembers(List<Command> commands) {
        for (Command command : commands) {
            switch (command.kind()) {
                case MEMBERSHIP, MEMBERSHIP_COMPLETE, FEATURE_LEVEL ->
                    tables.changeMembers(slot.number(), command, foundingMembership);
                case NODE_ADDRESS -> tables.changeAddress(command);
                default -> {}
            }
        }
    }
}
