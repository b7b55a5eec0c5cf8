// SPDX-License-Identifier: Apache-2.0
/**
 * Connects the server to one log: batches of requests, the command {@code ONCE}, the expiry of keys, and the texts of
 * the log's errors. {@code NodeBackend} runs the node of a server without groups.
 */
@NullMarked
package io.paxos.examples.kv.node;

import org.jspecify.annotations.NullMarked;
