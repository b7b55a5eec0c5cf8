// SPDX-License-Identifier: Apache-2.0
/**
 * Logs of Basic and Fast Paxos, and the safety checks of {@link io.paxos.simulation.ProtocolComparison}. Commands,
 * messages and ticks come in. Writes, messages and chosen values go out.
 *
 * <p>A real node must never use these logs. They have no sessions, snapshots, flow control or storage format.
 */
@NullMarked
package io.paxos.simulation.comparison;

import org.jspecify.annotations.NullMarked;
