// SPDX-License-Identifier: Apache-2.0
/**
 * Renders a simulated run as one HTML file.
 *
 * <p>{@link io.paxos.internal.simulation.report.Recording} collects the events and figures of a run.
 * {@link io.paxos.internal.simulation.report.RunReport} turns them into charts and a space-time diagram.
 *
 * <p>One seed must always give the same page. The page must never use the network, contain unescaped text from a run,
 * or omit events without a notice.
 */
@NullMarked
package io.paxos.internal.simulation.report;

import org.jspecify.annotations.NullMarked;
