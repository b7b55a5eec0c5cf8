// SPDX-License-Identifier: Apache-2.0
/**
 * Reads of the state and of the log. {@code ReadScheduler} holds each query until it may run. {@code LogReads} answers
 * the readers of the log, and {@code RetainedLog} decides how much log they can rely on.
 *
 * <p>In: queries, reads of the log, holds and read points. Out: tasks for the applying thread, and pages.
 *
 * <p>What must never happen: a query runs before its read point is applied, or held log is trimmed within the bound.
 */
@NullMarked
package io.paxos.internal.node.driver.read;

import org.jspecify.annotations.NullMarked;
