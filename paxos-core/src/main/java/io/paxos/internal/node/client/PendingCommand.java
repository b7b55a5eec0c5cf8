// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A command without a final outcome. Once submitted, it is used only by the thread of its {@link ClientSession}. */
public class PendingCommand {
    /** Keeps a command, and all later ones of its session, in the queue. */
    public interface SendCondition {
        /** Returns whether the command may be sent now. Before it returns false, it may refuse the command. */
        boolean tryPass(PendingCommand command);
    }

    /** The ordering key of a command that the log must never defer. */
    public static final int NO_ORDERING_KEY = -1;

    private static final byte[] NO_PAYLOAD = {};

    private final Command.Kind kind;
    private final byte[] payload;
    private final long deadlineMillis;

    /** Null after the caller has received an outcome. */
    private @Nullable Consumer<CommandOutcome> callback;

    /** The command as it is sent. Null until it has a sequence number. */
    private @Nullable Command numberedCommand;

    private @Nullable SendCondition condition;

    /** See {@link DeferredCommands}. */
    int orderingKey = NO_ORDERING_KEY;

    /** The command's place among the submissions to its session. */
    long submissionNumber;

    /** When the log first deferred the command, or {@code Long.MAX_VALUE}. */
    long deferredSinceMillis = Long.MAX_VALUE;

    /**
     * Creates a command for the state machine.
     *
     * @param payload must not change afterwards
     * @param deadlineMillis when the caller stops waiting, on the clock of the session
     * @param callback receives the outcome exactly once; must not call the session
     */
    public PendingCommand(byte[] payload, long deadlineMillis, Consumer<CommandOutcome> callback) {
        this(Command.Kind.COMMAND, payload, deadlineMillis, callback);
    }

    /** Creates a command of another kind. */
    public PendingCommand(Command.Kind kind, byte[] payload, long deadlineMillis, Consumer<CommandOutcome> callback) {
        this.kind = kind;
        this.payload = payload;
        this.deadlineMillis = deadlineMillis;
        this.callback = callback;
    }

    /** Creates the command that closes a session. It has no caller and no deadline. */
    static PendingCommand sessionClose() {
        return new PendingCommand(Command.Kind.SESSION_CLOSE, NO_PAYLOAD, Long.MAX_VALUE, outcome -> {});
    }

    /** Passes the outcome to the caller, unless the caller has already received one. */
    public void complete(CommandOutcome outcome) {
        Consumer<CommandOutcome> pendingCallback = callback;
        callback = null;
        if (pendingCallback != null) {
            pendingCallback.accept(outcome);
        }
    }

    public boolean isCompleted() {
        return callback == null;
    }

    boolean isSessionClose() {
        return kind == Command.Kind.SESSION_CLOSE;
    }

    /** Returns the same command for another session, with another receiver of its outcome. */
    public PendingCommand copyFor(Consumer<CommandOutcome> receiver) {
        var copy = new PendingCommand(kind, payload, deadlineMillis, receiver);
        copy.condition = condition;
        return copy;
    }

    /** Lets commands with other keys overtake this one while it waits in the log. Call it before the submission. */
    public void setOrderingKey(int key) {
        orderingKey = key;
    }

    /** Call it before the command is submitted. */
    public void setCondition(@Nullable SendCondition condition) {
        this.condition = condition;
    }

    public @Nullable SendCondition condition() {
        return condition;
    }

    /** Returns true without a condition. See {@link SendCondition#tryPass}. */
    public boolean tryPass() {
        return condition == null || condition.tryPass(this);
    }

    public int bytes() {
        return payload.length;
    }

    public long deadlineMillis() {
        return deadlineMillis;
    }

    /** @param predecessor see {@link Command#predecessor} */
    void assignSequence(SessionId session, long sequence, SequenceWindow window, long predecessor) {
        numberedCommand = predecessor != 0
                ? Command.deferrable(session, sequence, window.first(), predecessor, payload)
                : new Command(kind, session, ClientSession.BOOT, sequence, window.first(), payload);
    }

    Command numberedCommand() {
        return Objects.requireNonNull(numberedCommand, "the command has no sequence number");
    }

    /** Reports to the caller that the outcome is unknown. The command must have a sequence number. */
    void completeAsUnknown(String detail) {
        Command sent = numberedCommand();
        complete(new CommandOutcome.Unknown(sent.session(), sent.boot(), sent.sequence(), detail, false));
    }
}
