// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import java.util.OptionalLong;

/** One log's view of the volume that holds it, and of the other logs there. No method may block or do I/O. */
public interface LogVolume {
    /** A volume of unknown size, with no other log. */
    LogVolume UNKNOWN = new LogVolume() {};

    /** Returns the size of the volume, or 0 if it is unknown. */
    default long totalBytes() {
        return 0;
    }

    /** Returns a recent measurement. */
    default OptionalLong freeBytes() {
        return OptionalLong.empty();
    }

    /** Returns the number of logs that share the defaults, including this one. */
    default int logs() {
        return 1;
    }

    /** Returns the sum of the other logs' {@link #setRetainedBytes}. */
    default long bytesOfOtherLogs() {
        return 0;
    }

    /** Reports the bytes that this log retains beyond the needs of its snapshots. */
    default void setRetainedBytes(long bytes) {}
}
