// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.StateMachine;

/**
 * The totals of a node since its start. The commands are those that local callers and remote clients submitted through
 * this node. Reads are not counted.
 *
 * @param uptimeNanos the time since the start, on a monotonic clock
 * @param elections the elections whose winner this node has learned, including the first
 * @param commandsDone commands that took effect
 * @param commandsRefused commands that certainly had no effect
 * @param commandsUnknown commands that ended without a known outcome, for example after a timeout or a disconnect
 * @param commandsWaiting commands that currently wait for their outcome. Unlike the totals, this value can decrease
 * @param proposals {@code Prepare} and {@code Accept} messages, sent or received
 * @param rejections {@code Rejected} messages, sent or received
 * @param commandsApplied calls of {@link StateMachine#apply}, for the commands of all nodes and including replay
 */
public record NodeCounts(
        long uptimeNanos,
        long elections,
        long commandsDone,
        long commandsRefused,
        long commandsUnknown,
        long commandsWaiting,
        long proposals,
        long rejections,
        long commandsApplied) {}
