// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.work.LogFileFormat;
import io.paxos.internal.node.work.LogFiles;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/** Gives the child of a split the holds of its parent. A reader may learn of the child only much later. */
public final class InheritedHolds {
    private InheritedHolds() {}

    /**
     * Stores a hold from the first slot for each name that the parent has. A new hold is durable before it completes,
     * so the parent's file has all names, even while that replica runs.
     *
     * @param child the directory of a replica that has never started
     */
    public static void copy(Storage parent, Storage child, long firstSlot) throws IOException {
        SortedMap<HoldName, Long> holds = new TreeMap<>(read(parent));
        holds.replaceAll((name, slot) -> firstSlot);
        if (!holds.isEmpty() || child.status(LogFiles.HOLDS_FILE) != null) {
            SmallFiles.replace(child, LogFiles.HOLDS_FILE, LogFileFormat.encodeHolds(holds));
            child.force();
        }
    }

    private static SortedMap<HoldName, Long> read(Storage parent) throws IOException {
        if (parent.status(LogFiles.HOLDS_FILE) == null) {
            return new TreeMap<>();
        }
        ByteBuffer content = SmallFiles.read(parent, LogFiles.HOLDS_FILE, LogFiles.FILE_BYTES_MAX);
        try {
            return LogFileFormat.decodeHolds(content);
        } catch (IOException damaged) {
            return new TreeMap<>(); // The parent reports the file at its start, and also counts it as missing.
        }
    }
}
