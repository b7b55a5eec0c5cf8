// SPDX-License-Identifier: Apache-2.0
/**
 * The proposer: phase 1 in {@code Proposer}, and phase 2 in {@code SlotWindow}. The other classes queue commands, form
 * batches, repeat proposals and send heartbeats.
 *
 * <p>In: commands, promises, votes and the time. Out: prepares, proposals, and notices of chosen slots.
 *
 * <p>What must never happen: one ballot proposes two values for a slot, or replaces a value that may be chosen.
 */
@NullMarked
package io.paxos.internal.protocol.proposer;

import org.jspecify.annotations.NullMarked;
