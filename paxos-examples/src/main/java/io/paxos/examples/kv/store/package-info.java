// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state of the key-value server. {@code KvStore} executes each command on a {@code Keyspace}, which is
 * on the heap or in RocksDB.
 *
 * <p>What must never happen: a client's input makes the state machine throw, or a result depends on the node.
 */
@NullMarked
package io.paxos.examples.kv.store;

import org.jspecify.annotations.NullMarked;
