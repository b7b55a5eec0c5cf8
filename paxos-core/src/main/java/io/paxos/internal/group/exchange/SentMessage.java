// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.Envelope.Target;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * A message with its targets, as one command has sent it.
 *
 * @param index the index of the command's position
 * @param envelope has no number yet
 */
public record SentMessage(int index, Envelope envelope) {
    /** Which groups own keys, as the sender sees it. */
    public enum KeyOwners {
        INCLUDE_SENDER,

        /** The sender was created without hash slots. It keeps its own keys, so its refunds return to it. */
        OTHER_GROUPS,

        NONE
    }

    /** Resolves the targets of a message, with the function that returns the keys of a command. */
    public static SentMessage of(
            int index, GroupMessage message, KeyOwners owners, Function<byte[], List<byte[]>> keys) {
        Envelope.Refund refund = message.commandIfRefused()
                .map(back -> new Envelope.Refund(
                        ownerOf(owners == KeyOwners.INCLUDE_SENDER ? keys.apply(back) : List.of())
                                .orElse(Target.SENDER),
                        back))
                .orElse(null);
        byte[] command = message.command();
        OptionalInt group = message.group();
        Optional<Target> to = group.isPresent()
                ? Optional.of(group.getAsInt()).filter(number -> number > 0).map(Target::ofGroup)
                : ownerOf(message.key().map(List::of).orElseGet(() -> keys.apply(command)))
                        .filter(owner -> owners != KeyOwners.NONE);
        var envelope = new Envelope(Position.FIRST, Envelope.Type.COMMAND, to.orElse(Target.SENDER), command, refund);
        return new SentMessage(index, to.isPresent() ? envelope : envelope.rejected());
    }

    private static Optional<Target> ownerOf(List<byte[]> keys) {
        return keys.stream().findFirst().map(key -> new Target(HashSlots.of(key)));
    }

    public void writeTo(FieldBuffer out) {
        envelope.writeTo(out.putInt(index));
    }

    public static SentMessage readFrom(FieldBuffer in) {
        return new SentMessage(in.getInt(), Envelope.readFrom(in));
    }
}
