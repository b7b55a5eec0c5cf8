// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.Slots;
import io.paxos.internal.model.SnapshotId;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final String LONG = "([0-9a-f]{16})";
    private static final Pattern COMPLETE = Pattern.compile(PREFIX + LONG + Pattern.quote(COMPLETE_SUFFIX));
    private static final Pattern PART =
            Pattern.compile(PREFIX + LONG + "-" + LONG + "-([0-9a-f]{8})" + Pattern.quote(PART_SUFFIX));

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
        Matcher match = COMPLETE.matcher(name);
        return match.matches() ? HexFormat.fromHexDigitsToLong(match.group(1)) : -1;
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
        Matcher match = PART.matcher(name);
        if (!match.matches()) {
            return null;
        }
        long slot = HexFormat.fromHexDigitsToLong(match.group(1));
        long bytes = HexFormat.fromHexDigitsToLong(match.group(2));
        boolean isInRange = slot >= 1 && slot <= Slots.MAX && bytes >= SnapshotLayout.FILE_BYTES_MIN;
        return isInRange ? new SnapshotId(slot, bytes, HexFormat.fromHexDigits(match.group(3))) : null;
    }
}
