// SPDX-License-Identifier: Apache-2.0
/**
 * Tests your state machine in clusters that run in virtual time. The production driver, protocol and journal run on a
 * simulated network, disks and clocks. Start with {@link io.paxos.simulation.StateMachineCheck}.
 */
@NullMarked
package io.paxos.simulation;

import org.jspecify.annotations.NullMarked;
