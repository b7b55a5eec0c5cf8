// SPDX-License-Identifier: Apache-2.0
/**
 * Times each interface that users call, next to its floor. {@link io.paxos.examples.interfaces.InterfacesBenchmark}
 * starts it.
 *
 * <p>A <em>floor</em> is the raw path, plus the work that the interface cannot avoid. That work runs without the
 * library's help: with plain Jackson, JDBC or RocksDB.
 */
@NullMarked
package io.paxos.examples.interfaces;

import org.jspecify.annotations.NullMarked;
