// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.SessionId;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a client that have no result yet. Commands in flight are in a {@link SequenceWindow}. The others wait
 * in a queue for their sequence number, or in {@link DeferredCommands}. Each caller receives one outcome, by its
 * deadline. Not thread-safe.
 */
final class OpenCommands {

    /** The sequence number of a session's first ordinary command. Command 1 opens the session. */
    static final long FIRST_SEQUENCE = 2;

    private static final long NEVER = Long.MAX_VALUE;

    private final LateOutcomes lateOutcomes = new LateOutcomes();
    private final ArrayDeque<PendingCommand> queue = new ArrayDeque<>();
    final DeferredCommands deferred = new DeferredCommands();
    private long submissions;
    private SequenceWindow window = new SequenceWindow(FIRST_SEQUENCE);
    private long nearestDeadlineMillis = NEVER;

    void enqueue(PendingCommand command) {
        command.submissionNumber = submissions++;
        queue.add(command);
        watchDeadline(command);
    }

    /** Returns the next command, if it may be sent now. First removes the commands that are held or refused. */
    @Nullable
    PendingCommand peekQueued() {
        for (; !queue.isEmpty(); queue.remove()) {
            PendingCommand next = queue.element();
            if (deferred.tryHold(next)) {
                continue;
            }
            if (next.tryPass()) {
                return next;
            }
            if (!next.isCompleted()) {
                break;
            }
        }
        return null;
    }

    void removeQueued() {
        queue.remove();
    }

    void refuseQueued(CommandOutcome.Refused refusal) {
        deferred.all().forEach(held -> held.complete(refusal));
        deferred.dropCompleted();
        queue.forEach(queued -> queued.complete(refusal));
        queue.clear();
    }

    SequenceWindow window() {
        return window;
    }

    boolean isEmpty() {
        return queue.isEmpty() && window.isEmpty() && deferred.isEmpty();
    }

    /** Gives the command the next sequence of the session. */
    Command assignSequence(PendingCommand command, SessionId session) {
        command.assignSequence(session, window.next(), window, deferred.link(command, window));
        window.add(command);
        return command.numberedCommand();
    }

    /** Completes the result's command, or holds it for a repetition. Returns false if it is not in flight. */
    boolean onResult(SessionResult result, long nowMillis) {
        PendingCommand command = result.isDeferral() ? window.get(result.sequence()) : null;
        if (command == null || command.isCompleted() || command.isSessionClose()) {
            return complete(result.sequence(), CommandOutcome.of(result));
        }
        window.remove(result.sequence());
        deferred.onDeferred(command, nowMillis);
        return true;
    }

    /** Queues the deferred commands that are due. */
    void releaseDeferred(long nowMillis) {
        if (!deferred.isEmpty()) {
            deferred.release(queue, window, nowMillis);
        }
    }

    /** Completes the command with this sequence. Returns false if it is not in flight. */
    boolean complete(long sequence, CommandOutcome outcome) {
        PendingCommand command = window.remove(sequence);
        if (command != null) {
            complete(command, outcome);
        }
        return command != null;
    }

    private void complete(PendingCommand command, CommandOutcome outcome) {
        if (command.isCompleted()) {
            lateOutcomes.add(command.numberedCommand(), outcome);
        } else {
            command.complete(outcome);
        }
    }

    void query(OutcomeQuery query, SessionId session) {
        lateOutcomes.query(query, query.session().equals(session) && window.get(query.sequence()) != null);
    }

    /** Returns whether a command from this sequence number on was already reported to its caller as unknown. */
    boolean hasReportedUnknownFrom(long first) {
        for (long sequence = first; sequence < window.next(); sequence++) {
            PendingCommand command = window.get(sequence);
            if (command != null && command.isCompleted()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Refuses a command in flight, and queues all later ones again. Call this method only if no sent copy of these
     * commands can reach the log.
     */
    void refuse(long sequence, String detail) {
        requeueFrom(sequence + 1);
        PendingCommand rejected = Objects.requireNonNull(window.removeLast());
        deferred.unlink(rejected);
        complete(rejected, ClientRefusals.byRejection(detail));
    }

    /** Reports a command in flight as unknown, and gives its sequence to a command that closes the session. */
    void replaceBySessionClose(long sequence, SessionId session, String detail) {
        PendingCommand close = PendingCommand.sessionClose();
        close.assignSequence(session, sequence, window, 0);
        Objects.requireNonNull(window.replace(sequence, close)).completeAsUnknown(detail);
    }

    /**
     * Empties the window when its session has ended.
     *
     * @param notAppliedFrom commands from this sequence on certainly had no effect, and are queued again. Earlier ones
     *     are reported as unknown
     */
    void endSession(long notAppliedFrom) {
        requeueFrom(notAppliedFrom);
        discardWindow("the session expired before the result arrived; the command may have taken effect");
    }

    /** Ends a fenced session. No command from this sequence number on can take effect, so all are refused. */
    void refuseFrom(long fence, GroupRange range) {
        for (long sequence = fence, end = window.next(); sequence < end; sequence++) {
            complete(sequence, new CommandOutcome.Move(range, sequence == fence).toRefusal());
        }
        refuseQueued(new CommandOutcome.Move(range, false).toRefusal());
        discardWindow("the session was fenced");
    }

    private void requeueFrom(long sequence) {
        while (!window.isEmpty() && window.next() > sequence) {
            PendingCommand command = window.removeLast();
            if (command == null || command.isSessionClose()) {
                continue;
            }
            deferred.unlink(command);
            if (command.isCompleted()) {
                lateOutcomes.add(command.numberedCommand(), ClientRefusals.SESSION_ENDED);
            } else if (!deferred.tryHold(command)) {
                queue.addFirst(command);
            }
        }
    }

    /** Ends the session without resending any command that was sent. Queued commands stay. */
    void discardWindow(String detail) {
        lateOutcomes.completeAllQueries();
        deferred.onSessionEnded();
        for (long sequence = window.first(); sequence < window.next(); sequence++) {
            PendingCommand command = window.get(sequence);
            if (command != null) {
                command.completeAsUnknown(detail);
            }
        }
        window = new SequenceWindow(FIRST_SEQUENCE);
    }

    /** Completes all commands and queries whose deadline has passed. */
    void completeOverdue(Supplier<CommandOutcome.Refused> refusalForQueued, long nowMillis) {
        lateOutcomes.completeOverdueQueries(nowMillis);
        if (nowMillis < nearestDeadlineMillis) {
            return;
        }
        nearestDeadlineMillis = NEVER;
        refuseOverdue(deferred.all(), ClientRefusals.DEFERRED, nowMillis);
        deferred.dropCompleted();
        refuseOverdue(queue, refusalForQueued.get(), nowMillis);
        queue.removeIf(PendingCommand::isCompleted);
        for (long sequence = window.first(); sequence < window.next(); sequence++) {
            PendingCommand sent = window.get(sequence);
            if (sent == null || sent.isCompleted()) {
                continue;
            }
            if (sent.deadlineMillis() <= nowMillis) {
                // Keep the command in the window and keep resending it, because later commands must wait for it.
                sent.completeAsUnknown("the command was sent, and no result arrived before the deadline");
            }
            watchDeadline(sent);
        }
    }

    private void refuseOverdue(Iterable<PendingCommand> unsent, CommandOutcome.Refused refusal, long nowMillis) {
        for (PendingCommand command : unsent) {
            if (command.deadlineMillis() <= nowMillis) {
                command.complete(refusal);
            }
            watchDeadline(command);
        }
    }

    private void watchDeadline(PendingCommand command) {
        if (!command.isCompleted()) {
            nearestDeadlineMillis = Math.min(nearestDeadlineMillis, command.deadlineMillis());
        }
    }

    /** Refuses all queued commands, and reports all commands in flight as unknown. */
    void abandon() {
        refuseQueued(ClientRefusals.CLOSED);
        discardWindow("the command was sent, and the client was closed before the result arrived");
    }
}
