// SPDX-License-Identifier: Apache-2.0
/**
 * Implements {@code PaxosNode}. {@code NodeStarter} opens the directory and assembles the node, and {@code RunningNode}
 * holds its parts. {@code LocalNode} is the handle that users get. The adapters present the application's state machine
 * and listener to the node.
 *
 * <p>In: calls from any thread. Out: requests to the node's runtime, futures, the status, and reasons for the health.
 *
 * <p>What must never happen: the node keeps an array that the caller can still change.
 */
@NullMarked
package io.paxos.internal.facade.node;

import org.jspecify.annotations.NullMarked;
