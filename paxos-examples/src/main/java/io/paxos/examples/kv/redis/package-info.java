// SPDX-License-Identifier: Apache-2.0
/**
 * Serves Redis clients. {@code KvConnection} keeps the order of one client's requests, and {@code CommandTable}
 * translates each request into an {@code Action}. A {@code KvLog} takes the action to the replicated log.
 *
 * <p>What must never happen: replies leave out of order, or an event loop blocks.
 */
@NullMarked
package io.paxos.examples.kv.redis;

import org.jspecify.annotations.NullMarked;
