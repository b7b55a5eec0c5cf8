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
    private static final String COMPLETE_SUFFIX = ".snap";
    private static final String TEMPORARY_SUFFIX = COMPLETE_SUFFIX + ".new";
    private static final String DAMAGED_SUFFIX = COMPLETE_SUFFIX + ".damaged";
    private static final String PART_SUFFIX = ".part";
    private static final int LONG_DIGITS = 16;
    private static final int INT_DIGITS = 8;

    private SnapshotFileNames() {}

    static String complete(long slot) {
        return PREFIX + HexFormat.of().toHexDigits(slot) + COMPLETE_SUFFIX;
    }

    static String temporary(long slot) {
        return PREFIX + HexFormat.of().toHexDigits(slot) + TEMPORARY_SUFFIX;
    }

    static String damaged(long slot) {
        return PREFIX + HexFormat.of().toHexDigits(slot) + DAMAGED_SUFFIX;
    }

    static String part(SnapshotId id) {
        HexFormat hex = HexFormat.of();
        return PREFIX + hex.toHexDigits(id.slot()) + "-" + hex.toHexDigits(id.bytes()) + "-"
                + hex.toHexDigits(id.checksum()) + PART_SUFFIX;
    }

    /** Returns the slot in the name of a complete snapshot, or -1 for any other name. */
    static long slotOf(String name) {
        boolean hasExpectedLength = name.length() == PREFIX.length() + LONG_DIGITS + COMPLETE_SUFFIX.length();
        return hasExpectedLength && name.startsWith(PREFIX) && name.endsWith(COMPLETE_SUFFIX)
                ? parseHex(name, PREFIX.length(), LONG_DIGITS)
                : -1;
    }

    static boolean isTemporary(String name) {
        return name.startsWith(PREFIX) && name.endsWith(TEMPORARY_SUFFIX);
    }

    static boolean isDamaged(String name) {
        return name.startsWith(PREFIX) && name.endsWith(DAMAGED_SUFFIX);
    }

    static boolean isPart(String name) {
        return name.startsWith(PREFIX) && name.endsWith(PART_SUFFIX);
    }

    /** Returns the id in the name of a partial file, or null for any other name. */
    static @Nullable SnapshotId idOfPart(String name) {
        int bytesAt = PREFIX.length() + LONG_DIGITS + 1;
        int checksumAt = bytesAt + LONG_DIGITS + 1;
        if (!isPart(name) || name.length() != checksumAt + INT_DIGITS + PART_SUFFIX.length()) {
            return null;
        }
        long slot = parseHex(name, PREFIX.length(), LONG_DIGITS);
        long bytes = parseHex(name, bytesAt, LONG_DIGITS);
        long checksum = parseHex(name, checksumAt, INT_DIGITS);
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

    private static long parseHex(String name, int from, int digits) {
        String hex = name.substring(from, from + digits);
        boolean isHex = hex.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));
        return isHex ? Long.parseUnsignedLong(hex, 16) : -1;
    }
}
