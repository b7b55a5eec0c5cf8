// SPDX-License-Identifier: Apache-2.0
/**
 * Many logs in one process. {@code HostCore} assembles a host without threads, and the runtime and the simulator both
 * run it. This package also holds what the replicas share: limits, and the host log.
 *
 * <p>{@code placement} decides where each group lives, and {@code agent} makes this host follow it. {@code link} and
 * {@code relay} connect the hosts, and {@code courier} carries messages between groups.
 *
 * <p>What must never happen: a failed replica stops another group.
 */
@NullMarked
package io.paxos.internal.host;

import org.jspecify.annotations.NullMarked;
