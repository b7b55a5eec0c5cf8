// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.synod.Memory;
import io.paxos.model.MemberId;

/**
 * The clock, network, disk and state machine that a {@link SynodLog} uses. These methods must not call back into the
 * log.
 */
public interface SynodPorts {

    long nowMicros();

    /** Sends a message, possibly to this member. */
    void send(MemberId to, SlotMessage message);

    /** Returns the slot's durable state. */
    Memory read(int slot);

    /** Queues a write. */
    void write(int slot, Memory memory);

    /** Sends a message once all queued writes are durable. */
    void sendAfterWrites(MemberId to, SlotMessage message);

    /** Applies the next slot. */
    void apply(int slot, Value value);

    /** Counts a prepare or accept request received from another member, for the rejection rate. */
    void countProposal(MemberId proposer, boolean refused);
}
