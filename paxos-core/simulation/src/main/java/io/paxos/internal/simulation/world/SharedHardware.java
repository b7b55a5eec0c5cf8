// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

/** The queues of a machine that several simulated nodes share. Each call takes a place in them. */
public interface SharedHardware {
    /** Returns the microseconds until a force that is requested now has ended. */
    long forceMicros();

    /** Returns the microseconds until the machine has applied this many further commands. */
    long applyMicros(long commands);
}
