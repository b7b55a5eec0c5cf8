// SPDX-License-Identifier: Apache-2.0
/**
 * Makes one host follow the placement, without threads. The runtime and the simulator both run {@link
 * io.paxos.host.HostAgent}. It stores no progress, so every operation resumes after a crash.
 *
 * <p>In: the applied placement, which may be old, and the status of each replica. Out: reports, membership changes,
 * leadership transfers, and the creation and deletion of replicas.
 *
 * <p>What must never happen: an old placement makes a host delete a voter, or a directory votes with the identity of
 * an earlier one.
 */
@NullMarked
package io.paxos.host;

import org.jspecify.annotations.NullMarked;
