// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.protocol.SlotPace;

/** Lets a host delay a node's new commands briefly, so that more of them share a slot. */
public interface CommandGate {
    /** Delays nothing. */
    CommandGate OPEN = new CommandGate() {};

    /**
     * Takes an input that submits commands, and puts it into the inbox later. Any thread may call this method.
     *
     * @return false if the caller must queue the input itself. The inbox then has all earlier ones
     */
    default boolean tryHold(DriverInput input, int commands, long bytes, ReportInbox inbox) {
        return false;
    }

    /** Runs after each iteration, on its thread. */
    default void afterIteration(SlotPace pace) {}

    /** Reports, on any thread, that the node has stopped. */
    default void onEnded() {}
}
