// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.comparison;

import io.paxos.model.MemberId;
import io.paxos.model.Value;
import io.paxos.synod.Memory;

/** The machine on which a {@link SynodLog} runs. No method may call the log before it returns. */
public interface SynodPorts {

    long nowMicros();

    /** Sends a message, possibly to this member. */
    void send(MemberId to, SlotMessage message);

    /** Returns the slot's durable state. */
    Memory read(int slot);

    /** Queues a write. */
    void write(int slot, Memory memory);

    /** Sends a message when all queued writes are forced. */
    void sendAfterWrites(MemberId to, SlotMessage message);

    /** Applies the next slot. */
    void apply(int slot, Value value);

    /** Counts a prepare or accept of another member. */
    void countProposal(MemberId proposer, boolean refused);
}
