// SPDX-License-Identifier: Apache-2.0
/**
 * Commit time: a time of day for each slot, which orders the slots of all groups. Clock readings and the times that
 * other processes have seen come in. The timestamps for a leader's batches go out.
 *
 * <p>An effect must never get a lower time than its cause. A minority with wrong clocks must never move the time far
 * into the future. Only a declared error bound lets a clock decide what a client sees.
 */
@NullMarked
package io.paxos.internal.node.time;

import org.jspecify.annotations.NullMarked;
