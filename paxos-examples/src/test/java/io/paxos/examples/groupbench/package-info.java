// SPDX-License-Identifier: Apache-2.0
/**
 * Measures busy and idle groups on three servers. {@link io.paxos.examples.groupbench.GroupComparison} starts it.
 *
 * <p>The adapter for SOFAJRaft is in {@code src/jraft/java}, and has its own class path. So only the classes named
 * {@code Paxos*} may use this library.
 */
package io.paxos.examples.groupbench;
