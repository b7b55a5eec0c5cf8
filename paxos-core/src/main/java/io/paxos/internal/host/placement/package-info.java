// SPDX-License-Identifier: Apache-2.0
/**
 * The <em>placement</em>: the replicated record of the hosts, and of where each group lives. It is the state of group
 * 0. This package is pure.
 *
 * <p>In: plans of operators, and reports of hosts. Out: the next {@link io.paxos.internal.host.placement.Placement}.
 *
 * <p>What must never happen: a running group gets a second founding, or loses a replica that can still become a voter.
 */
@NullMarked
package io.paxos.internal.host.placement;

import org.jspecify.annotations.NullMarked;
