// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import io.paxos.internal.model.Membership;
import io.paxos.model.MemberId;
import java.util.List;
import java.util.stream.Stream;

/**
 * The writes and messages that result from one {@link Step}. The caller must execute them in this safe order:
 * <ol>
 *   <li>{@code writes} go to the disk in list order, after the writes of all earlier steps.
 *   <li>{@code sendNow} may be sent at once. These messages depend on no write that still awaits its force (fsync).
 *   <li>{@code sendAfterWrites} waits until the writes of this step <em>and all earlier steps</em> are forced, even if
 *       this step writes nothing. This includes the member's messages to itself.
 * </ol>
 *
 * @param writes states to store; each replaces the previous one
 * @param sendNow messages to send at once
 * @param sendAfterWrites messages that reveal this member's durable state
 */
public record Effects(List<Memory> writes, List<Envelope> sendNow, List<Envelope> sendAfterWrites) {

    /** No effects. */
    public static final Effects NONE = new Effects(List.of(), List.of(), List.of());

    public Effects {
        writes = List.copyOf(writes);
        sendNow = List.copyOf(sendNow);
        sendAfterWrites = List.copyOf(sendAfterWrites);
    }

    static Effects now(List<Envelope> messages) {
        return new Effects(List.of(), messages, List.of());
    }

    static Effects afterWrites(List<Envelope> messages) {
        return new Effects(List.of(), List.of(), messages);
    }

    static Effects write(Memory memory) {
        return new Effects(List.of(memory), List.of(), List.of());
    }

    /** Addresses the message to each voter except the sender. */
    static List<Envelope> toOthers(Membership group, MemberId self, SynodMessage message) {
        return group.voters().stream()
                .filter(voter -> !voter.equals(self))
                .map(voter -> new Envelope(voter, message))
                .toList();
    }

    Effects and(Effects later) {
        return new Effects(
                concatenate(writes, later.writes),
                concatenate(sendNow, later.sendNow),
                concatenate(sendAfterWrites, later.sendAfterWrites));
    }

    private static <T> List<T> concatenate(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /**
     * A message with its address.
     *
     * @param to the receiver, which may be the sender itself
     * @param message the message to send
     */
    public record Envelope(MemberId to, SynodMessage message) {}
}
