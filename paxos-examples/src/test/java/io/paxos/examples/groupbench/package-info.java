// SPDX-License-Identifier: Apache-2.0
/**
 * Measures one log or many groups on three servers. {@link io.paxos.examples.groupbench.GroupComparison} starts it.
 *
 * <p>The adapters for SOFAJRaft and jgroups-raft are in {@code src/jraft} and {@code src/jgroups}, and have their own
 * class paths. So only the classes named {@code Paxos*} may use this library.
 */
package io.paxos.examples.groupbench;
