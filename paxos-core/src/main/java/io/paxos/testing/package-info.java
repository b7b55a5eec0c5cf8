// SPDX-License-Identifier: Apache-2.0
/**
 * Real nodes in one JVM, for the tests of applications. See {@link io.paxos.testing.TestCluster}. The package needs no
 * test framework, and opens no port. For deterministic runs with many faults, use
 * {@link io.paxos.simulation.StateMachineCheck}.
 */
@NullMarked
package io.paxos.testing;

import org.jspecify.annotations.NullMarked;
