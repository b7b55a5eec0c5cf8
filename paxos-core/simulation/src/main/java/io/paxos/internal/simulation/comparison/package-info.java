// SPDX-License-Identifier: Apache-2.0
/**
 * Implements replicated logs with Basic Paxos and Fast Paxos for
 * {@link io.paxos.internal.simulation.comparison.ProtocolComparison}. Also contains the comparison's safety checks. A
 * log receives commands, messages and ticks. It produces writes, messages and chosen values.
 *
 * <p>A real node must never use these logs. They have no sessions, snapshots, flow control or storage format.
 */
@NullMarked
package io.paxos.internal.simulation.comparison;

import org.jspecify.annotations.NullMarked;
