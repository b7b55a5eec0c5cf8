// SPDX-License-Identifier: Apache-2.0
/**
 * The simulator behind {@code io.paxos.simulation}. It runs the production layers in virtual time, and replaces only
 * threads, disks, the network and clocks. Start with {@code Simulator}.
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
 * <p>What must never happen: a run depends on a thread, real time, hash order, or randomness other than its seed.
 */
@NullMarked
package io.paxos.internal.simulation;

import org.jspecify.annotations.NullMarked;
