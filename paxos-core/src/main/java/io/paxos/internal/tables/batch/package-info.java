// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the updates of one node before the log, and turns them into batches. Calls, captures and outcomes come in.
 * Commands and the ends of calls go out. This package is pure, so the simulator runs it.
 *
 * <p>A function must never run again while one of its attempts can still commit. A caller must never see the result or
 * the exception of an attempt that the log has not confirmed.
 */
@NullMarked
package io.paxos.internal.tables.batch;

import org.jspecify.annotations.NullMarked;
