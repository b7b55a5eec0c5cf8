// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Gives extracted backups a fixed age. A restore counts that age, so their keys would otherwise expire as the archives
 * grow older. It changes only the date and the checksums that cover it; see {@code docs/reference/snapshot-format.md}.
 */
final class BackupDates {
    /** Longer than the timeout of a session, and shorter than the lifetimes of the keys. */
    private static final Duration AGE = Duration.ofDays(2);

    private static final int RESTORED_FLAG_OFFSET = 11;
    private static final int MEMBERSHIP_OFFSET = 56;
    private static final int HEADER_CHECKSUM_OFFSET = 4_092;
    private static final int CHUNK_HEAD_BYTES = 8;

    private BackupDates() {}

    /** Changes each backup at or below the path. A backup without a date stays unchanged. */
    static void fixAge(Path path) throws IOException {
        long dateMillis = Instant.now().minus(AGE).toEpochMilli();
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".backup")).toList()) {
                ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
                int offset = offsetOfDate(bytes);
                if (bytes.getLong(offset) != 0) {
                    renewChecksums(bytes.putLong(offset, dateMillis));
                    Files.write(file, bytes.array());
                }
            }
        }
    }

    private static int offsetOfDate(ByteBuffer bytes) {
        int pending = MEMBERSHIP_OFFSET + Integer.BYTES + bytes.getInt(MEMBERSHIP_OFFSET);
        int cluster = pending + Integer.BYTES + bytes.getInt(pending);
        boolean hasStateSlot = (bytes.get(RESTORED_FLAG_OFFSET) & 1) != 0;
        return cluster + 1 + bytes.get(cluster) + (hasStateSlot ? Long.BYTES : 0);
    }

    /** The checksum of each chunk begins with the one before it. */
    private static void renewChecksums(ByteBuffer bytes) {
        putChecksum(bytes, 0, HEADER_CHECKSUM_OFFSET);
        for (int previous = HEADER_CHECKSUM_OFFSET; previous + Integer.BYTES < bytes.limit(); ) {
            int payload = previous + Integer.BYTES + CHUNK_HEAD_BYTES;
            int end = payload + bytes.getInt(payload - Integer.BYTES);
            putChecksum(bytes, previous, end);
            previous = end;
        }
    }

    private static void putChecksum(ByteBuffer bytes, int start, int end) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(start, end - start));
        bytes.putInt(end, (int) checksum.getValue());
    }
}
