// SPDX-License-Identifier: Apache-2.0
/**
 * The remote client, behind {@code PaxosClient}. {@code ClientLoop} owns the connections, and a {@code LogClient} runs
 * the session, reads, watches and reader of one log.
 *
 * <p>In: calls from any thread, and frames of nodes. Out: frames, and completed futures.
 *
 * <p>What must never happen: a future is never completed, or a command that can still take effect is reported as
 * refused.
 */
@NullMarked
package io.paxos.transport.netty.internal.client;

import org.jspecify.annotations.NullMarked;
