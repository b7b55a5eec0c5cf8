// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.model.SnapshotId;
import io.paxos.model.NodeId;

/**
 * The snapshot status, for monitoring.
 *
 * @param slot the slot of this member's newest snapshot, or 0
 * @param bytes the size of that snapshot
 * @param taking whether a snapshot is being taken
 * @param fetching the snapshot being fetched, or {@link SnapshotId#NONE}
 * @param from the source of the fetch, or {@link NodeId#NONE}
 * @param fetchedBytes the fetched bytes that are stored
 * @param fetchedBytesPerSecond the average rate since the fetch began
 * @param bufferedBytes the fetched bytes that are not yet stored
 * @param flushedSlot the slot up to which the store is known to be durable; 0 if the state is in memory
 * @param laterBytes the applied bytes since the last snapshot or flush began
 */
public record SnapshotStatus(
        long slot,
        long bytes,
        boolean taking,
        SnapshotId fetching,
        NodeId from,
        long fetchedBytes,
        long fetchedBytesPerSecond,
        long bufferedBytes,
        long flushedSlot,
        long laterBytes) {}
