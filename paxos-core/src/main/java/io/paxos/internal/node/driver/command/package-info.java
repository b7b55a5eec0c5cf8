// SPDX-License-Identifier: Apache-2.0
/**
 * The way of a command into the log. {@code NodeSession} numbers the commands of local callers, and repeats them until
 * they are applied. {@code SubmissionLimiter} bounds those in flight.
 *
 * <p>In: commands of local callers and of remote clients. Out: events for the protocol, and one outcome for each
 * command.
 *
 * <p>What must never happen: a command is reported as refused, although it can still take effect.
 */
@NullMarked
package io.paxos.internal.node.driver.command;

import org.jspecify.annotations.NullMarked;
