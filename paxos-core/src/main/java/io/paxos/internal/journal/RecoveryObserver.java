// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

/** Receives the findings and decisions of a {@link Recovery}, in log order. */
interface RecoveryObserver {

    /** Reports that the scan of a log file (segment) begins. */
    default void onSegment(long segment) {}

    /** Reports an intact record and its offset in the segment. */
    default void onRecord(long segment, long offset, RecordHeader header) {}

    /** Reports damage that startup tolerates. */
    default void onDamage(JournalDamage damage, RecoveryTable row) {}

    /**
     * Reports the end of the log.
     *
     * @param file name of the last segment
     * @param offset offset after the last record
     * @param trailingBytes number of bytes from there to the end of the file
     * @param lastRecord sequence of the last record
     */
    default void onEnd(
            String file, long offset, long trailingBytes, long lastRecord, RecoveryTable row, String detail) {}

    /** Reports the row of the {@link RecoveryTable} that forbids the node to start. An exception follows. */
    default void onRefusal(RecoveryTable row) {}
}
