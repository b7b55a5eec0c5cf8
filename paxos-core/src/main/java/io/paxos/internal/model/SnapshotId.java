// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import java.util.HexFormat;

/**
 * Identifies the exact bytes of a snapshot. Each member writes its own snapshots, so two snapshots of one slot may
 * differ. A transfer can resume from another member only if the ids are equal.
 *
 * @param slot the last slot that the snapshot includes
 * @param bytes the snapshot's length
 * @param checksum the snapshot's CRC32C
 */
public record SnapshotId(long slot, long bytes, int checksum) {

    /** No snapshot. In a request, it selects the newest one. */
    public static final SnapshotId NONE = new SnapshotId(0, 0, 0);

    public SnapshotId {
        Slots.requirePrefix(slot);
        if (bytes < 0 || (slot == 0) != (bytes == 0) || (slot == 0 && checksum != 0)) {
            throw new IllegalArgumentException("snapshot of slot " + slot + ": " + bytes + " bytes, checksum "
                    + HexFormat.of().toHexDigits(checksum) + ": slot and bytes are at least 1, or all are 0");
        }
    }

    public boolean isNone() {
        return slot == 0;
    }

    @Override
    public String toString() {
        return isNone() ? "none" : slot + "/" + bytes + "B#" + HexFormat.of().toHexDigits(checksum);
    }
}
