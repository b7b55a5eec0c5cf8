// SPDX-License-Identifier: Apache-2.0
/**
 * The client side of a session. {@code PaxosClient} runs this code over TCP, and the simulator runs it under faults.
 *
 * <p>In: commands of the application, messages of a node, and the time. Out: numbered commands for the node, and one
 * {@link io.paxos.internal.node.client.CommandOutcome} for each command. Start at
 * {@link io.paxos.internal.node.client.ClientSession}. The package uses no thread, socket or clock, and is not part of
 * the API.
 *
 * <p>What must never happen:
 *
 * <ul>
 *   <li>A command takes effect twice, or before a command that was submitted earlier.
 *   <li>A command is reported as refused, although it can still take effect.
 *   <li>A caller receives the result of another command.
 * </ul>
 */
@NullMarked
package io.paxos.internal.node.client;

import org.jspecify.annotations.NullMarked;
