// SPDX-License-Identifier: Apache-2.0
/**
 * Proves the model {@code src/test/resources/proof/protocol.model}, and checks real replicas against it.
 *
 * <pre>
 *   Specification ──▶ SolverQuery ──▶ Z3                      ProofTest
 *         └─────────▶ FiniteState ◀── Conformance ◀────────── FollowsModel (simulator), Explorer
 * </pre>
 *
 * <p>{@code -Pthorough} checks the seeds of {@code SimulationTest} and {@code CommitTimeSimulationTest} against the
 * model. {@code -Dsimulation.model=true} does that in any profile, and in {@code SimulationSpeed} and {@code
 * SimulationReplay}. {@code FaultScenesTest} always does it. {@code PlantedBugsInModelTest} reports which planted bugs
 * the model finds.
 */
package io.paxos.simulation.proof;
