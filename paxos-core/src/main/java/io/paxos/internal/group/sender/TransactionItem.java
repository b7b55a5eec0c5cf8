// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.sender;

/**
 * One command of a transaction.
 *
 * @param group the group that the caller has named, or 0 if the hash slot selects it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record TransactionItem(int group, int hashSlot, byte[] command) {}
