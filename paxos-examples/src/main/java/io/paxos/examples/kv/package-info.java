// SPDX-License-Identifier: Apache-2.0
/**
 * A replicated key-value server that speaks a subset of the Redis protocol, and its command line.
 * <pre>
 *   client ─▶ RespDecoder ─▶ KvConnection: CommandTable ─▶ MultiBlock ─▶ RequestLanes
 *                                 ▲                                           │
 *                                 │ reply                                     ▼
 *   Keyspace ◀─ KvStore ◀─ KvStateMachine ◀─ PaxosNode ◀─ (OnceSessions) ◀─ NodeLog
 * </pre>
 *
 * <p>The keyspace is on the heap, or in RocksDB with {@code --store disk}. Both execute the same command code.
 *
 * <p>Writes go through the log. Reads do not, and are linearizable on every node unless the client sent
 * {@code READONLY}.
 *
 * <p>These things must never happen:
 * <ul>
 *   <li>Replies leave out of order.
 *   <li>A read misses an earlier write of its connection, or sees a later one.
 *   <li>A command of an aborted transaction takes effect.
 *   <li>The state depends on the clock or the settings of the node that applies a command.
 *   <li>A client's input makes the state machine throw.
 * </ul>
 */
@NullMarked
package io.paxos.examples.kv;

import org.jspecify.annotations.NullMarked;
