// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One simulated file, with its contents in the page cache ({@code bytes}) and on the disk ({@code forced}). The two
 * differ between {@code dirtyFrom} and {@code dirtyTo}, the range that awaits a force (fsync). After a failed force,
 * they can also differ outside that range.
 */
final class SimulatedFile {

    private static final int SECTOR_BYTES = SimulatedDisk.SECTOR_BYTES;

    /**
     * How far before {@code dirtyFrom} a journal record can start. The first bytes of a record may happen to equal the
     * bytes that they overwrite, and {@link #write} does not mark such bytes as dirty.
     */
    private static final int UNCHANGED_PREFIX_BYTES_MAX = 16;

    private byte[] bytes;
    private int length;
    private byte[] forced;
    private int forcedLength;
    private int dirtyFrom = Integer.MAX_VALUE;
    private int dirtyTo;
    private int lastForcedFrom;
    private boolean forceHasFailed;

    /** The previous durable contents of each sector; null unless they are kept. */
    private byte @Nullable [] olderSectors;

    /** Creates a file whose contents are durable. */
    SimulatedFile(byte[] content) {
        this.bytes = content;
        this.length = content.length;
        this.forced = content.clone();
        this.forcedLength = length;
    }

    int length() {
        return length;
    }

    byte[] content() {
        return Arrays.copyOf(bytes, length);
    }

    /** Returns how many leading bytes were already durable before the last force. Assumes sequential writes. */
    int provenBytes() {
        return Math.min(lastForcedFrom, length);
    }

    int write(ByteBuffer source, int position) {
        int count = source.remaining();
        int end = position + count;
        bytes = withCapacity(bytes, end);
        int changedFrom = position + unchangedPrefixBytes(source, position, count);
        source.get(bytes, position, count);
        length = Math.max(length, end);
        if (changedFrom < end) {
            dirtyFrom = Math.min(dirtyFrom, changedFrom);
            dirtyTo = Math.max(dirtyTo, end);
        }
        return count;
    }

    /** Returns the number of leading bytes that a write leaves unchanged. */
    private int unchangedPrefixBytes(ByteBuffer source, int position, int count) {
        int comparableBytes = forceHasFailed ? 0 : Math.max(0, Math.min(count, length - position));
        int firstMismatch = source.slice(source.position(), comparableBytes)
                .mismatch(ByteBuffer.wrap(bytes, position, comparableBytes));
        return firstMismatch < 0 ? comparableBytes : firstMismatch;
    }

    private static byte[] withCapacity(byte[] array, int capacityMin) {
        return capacityMin <= array.length ? array : Arrays.copyOf(array, Math.max(capacityMin, 2 * array.length));
    }

    int read(ByteBuffer target, long position) {
        if (position >= length) {
            return -1;
        }
        int count = (int) Math.min(target.remaining(), length - position);
        target.put(bytes, (int) position, count);
        return count;
    }

    void force() {
        if (dirtyFrom < dirtyTo) {
            forced = withCapacity(forced, dirtyTo);
            savePreviousSectors();
            System.arraycopy(bytes, dirtyFrom, forced, dirtyFrom, dirtyTo - dirtyFrom);
            lastForcedFrom = Math.max(0, dirtyFrom - UNCHANGED_PREFIX_BYTES_MAX);
        }
        forcedLength = Math.max(forcedLength, length);
        markClean();
    }

    private void markClean() {
        dirtyFrom = Integer.MAX_VALUE;
        dirtyTo = 0;
    }

    /** Makes a random subset of the dirty sectors durable, and marks all as clean. */
    void failForce(SplittableRandom random) {
        persistRandomSectors(random);
        forceHasFailed = true;
        markClean();
    }

    private void persistRandomSectors(SplittableRandom random) {
        if (dirtyFrom >= dirtyTo) {
            return;
        }
        forced = withCapacity(forced, length);
        // Vary the probability, so that some writes lose almost all of their sectors and others only one.
        int survivalEighths = random.nextInt(9);
        for (int from = dirtyFrom / SECTOR_BYTES * SECTOR_BYTES; from < dirtyTo; from += SECTOR_BYTES) {
            if (random.nextInt(8) < survivalEighths) {
                int to = Math.min(length, from + SECTOR_BYTES);
                System.arraycopy(bytes, from, forced, from, to - from);
                forcedLength = Math.max(forcedLength, to);
            }
        }
    }

    void losePower(SplittableRandom random) {
        if (dirtyFrom < dirtyTo || forceHasFailed) {
            persistRandomSectors(random);
            bytes = Arrays.copyOf(forced, Math.max(forced.length, forcedLength));
            length = forcedLength;
            forceHasFailed = false;
            markClean();
        }
    }

    void keepOlderSectors() {
        olderSectors = new byte[0];
    }

    private void savePreviousSectors() {
        byte[] previous = olderSectors;
        if (previous != null) {
            int from = dirtyFrom / SECTOR_BYTES * SECTOR_BYTES;
            previous = withCapacity(previous, dirtyTo);
            System.arraycopy(forced, from, previous, from, dirtyTo - from);
            olderSectors = previous;
        }
    }

    /** Replaces a sector with zeros or its previous contents. Returns false if that changes nothing. */
    boolean loseSector(int sector, boolean toOlder) {
        int from = sector * SECTOR_BYTES;
        byte[] replacement = new byte[SECTOR_BYTES];
        byte[] previous = olderSectors;
        if (toOlder && previous != null) {
            replacement = Arrays.copyOfRange(withCapacity(previous, from + SECTOR_BYTES), from, from + SECTOR_BYTES);
        }
        if (Arrays.equals(replacement, 0, SECTOR_BYTES, bytes, from, from + SECTOR_BYTES)) {
            return false;
        }
        forced = withCapacity(forced, length);
        System.arraycopy(replacement, 0, bytes, from, SECTOR_BYTES);
        System.arraycopy(replacement, 0, forced, from, SECTOR_BYTES);
        return true;
    }

    /** Truncates both the cached and the durable contents. */
    void truncate(int newLength) {
        length = newLength;
        forcedLength = Math.min(forcedLength, newLength);
        Arrays.fill(bytes, newLength, bytes.length, (byte) 0);
        Arrays.fill(forced, Math.min(newLength, forced.length), forced.length, (byte) 0);
        dirtyTo = Math.min(dirtyTo, newLength);
    }

    /** Flips a bit in both the cached and the durable contents. */
    void flip(long bit) {
        int at = (int) (bit / 8);
        bytes[at] ^= (byte) (1 << bit % 8);
        forced = withCapacity(forced, length);
        forced[at] = bytes[at];
    }

    long checksum() {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return crc.getValue() << 32 | length;
    }
}
