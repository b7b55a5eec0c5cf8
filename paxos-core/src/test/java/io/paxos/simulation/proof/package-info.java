// SPDX-License-Identifier: Apache-2.0
/**
 * Proves the model {@code src/test/resources/proof/protocol.model}, and checks real replicas against it.
 *
 * <pre>
 *   Specification ──▶ SolverQuery ──▶ Z3                      ProofTest
 *         └─────────▶ FiniteState ◀── Conformance ◀────────── FollowsModel (simulator), Explorer
 * </pre>
 *
 * <p>{@code SimulationSpeed} checks its seeds with {@code -Dsimulation.model=true}. {@code PlantedBugsInModelTest}
 * reports which planted bugs the model finds.
 */
package io.paxos.simulation.proof;
