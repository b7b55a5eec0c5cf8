// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.message.Frame;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import java.util.List;

/**
 * A message with the identity of its sender. Every {@link Frame} is of this type.
 *
 * @param founding the unique id that the sender's cluster got at its bootstrap; {@link FoundingId#NONE} if the sender
 *     has none yet
 * @param group the log that the message belongs to; nodes use only group 0
 * @param sender the sending member
 * @param boot the sender's boot number, which counts its starts from 1
 * @param message the content
 */
public record MessageFrame(FoundingId founding, int group, MemberId sender, long boot, Message message)
        implements Frame {

    public MessageFrame {
        if (group < 0 || boot < 1 || sender.isNone()) {
            throw new IllegalArgumentException(
                    "frame: group " + group + ", boot " + boot + " or sender " + sender + " is out of range");
        }
    }

    /** Returns the same list. */
    @SuppressWarnings("unchecked") // Frame has no other implementation, and receivers only read the list.
    public static List<MessageFrame> listOf(List<Frame> frames) {
        return (List<MessageFrame>) (List<?>) frames;
    }

    /** The inverse of {@link #listOf}. */
    @SuppressWarnings("unchecked") // Receivers only read the list.
    public static List<Frame> opaque(List<MessageFrame> frames) {
        return (List<Frame>) (List<?>) frames;
    }
}
