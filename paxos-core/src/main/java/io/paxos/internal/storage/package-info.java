// SPDX-License-Identifier: Apache-2.0
/**
 * The files and the lock of a node's directory. The journal and the snapshots reach the disk only through
 * {@link io.paxos.internal.storage.Storage}, so that the simulator can replace it.
 *
 * <p>In: file names and bytes. Out: bytes, and failures that distinguish a temporary shortage from a broken disk.
 *
 * <p>What must never happen here: returning from a force before the data is durable; interpreting the content of a
 * segment or snapshot.
 */
@NullMarked
package io.paxos.internal.storage;

import org.jspecify.annotations.NullMarked;
