// SPDX-License-Identifier: Apache-2.0
/**
 * Runs clusters in virtual time. A seed and a workload go in, and a verdict with a trace comes out. The production
 * driver, protocol and journal run on a simulated network, disks and clocks.
 * <pre>
 *   seed ──▶ configuration and faults: partitions, crashes, pauses, disk errors
 *                         │
 *   clients ──▶ node ── process ──▶ Driver ──▶ Replica
 *      │          │       ├──▶ SegmentedJournal ──▶ simulated disk
 *      │          │       └──▶ the application's state machine
 *      │          └── simulated network ──▶ other nodes
 *      ▼
 *   History ──▶ LinearizabilityChecker          events ──▶ Trace, QuorumObserver, each Property
 * </pre>
 *
 * <p>Start with {@link io.paxos.simulation.StateMachineCheck} or {@link io.paxos.simulation.Simulation}. A simulated
 * run must never depend on threads, a wall clock, hash order, or randomness other than the seed.
 */
@NullMarked
package io.paxos.simulation;

import org.jspecify.annotations.NullMarked;
