// SPDX-License-Identifier: Apache-2.0
/**
 * Collects the failures that a node or host survives, for its health and its metrics.
 *
 * <p>In: failures, successes, and the start and end of calls that may hang. Out: sentences for the operator.
 *
 * <p>What must never happen: a lasting failure is only logged. {@code HealthCoverageTest} lists the exceptions.
 */
@NullMarked
package io.paxos.internal.base.health;

import org.jspecify.annotations.NullMarked;
