// SPDX-License-Identifier: Apache-2.0
package io.paxos.message;

import io.paxos.internal.message.Message;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;

/**
 * A message with the identity of its sender. A transport delivers frames without interpreting the message.
 *
 * @param founding the unique id that the sender's cluster got at its bootstrap; {@link FoundingId#NONE} if the sender
 *     has none yet
 * @param group the log that the message belongs to; nodes use only group 0
 * @param sender the sending member
 * @param boot the sender's boot number, which counts its starts from 1
 * @param message the content
 */
public record Frame(FoundingId founding, int group, MemberId sender, long boot, Message message) {

    public Frame {
        if (group < 0 || boot < 1 || sender.isNone()) {
            throw new IllegalArgumentException(
                    "frame: group " + group + ", boot " + boot + " or sender " + sender + " is out of range");
        }
    }
}
