// SPDX-License-Identifier: Apache-2.0
/** The parts that the library's ready-made state machines share. They use neither SQLite nor RocksDB. */
@NullMarked
package io.paxos.internal.store;

import org.jspecify.annotations.NullMarked;
