// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.base.AllowedRange;

/**
 * Settings of a journal. Internal: applications must not depend on this class.
 *
 * @param segmentBytesMax size at which the next log file (segment) begins, 8 KiB to 1 GiB. A larger record gets its own
 *     segment. At startup, the journal copies its last records into one new segment, which may also exceed this size
 * @param obtainsAhead whether the journal reserves disk space and files in advance, and reuses the files of trimmed
 *     segments. If false, a lack of space or files makes the write fail
 * @param bufferBytes the initial size of the write buffer, a power of two from 16 KiB. It grows with the batches
 */
public record JournalOptions(int segmentBytesMax, boolean obtainsAhead, int bufferBytes) {

    /** Segments of 64 MiB, reserved in advance. */
    public static final JournalOptions DEFAULT = new JournalOptions(64 << 20, true);

    private static final int SEGMENT_BYTES_MIN = 8 << 10;
    private static final int SEGMENT_BYTES_MAX = 1 << 30;

    /** Creates settings for segments that grow as they are written. */
    public JournalOptions(int segmentBytesMax) {
        this(segmentBytesMax, false);
    }

    /** Creates settings with the default buffer. */
    public JournalOptions(int segmentBytesMax, boolean obtainsAhead) {
        this(segmentBytesMax, obtainsAhead, WriteBuffer.INITIAL_BYTES);
    }

    public JournalOptions {
        if (Integer.bitCount(bufferBytes) != 1 || bufferBytes < 16 << 10 || bufferBytes > WriteBuffer.BYTES_MAX / 2) {
            throw new IllegalArgumentException("bufferBytes: " + bufferBytes + " is no power of two in the range");
        }
        AllowedRange.require("segmentBytesMax", segmentBytesMax, "bytes", SEGMENT_BYTES_MIN, SEGMENT_BYTES_MAX);
    }
}
