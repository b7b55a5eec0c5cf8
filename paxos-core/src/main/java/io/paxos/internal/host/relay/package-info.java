// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a host use every group, also one without a replica on that host. It is pure: no clock, thread or socket. See
 * {@code docs/reference/wire-format.md}.
 *
 * <p>In: commands and calls of this host's application, frames of other hosts, and the reports of local replicas. Out:
 * outcomes, frames, and requests to local replicas.
 *
 * <p>What must never happen: a command takes effect twice, out of order, in another group, or after it was refused.
 */
@NullMarked
package io.paxos.internal.host.relay;

import org.jspecify.annotations.NullMarked;
