// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.model.NodeId;

/**
 * The progress of a snapshot that a node fetches, because the other members have trimmed the log that it needs.
 *
 * @param from the sending member
 * @param slot the last slot that the snapshot covers
 * @param bytes the size of the snapshot
 * @param storedBytes the number of bytes that this node has stored
 * @param bytesPerSecond the average rate since the transfer began or resumed
 */
public record SnapshotProgress(NodeId from, long slot, long bytes, long storedBytes, long bytesPerSecond) {

    /** Returns whether all bytes have arrived, so that the node now verifies the snapshot and restores from it. */
    public boolean isInstalling() {
        return storedBytes == bytes;
    }
}
