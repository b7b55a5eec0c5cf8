// SPDX-License-Identifier: Apache-2.0
/**
 * Real nodes in one JVM, for the tests of applications. {@link io.paxos.testing.TestCluster} runs one log, and
 * {@link io.paxos.testing.TestHostCluster} runs hosts with many groups. The package needs no test framework, and opens
 * no port. For deterministic runs with many faults, use {@code StateMachineCheck} of {@code paxos-simulation}.
 */
@NullMarked
package io.paxos.testing;

import org.jspecify.annotations.NullMarked;
