// SPDX-License-Identifier: Apache-2.0
/**
 * The simulator behind {@code io.paxos.simulation}. It runs the production layers in virtual time, and replaces only
 * threads, disks, the network and clocks. Start with {@code node.LogRun} or {@code host.HostRun}.
 *
 * <p>What must never happen: a run depends on a thread, real time, hash order, or randomness other than its seed.
 */
@NullMarked
package io.paxos.internal.simulation;

import org.jspecify.annotations.NullMarked;
