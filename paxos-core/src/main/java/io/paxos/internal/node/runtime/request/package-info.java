// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the callers that wait for a node: commands, reads, changes, transfers and remote sessions.
 *
 * <p>In: requests from any thread, and their outcomes. Out: completed futures, on the application's executor.
 *
 * <p>What must never happen: a future is never completed, or a callback runs on a thread of the protocol.
 */
@NullMarked
package io.paxos.internal.node.runtime.request;

import org.jspecify.annotations.NullMarked;
