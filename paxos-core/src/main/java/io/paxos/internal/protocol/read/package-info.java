// SPDX-License-Identifier: Apache-2.0
/**
 * Decides up to which slot a node must apply before a linearizable read: by a round of messages ({@code ReadRounds}),
 * or by a lease. {@code node.driver.read} runs the reads.
 *
 * <p>In: requests for read points, confirmations and the time. Out: read points, grants of leases, and refusals.
 *
 * <p>What must never happen: a read point precedes an acknowledged write.
 */
@NullMarked
package io.paxos.internal.protocol.read;

import org.jspecify.annotations.NullMarked;
