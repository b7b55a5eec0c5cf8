// SPDX-License-Identifier: Apache-2.0
/**
 * The API for applications. Build a {@link io.paxos.PaxosNode} around a {@link io.paxos.StateMachine} and submit
 * commands to any node. Every node applies each command once, in the same order.
 *
 * <h2>How a command travels, in seven steps</h2>
 *
 * <ol>
 *   <li><b>Submit.</b> {@link io.paxos.PaxosNode#submit} copies and validates the command on the caller's thread. It
 *       queues the command and returns a future.
 *   <li><b>Forward.</b> The node gives the command the next sequence number of its session and sends it to the leader.
 *       If no result arrives, it sends the same number again.
 *   <li><b>Propose.</b> The leader collects waiting commands into a batch and adds the agreed time. It proposes the
 *       batch for the next slot of the log.
 *   <li><b>Vote.</b> Each voter writes the proposal to its journal and forces it to disk. Only then does it reply.
 *   <li><b>Choose.</b> When a quorum has voted, the slot is chosen and can never change. The leader notifies the other
 *       members.
 *   <li><b>Apply.</b> Every node applies chosen slots in order. The session table skips duplicates, and
 *       {@link io.paxos.StateMachine#apply} receives each new command.
 *   <li><b>Complete.</b> The node that received the command takes the result from its own state machine. It completes
 *       the future on the {@link io.paxos.NodeBuilder#completionExecutor}.
 * </ol>
 *
 * <p>The implementation lies in {@code io.paxos.internal}. Its layer {@code protocol} makes the decisions of steps 3
 * to 5. The layer {@code node} orders their writes and messages, and provides the threads.
 *
 * <p>In: commands and reads, from any thread. Out: entries in log order, completed futures, and events for a listener.
 *
 * <p>What must never happen: a result for a command that can still be lost, or a refusal of a command that may take
 * effect.
 */
@NullMarked
package io.paxos;

import org.jspecify.annotations.NullMarked;
