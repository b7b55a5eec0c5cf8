// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.model.SnapshotId;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The names of snapshot files. Numbers have 16 lower-case hexadecimal digits, and checksums have 8.
 * <pre>
 * snapshot-SLOT.snap                  complete
 * snapshot-SLOT.snap.new              being written
 * snapshot-SLOT-BYTES-CHECKSUM.part   being received
 * snapshot-SLOT.snap.damaged          failed verification
 * </pre>
 */
final class SnapshotFileNames {

    private static final String PREFIX = "snapshot-";
    private static final String SNAP = ".snap";
    private static final String TEMPORARY_SUFFIX = SNAP + ".new";
    private static final String DAMAGED = SNAP + ".damaged";
    private static final String PART = ".part";
    private static final int LONG_DIGITS = 16;
    private static final int INT_DIGITS = 8;

    private SnapshotFileNames() {}

    static String snap(long slot) {
        return PREFIX + HexFormat.of().toHexDigits(slot) + SNAP;
    }

    static String temporary(long slot) {
        return PREFIX + HexFormat.of().toHexDigits(slot) + TEMPORARY_SUFFIX;
    }

    static String damaged(long slot) {
        return PREFIX + HexFormat.of().toHexDigits(slot) + DAMAGED;
    }

    static String part(SnapshotId id) {
        HexFormat hex = HexFormat.of();
        return PREFIX + hex.toHexDigits(id.slot()) + "-" + hex.toHexDigits(id.bytes()) + "-"
                + hex.toHexDigits(id.checksum()) + PART;
    }

    /** Returns the slot in the name of a complete snapshot, or -1 for any other name. */
    static long slotOf(String name) {
        boolean hasExpectedLength = name.length() == PREFIX.length() + LONG_DIGITS + SNAP.length();
        return hasExpectedLength && name.startsWith(PREFIX) && name.endsWith(SNAP)
                ? number(name, PREFIX.length(), LONG_DIGITS)
                : -1;
    }

    static boolean isTemporary(String name) {
        return name.startsWith(PREFIX) && name.endsWith(TEMPORARY_SUFFIX);
    }

    static boolean isDamaged(String name) {
        return name.startsWith(PREFIX) && name.endsWith(DAMAGED);
    }

    static boolean isPart(String name) {
        return name.startsWith(PREFIX) && name.endsWith(PART);
    }

    /** Returns the id in the name of a partial file, or null for any other name. */
    static @Nullable SnapshotId partOf(String name) {
        int bytesAt = PREFIX.length() + LONG_DIGITS + 1;
        int checksumAt = bytesAt + LONG_DIGITS + 1;
        if (!isPart(name) || name.length() != checksumAt + INT_DIGITS + PART.length()) {
            return null;
        }
        long slot = number(name, PREFIX.length(), LONG_DIGITS);
        long bytes = number(name, bytesAt, LONG_DIGITS);
        long checksum = number(name, checksumAt, INT_DIGITS);
        if (slot < 1 || bytes < SnapshotLayout.FILE_BYTES_MIN || checksum < 0) {
            return null;
        }
        try {
            SnapshotId id = new SnapshotId(slot, bytes, (int) checksum);
            return part(id).equals(name) ? id : null;
        } catch (IllegalArgumentException outOfRange) {
            return null;
        }
    }

    private static long number(String name, int from, int digits) {
        String hex = name.substring(from, from + digits);
        boolean isHex = hex.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));
        return isHex ? Long.parseUnsignedLong(hex, 16) : -1;
    }
}
