// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.model.NodeId;
import java.util.List;

/**
 * The output of one {@link Replica#step}. The caller (the driver) executes it. A write is <em>forced</em> once it is
 * fsynced. The components define the order of writing and sending:
 * <ol>
 *   <li>{@code writes} go to the journal in list order, after the writes of all earlier steps.
 *   <li>{@code sendNow} may be sent at once. It depends on no unforced write of <em>any</em> step.
 *   <li>{@code sendAfterWrites} waits until the writes of this step <em>and all earlier steps</em> are forced. Messages
 *       to the replica itself then return as events, so a leader's own vote counts only when durable.
 *   <li>{@code chosen} holds consecutive slots and continues where the previous step ended.
 *   <li>{@code notices} holds all other output.
 * </ol>
 *
 * <p>Rule 3 also holds for a step that writes nothing. Suppose step 1 queues a promise, and step 2 receives the same
 * prepare again. If step 2 answered at once, a crash could lose a promise that was already sent.
 *
 * @param writes records to append
 * @param sendNow messages to send at once
 * @param sendAfterWrites messages that reveal this replica's durable state
 * @param chosen the values that this step has found to be chosen (committed)
 * @param notices leadership changes, refused commands, journal reads and other events
 */
public record Effects(
        List<DurableRecord> writes,
        List<Envelope> sendNow,
        List<Envelope> sendAfterWrites,
        List<Proposal> chosen,
        List<Notice> notices) {

    /** No effects. */
    public static final Effects NONE = new Effects(List.of(), List.of(), List.of(), List.of(), List.of());

    public Effects {
        writes = copyOf(writes);
        sendNow = copyOf(sendNow);
        sendAfterWrites = copyOf(sendAfterWrites);
        chosen = copyOf(chosen);
        notices = copyOf(notices);
    }

    /** Most lists hold at most one element. These cases avoid the temporary array of {@link List#copyOf}. */
    private static <T> List<T> copyOf(List<T> part) {
        return switch (part.size()) {
            case 0 -> List.of();
            case 1 -> List.of(part.get(0));
            default -> List.copyOf(part);
        };
    }

    /**
     * A message with its address.
     *
     * @param to the receiver, which may be the replica's own node
     * @param message the message to send
     */
    public record Envelope(NodeId to, Message message) {}
}
