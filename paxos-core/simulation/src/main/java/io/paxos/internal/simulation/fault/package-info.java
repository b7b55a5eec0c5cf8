// SPDX-License-Identifier: Apache-2.0
/**
 * The faults of one log: crashes, partitions, damaged disks, membership changes and restores. {@code FaultDraws} picks
 * the classes of a run, and {@code FaultInjector} starts and ends them.
 *
 * <p>What must never happen: survivable faults destroy more than the cluster can lose. {@code LossBudget} prevents
 * that.
 */
@NullMarked
package io.paxos.internal.simulation.fault;

import org.jspecify.annotations.NullMarked;
