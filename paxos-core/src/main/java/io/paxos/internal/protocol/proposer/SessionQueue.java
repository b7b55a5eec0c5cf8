// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.model.Command;
import java.util.ArrayList;
import java.util.Objects;
import java.util.TreeMap;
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
 * resends it as a keepalive, and expects an answer. A queued copy provides that answer, so the first rule applies. The
 * same holds for a command that acknowledges higher numbers than its own. An idle client sends it to free its results.
 */
final class SessionQueue {

    /** A longer opening is malformed. The queue does not keep it, because it would only use memory. */
    private static final int OPENING_BYTES_MAX = 64;

    /** Number of removed commands that may precede {@link #head} even in a short list. */
    private static final int REMOVED_SLACK = 1_024;

    /** The client's opening with which this queue began, if any. */
    private final @Nullable Command opening;

    /** The commands that arrived in order. They begin at {@link #head}, and their sequence numbers ascend. */
    private final ArrayList<@Nullable Command> commands = new ArrayList<>(0);

    /** The commands that arrived after a higher one. Inserting them into the list would take quadratic time. */
    private final TreeMap<Long, Command> late = new TreeMap<>();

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
     * Whether the command is another opening with this session id. It may come from a client whose id collides, and
     * whose numbering starts again. It needs a new queue, so that the commands of the two clients do not mix.
     */
    boolean isReplacedBy(Command command) {
        return isOpeningOfClient(command) && !Objects.equals(command, opening);
    }

    /** Whether a command with this sequence number is queued. */
    boolean isQueued(Command command) {
        long sequence = command.sequence();
        return !command.session().isNone()
                && !isAfterAll(sequence)
                && (late.containsKey(sequence) || isListed(sequence));
    }

    /** Whether the command was proposed, and no queued command suggests that it followed a gap. */
    boolean isProposed(Command command) {
        long sequence = command.sequence();
        return sequence <= lastProposed
                && sequence >= firstProposed
                && !command.session().isNone()
                && !isOpeningOfClient(command)
                && command.acknowledgedBelow() <= sequence
                && (isEmpty() || first().sequence() > sequence);
    }

    /** Queues the command unless it is a duplicate. Returns whether it was queued. */
    boolean add(Command command) {
        if (isQueued(command) || isProposed(command)) {
            return false;
        }
        if (command.session().isNone() || isAfterAll(command.sequence())) {
            commands.add(command);
        } else {
            late.put(command.sequence(), command);
        }
        return true;
    }

    /** The highest queued command is always in the list, because it leaves last. */
    private boolean isAfterAll(long sequence) {
        return isEmpty() || get(commands.size() - 1).sequence() < sequence;
    }

    private boolean isListed(long sequence) {
        int low = head;
        int high = commands.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).sequence() < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return get(low).sequence() == sequence;
    }

    private Command get(int index) {
        return Objects.requireNonNull(commands.get(index));
    }

    private boolean isEmpty() {
        return head == commands.size();
    }

    /** Returns the command with the lowest sequence number. The queue must not be empty. */
    Command first() {
        return isLateFirst() ? late.firstEntry().getValue() : get(head);
    }

    private boolean isLateFirst() {
        return !late.isEmpty() && late.firstKey() < get(head).sequence();
    }

    /** Removes the first command, and records it as proposed. */
    void removeFirst() {
        long sequence = first().sequence();
        if (sequence != lastProposed + 1) {
            firstProposed = sequence;
        }
        lastProposed = sequence;
        if (isLateFirst()) {
            late.pollFirstEntry();
            return;
        }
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
