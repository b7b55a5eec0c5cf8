// SPDX-License-Identifier: Apache-2.0
/**
 * Simulated hosts, with their operators, faults and checks. {@code SimulatedHostProcess} runs the production
 * {@code HostCore} in virtual time. {@code HostRun} takes a cluster of such hosts through the phases of a run.
 */
@NullMarked
package io.paxos.internal.simulation.host;

import org.jspecify.annotations.NullMarked;
