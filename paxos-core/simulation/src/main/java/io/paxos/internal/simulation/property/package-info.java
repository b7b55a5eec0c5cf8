// SPDX-License-Identifier: Apache-2.0
/**
 * The invariants of simulated runs, one per class. A property receives trace events and reports violations.
 * <pre>
 *   TraceEvent ──▶ Judges ──▶ the properties that watch its kind ──▶ Violation, which ends the run
 * </pre>
 *
 * <p>A property must never rely on a node's own conclusions. Each one needs a test in which it fails.
 */
@NullMarked
package io.paxos.internal.simulation.property;

import org.jspecify.annotations.NullMarked;
