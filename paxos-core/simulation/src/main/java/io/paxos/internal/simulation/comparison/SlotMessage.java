// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.synod.SynodMessage;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import java.util.List;

/** The messages between {@link SynodLog}s. */
public sealed interface SlotMessage {

    /** The assumed size of the frame header, the slot and the ballots. */
    int OVERHEAD_BYTES = 100;

    /** Returns the approximate size on the wire. */
    int bytes();

    /** A message of the single-decree Paxos instance that decides one slot (log index). */
    record InSlot(int slot, SynodMessage message) implements SlotMessage {
        @Override
        public int bytes() {
            return OVERHEAD_BYTES
                    + (message instanceof Accept accept ? accept.value().length() : 0);
        }
    }

    /** Asks for the chosen (committed) values, starting at {@code firstSlot}. */
    record FetchSlots(int firstSlot) implements SlotMessage {
        @Override
        public int bytes() {
            return OVERHEAD_BYTES;
        }
    }

    /** The chosen values of consecutive slots. */
    record ChosenSlots(int firstSlot, List<Value> values) implements SlotMessage {
        @Override
        public int bytes() {
            return OVERHEAD_BYTES + values.stream().mapToInt(Value::length).sum();
        }
    }
}
