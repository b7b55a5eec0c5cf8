// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import org.jspecify.annotations.Nullable;

/**
 * The newest write of a key that this node has put into a batch.
 *
 * @param value null for a deletion
 * @param index the place of its update in the batch
 */
@SuppressWarnings("ArrayRecordComponent") // Writes are not compared.
record PendingWrite(byte @Nullable [] value, PendingBatch batch, int index) {}
