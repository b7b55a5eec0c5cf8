// SPDX-License-Identifier: Apache-2.0
/**
 * Rows, transactions and copies in RocksDB, for {@code RocksStateMachine} and the key-value server. Each of them
 * defines its own rows. No other package may use {@code org.rocksdb}.
 */
@NullMarked
package io.paxos.internal.store.rocksdb;

import org.jspecify.annotations.NullMarked;
