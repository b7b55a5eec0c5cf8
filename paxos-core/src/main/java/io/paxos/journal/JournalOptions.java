// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

/**
 * Settings of a journal. Internal: applications must not depend on this class.
 *
 * @param segmentBytesMax size at which the next segment begins, 8 KiB to 1 GiB. A larger record gets its own segment.
 *     The tail that startup writes again is never split
 * @param obtainsAhead whether the journal reserves resources in advance and reuses trimmed segments. Otherwise a
 *     missing resource is a failed write
 */
public record JournalOptions(int segmentBytesMax, boolean obtainsAhead) {

    /** Segments of 64 MiB, reserved in advance. */
    public static final JournalOptions DEFAULT = new JournalOptions(64 << 20, true);

    private static final int SEGMENT_BYTES_LEAST = 8 << 10;
    private static final int SEGMENT_BYTES_MOST = 1 << 30;

    /** Creates settings for segments that grow as they are written. */
    public JournalOptions(int segmentBytesMax) {
        this(segmentBytesMax, false);
    }

    public JournalOptions {
        if (segmentBytesMax < SEGMENT_BYTES_LEAST || segmentBytesMax > SEGMENT_BYTES_MOST) {
            throw new IllegalArgumentException("segmentBytesMax: " + segmentBytesMax
                    + " bytes is outside the allowed range " + SEGMENT_BYTES_LEAST + ".." + SEGMENT_BYTES_MOST);
        }
    }
}
