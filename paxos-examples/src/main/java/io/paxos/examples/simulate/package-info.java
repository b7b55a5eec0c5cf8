// SPDX-License-Identifier: Apache-2.0
/**
 * The command line of the simulator: {@code java -jar paxos-kv.jar simulate}.
 * <pre>
 *   SimulateCommand ──▶ RunOptions (flags ⇄ SimulationOptions) ──▶ OneSeed: one run, its figures, its report
 *                                                            └──▶ ManySeeds: until the first failure, which is reduced
 * </pre>
 *
 * <p>Every failure must come with a command that replays exactly that run.
 */
@NullMarked
package io.paxos.examples.simulate;

import org.jspecify.annotations.NullMarked;
