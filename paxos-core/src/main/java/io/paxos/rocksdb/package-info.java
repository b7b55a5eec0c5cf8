// SPDX-License-Identifier: Apache-2.0
/**
 * A state machine on RocksDB. The application supplies {@code org.rocksdb:rocksdbjni}. No other package may use this
 * one, because the library must run without RocksDB. See {@code docs/one-log/state-on-disk.md}.
 */
@NullMarked
package io.paxos.rocksdb;

import org.jspecify.annotations.NullMarked;
