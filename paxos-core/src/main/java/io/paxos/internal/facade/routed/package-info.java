// SPDX-License-Identifier: Apache-2.0
/**
 * The logs that a host's application sees: of a group ({@code RelayedLog}) or of a key ({@code HashSlotLog}), wherever
 * the replicas run. It also connects transactions and joint reads to the relay. {@code HostRelay} gives the relay its
 * thread.
 *
 * <p>What must never happen: the relay's thread calls the application.
 */
@NullMarked
package io.paxos.internal.facade.routed;

import org.jspecify.annotations.NullMarked;
