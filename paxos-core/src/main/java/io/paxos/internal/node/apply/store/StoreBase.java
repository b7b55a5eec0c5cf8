// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

/**
 * The tables of a node at one slot, from which a start continues.
 *
 * @param agreedTimeMillis the cluster's clock at that slot
 * @param tables the encoded session table and member table, as in a snapshot; empty for slot 0
 * @param batchAfter the number of the result batch that holds the next slot, or will hold it
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record StoreBase(long slot, long agreedTimeMillis, byte[] tables, long batchAfter) {}
