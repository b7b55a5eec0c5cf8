// SPDX-License-Identifier: Apache-2.0
/**
 * One simulated node. {@code SimulatedProcess} runs the production {@code NodeCore} and its workers in virtual time.
 * {@code LogRun} takes a cluster of such nodes through the phases of a run.
 */
@NullMarked
package io.paxos.internal.simulation.node;

import org.jspecify.annotations.NullMarked;
