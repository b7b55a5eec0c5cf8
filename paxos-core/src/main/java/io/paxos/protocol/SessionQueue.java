// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.model.Command;
import java.util.ArrayList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one session that wait for a slot at the leader. A session is a node or client that submits commands.
 *
 * <p>All members skip a duplicate, and a command that follows a gap, when they apply the log. Such a command still
 * takes space in a slot. Sessions resend more often when answers are slow, so their copies would overload a slow
 * cluster. Three rules prevent this:
 *
 * <ol>
 *   <li>The queue holds each sequence number once.
 *   <li>Commands leave in sequence order. If 4 is lost and resent, it passes 5 and 6, which then take effect too.
 *   <li>A command in the latest <em>run</em> of consecutive proposed sequence numbers is not queued again.
 * </ol>
 *
 * <p>The third rule must let a necessary retry pass. Suppose commands 1 to 3 are lost, and 4 to 6 are proposed. All
 * members skip 4 to 6, and the session resends from 1. So the run does not count while a lower command is queued. That
 * command starts a new run when it is proposed.
 *
 * <p>The third rule does not apply to the <em>opening</em> of a client session, which is its command 1. A client
 * resends it as a keepalive, and expects an answer. A queued copy provides that answer, so the first rule applies.
 */
final class SessionQueue {

    /** A longer opening is malformed. The queue does not keep it, because it would only use memory. */
    private static final int OPENING_BYTES_MAX = 64;

    /** Number of removed commands that may precede {@link #head} even in a short list. */
    private static final int REMOVED_SLACK = 1_024;

    /** The client's opening with which this queue began, if any. */
    private final @Nullable Command opening;

    /** The queued commands begin at {@link #head}. Their sequence numbers ascend. */
    private final ArrayList<@Nullable Command> commands = new ArrayList<>(0);

    private int head;
    private long firstProposed;
    private long lastProposed;

    /** Creates an empty queue for the session of this command. */
    SessionQueue(Command first) {
        this.opening = isOpeningOfClient(first) && first.payload().length <= OPENING_BYTES_MAX ? first : null;
    }

    private static boolean isOpeningOfClient(Command command) {
        return command.kind() == Command.Kind.SESSION_OPEN && command.session().owner() == 0;
    }

    /**
     * Whether the command may reopen an expired session, whose numbering then restarts. It needs a new queue, so that
     * it cannot pass commands of the expired session. They would otherwise take effect in the new one.
     */
    boolean isReplacedBy(Command command) {
        return isOpeningOfClient(command) && !Objects.equals(command, opening);
    }

    /** Whether a command with this sequence number is queued. */
    boolean isQueued(Command command) {
        return !command.session().isNone() && indexOf(command.sequence()) >= 0;
    }

    /** Whether the command was proposed, and no queued command suggests that it followed a gap. */
    boolean isProposed(Command command) {
        long sequence = command.sequence();
        return sequence <= lastProposed
                && sequence >= firstProposed
                && !command.session().isNone()
                && !isOpeningOfClient(command)
                && (isEmpty() || first().sequence() > sequence);
    }

    /** Queues the command unless it is a duplicate. Returns whether it was queued. */
    boolean add(Command command) {
        int index = command.session().isNone() ? ~commands.size() : indexOf(command.sequence());
        if (index >= 0 || isProposed(command)) {
            return false;
        }
        commands.add(~index, command);
        return true;
    }

    /** Returns the index of the sequence number, or the complement of the index at which to insert it. */
    private int indexOf(long sequence) {
        int low = head;
        int high = commands.size() - 1;
        if (isEmpty() || get(high).sequence() < sequence) {
            return ~commands.size();
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).sequence() < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return get(low).sequence() == sequence ? low : ~low;
    }

    private Command get(int index) {
        return Objects.requireNonNull(commands.get(index));
    }

    private boolean isEmpty() {
        return head == commands.size();
    }

    /** Returns the command with the lowest sequence number. The queue must not be empty. */
    Command first() {
        return get(head);
    }

    /** Removes the first command, and records it as proposed. */
    void removeFirst() {
        long sequence = first().sequence();
        if (sequence != lastProposed + 1) {
            firstProposed = sequence;
        }
        lastProposed = sequence;
        commands.set(head++, null);
        if (isEmpty()) {
            commands.clear();
            head = 0;
        } else if (head > REMOVED_SLACK && head > commands.size() / 2) {
            commands.subList(0, head).clear();
            head = 0;
        }
    }

    void forgetProposed() {
        firstProposed = 0;
        lastProposed = 0;
    }

    /** Frees the capacity that an earlier burst has left. */
    void trim() {
        commands.trimToSize();
    }
}
