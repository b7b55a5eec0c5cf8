// SPDX-License-Identifier: Apache-2.0
/**
 * The server with groups, as a Redis Cluster: the owner of each hash slot, redirections, and commands across slots.
 * {@code HostBackend} runs the host.
 *
 * <p>What must never happen: a request overtakes an earlier one of its connection.
 */
@NullMarked
package io.paxos.examples.kv.cluster;

import org.jspecify.annotations.NullMarked;
