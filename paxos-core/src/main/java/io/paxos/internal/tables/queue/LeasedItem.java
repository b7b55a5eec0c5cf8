// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

/** An item with its lease, which may be free. */
public record LeasedItem(StoredItem item, ItemLease lease) {}
