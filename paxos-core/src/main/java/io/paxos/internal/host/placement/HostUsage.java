// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sizes of a host's replicas, and its limits. The placement stores it as the text of a reserved service, so hosts
 * that do not know it still apply it. The text has space only for the largest groups.
 *
 * @param stateBytesMax the limit for the states of all replicas on the host
 * @param diskFreeBytes the free space of the host's volume
 * @param largest the state sizes of the largest groups, in bytes
 * @param otherBytes the mean state size of the other groups
 */
public record HostUsage(long stateBytesMax, long diskFreeBytes, SortedMap<Integer, Long> largest, long otherBytes) {
    /** The name of the reserved service. */
    public static final String SERVICE = "paxos.usage";

    /** Upper bound of each number, which also means no limit. Sums over all groups cannot overflow. */
    public static final long BYTES_MAX = 100_000_000_000_000L;

    /** The usage of a host that has reported none. */
    public static final HostUsage UNKNOWN = new HostUsage(BYTES_MAX, BYTES_MAX, new TreeMap<>(), 0);

    /** The length of the first three numbers, with their commas and a sign. */
    private static final int HEAD_LENGTH_MAX = 3 * 16;

    public HostUsage {
        stateBytesMax = bounded(stateBytesMax);
        diskFreeBytes = bounded(diskFreeBytes);
        otherBytes = bounded(otherBytes);
        SortedMap<Integer, Long> copy = new TreeMap<>(largest);
        copy.replaceAll((group, bytes) -> bounded(bytes));
        largest = Collections.unmodifiableSortedMap(copy);
    }

    private static long bounded(long bytes) {
        return Math.max(0, Math.min(BYTES_MAX, bytes));
    }

    /** Summarizes the state sizes of all groups of a host. */
    public static HostUsage of(long stateBytesMax, long diskFreeBytes, SortedMap<Integer, Long> sizes) {
        SortedMap<Integer, Long> largest = new TreeMap<>();
        int length = HEAD_LENGTH_MAX;
        long otherSum = 0;
        for (Map.Entry<Integer, Long> size : sizes.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .toList()) {
            long bytes = bounded(size.getValue());
            length += textOf(size.getKey(), bytes).length();
            if (length <= PlannedHost.ADDRESS_LENGTH_MAX) {
                largest.put(size.getKey(), bytes);
            } else {
                otherSum += bytes;
            }
        }
        int others = sizes.size() - largest.size();
        return new HostUsage(stateBytesMax, diskFreeBytes, largest, others == 0 ? 0 : otherSum / others);
    }

    /** Returns the usage in the text, or {@link #UNKNOWN} if the text is null or malformed. */
    public static HostUsage parse(@Nullable String text) {
        String[] fields = text == null ? new String[0] : text.split(",", -1);
        if (fields.length < 3) {
            return UNKNOWN;
        }
        try {
            SortedMap<Integer, Long> largest = new TreeMap<>();
            for (int i = 3; i < fields.length; i++) {
                int equals = fields[i].indexOf('=');
                largest.put(
                        Integer.parseInt(fields[i].substring(0, Math.max(0, equals))),
                        Long.parseLong(fields[i].substring(equals + 1)));
            }
            return new HostUsage(
                    Long.parseLong(fields[0]), Long.parseLong(fields[1]), largest, Long.parseLong(fields[2]));
        } catch (NumberFormatException malformed) {
            return UNKNOWN;
        }
    }

    /** Returns the text for the placement. */
    public String toText() {
        StringBuilder text = new StringBuilder(stateBytesMax + "," + diskFreeBytes + "," + otherBytes);
        largest.forEach((group, bytes) -> text.append(textOf(group, bytes)));
        return text.toString();
    }

    private static String textOf(int group, long bytes) {
        return "," + group + "=" + bytes;
    }

    /** Returns the state size of one of the host's groups, which may be an estimate. */
    public long bytesOf(int group) {
        return largest.getOrDefault(group, otherBytes);
    }
}
