// SPDX-License-Identifier: Apache-2.0
/**
 * The environment of a run: virtual time, clocks, disks and the network. {@code RunConfig} draws the settings from the
 * seed, and {@code SimulatedCluster} holds the nodes of one log.
 */
@NullMarked
package io.paxos.internal.simulation.world;

import org.jspecify.annotations.NullMarked;
