// SPDX-License-Identifier: Apache-2.0
/**
 * One host without threads. The runtime and the simulator both run {@link io.paxos.host.HostCore}. Its agent makes the
 * host follow the placement. It stores no progress, so every operation resumes after a crash.
 *
 * <p>In: the applied placement, which may be old, the status of each replica, frames and ticks. Out: frames, reports,
 * membership changes, leadership transfers, and the creation and deletion of replicas.
 *
 * <p>What must never happen: an old placement makes a host delete a voter, or a directory votes with the identity of
 * an earlier one.
 */
@NullMarked
package io.paxos.host;

import org.jspecify.annotations.NullMarked;
