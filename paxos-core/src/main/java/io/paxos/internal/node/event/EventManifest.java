// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.event;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Slots;
import java.util.List;

/**
 * Lists the durable files of an {@link EventLog}. It is stored with the index of the log, so that a missing file never
 * looks like commands without events.
 *
 * @param start the last slot whose events were deleted, or 0
 * @param files in the order of the log, all after {@code start}
 */
public record EventManifest(long start, List<EventFile> files) {

    /** The manifest of a node that has never stored an event. */
    public static final EventManifest EMPTY = new EventManifest(0, List.of());

    /** A file with the events of a range of slots. The first and the last slot have events. */
    public record EventFile(long firstSlot, long lastSlot, long bytes) {

        public EventFile {
            Slots.requireSlot(firstSlot);
            AllowedRange.require("last slot", lastSlot, firstSlot, Slots.MAX);
            AllowedRange.require("bytes", bytes, 1, Long.MAX_VALUE);
        }
    }

    public EventManifest {
        Slots.requirePrefix(start);
        files = List.copyOf(files);
        long previousSlot = start;
        for (EventFile file : files) {
            AllowedRange.require("first slot", file.firstSlot, previousSlot + 1, Slots.MAX);
            previousSlot = file.lastSlot;
        }
    }
}
