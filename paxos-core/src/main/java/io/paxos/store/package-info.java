// SPDX-License-Identifier: Apache-2.0
/** The parts that the state machines on SQLite and on RocksDB share. They use neither of these. */
@NullMarked
package io.paxos.store;

import org.jspecify.annotations.NullMarked;
