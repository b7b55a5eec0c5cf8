// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.event.EventManifest;
import io.paxos.internal.node.work.LogFileFormat.StoredIndex;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link LogIndex}, the events and the holds. Thread-safe.
 *
 * <p>While the node has a retention or a hold, the stored index reaches at least the newest snapshot. Otherwise a
 * regular snapshot writes no index, and reading starts after that snapshot when the node restores it. An early snapshot
 * always writes the index, because it must hide no log. The events are durable before the index that lists them.
 */
public final class LogFiles {
    public static final String INDEX_FILE = "log-index";
    public static final String HOLDS_FILE = "log-holds";

    static final String INTERVAL_FILE = "log-interval";
    /** Exceeds the size of the largest index. */
    public static final int FILE_BYTES_MAX = 16 << 20;

    private final Storage storage;
    private final LogRetention retention;
    final EventLog events;
    private SortedMap<HoldName, Long> holds = Collections.emptySortedMap();

    /** The latest snapshot's index, if that is not stored. The first hold stores it. */
    private @Nullable UnstoredIndex unstoredIndex;

    private SnapshotInterval interval = SnapshotInterval.NONE;

    private record UnstoredIndex(FoundingId founding, LogIndex index) {}

    LogFiles(Storage storage, LogRetention retention) {
        this.storage = storage;
        this.retention = retention;
        this.events = new EventLog(storage);
    }

    /**
     * Loads the files at startup, after the restore. A damaged file counts as missing, and is reported.
     *
     * @throws IOException if a file cannot be read. The error may be temporary, and a start would trim the retained log
     */
    synchronized void load(DurableState recovered, LogApplier applier, BiConsumer<String, IOException> onUnusable)
            throws IOException {
        Founding founding = recovered.founding();
        EventManifest manifest = EventManifest.EMPTY;
        if (founding != null && storage.status(INDEX_FILE) != null) {
            ByteBuffer content = read(INDEX_FILE);
            try {
                StoredIndex stored = LogFileFormat.decodeIndex(content, founding.id());
                applier.recording().restoreIndex(stored.index());
                manifest = stored.events();
            } catch (IOException damaged) {
                onUnusable.accept(INDEX_FILE, damaged);
            }
        }
        loadInterval(onUnusable);
        if (interval.contains(applier.applied())) {
            applier.recording().dropRestoredSample();
        }
        events.open(
                manifest,
                Math.max(recovered.floor(), applier.recording().index().start()),
                applier.applied(),
                onUnusable);
        applier.recording().recordEventsIn(events);
        if (storage.status(HOLDS_FILE) != null) {
            ByteBuffer content = read(HOLDS_FILE);
            try {
                holds = LogFileFormat.decodeHolds(content);
            } catch (IOException damaged) {
                onUnusable.accept(HOLDS_FILE, damaged);
            }
        }
    }

    private void loadInterval(BiConsumer<String, IOException> onUnusable) throws IOException {
        if (storage.status(INTERVAL_FILE) != null) {
            ByteBuffer content = read(INTERVAL_FILE);
            try {
                interval = LogFileFormat.decodeInterval(content);
            } catch (IOException damaged) {
                onUnusable.accept(INTERVAL_FILE, damaged);
            }
        }
    }

    /** Reads the interval before the restore, which deletes obsolete snapshots. {@link #load} reports any damage. */
    synchronized SnapshotInterval peekInterval() throws IOException {
        loadInterval((name, damage) -> {});
        return interval;
    }

    /** Returns the interval that the start has found. */
    synchronized SnapshotInterval interval() {
        return interval;
    }

    /** Stores what a restart from an early snapshot needs to keep the log before it. */
    synchronized void beforeEarlySnapshot(FoundingId founding, LogIndex index, SnapshotInterval early)
            throws IOException {
        SmallFiles.replace(storage, INTERVAL_FILE, LogFileFormat.encodeInterval(early));
        unstoredIndex = new UnstoredIndex(founding, index);
        storeIndex(); // forces the directory for both files
    }

    synchronized SortedMap<HoldName, Long> holds() {
        return holds;
    }

    /** Stores the index if readers need the log before the snapshot. Returns whether they do. */
    synchronized boolean beforeSnapshot(FoundingId founding, LogIndex index) throws IOException {
        unstoredIndex = new UnstoredIndex(founding, index);
        boolean isWanted = retention.isEnabled() || !holds.isEmpty();
        if (isWanted) {
            storeIndex();
        }
        return isWanted;
    }

    synchronized void storeHolds(SortedMap<HoldName, Long> current) throws IOException {
        holds = current;
        storeIndex();
        replace(HOLDS_FILE, LogFileFormat.encodeHolds(current));
    }

    private void storeIndex() throws IOException {
        UnstoredIndex unstored = unstoredIndex;
        if (unstored != null) {
            EventManifest manifest = events.force(unstored.index.newestSample().slot());
            replace(
                    INDEX_FILE,
                    LogFileFormat.encodeIndex(unstored.founding, new StoredIndex(unstored.index, manifest)));
            unstoredIndex = null;
        }
    }

    private ByteBuffer read(String name) throws IOException {
        return SmallFiles.read(storage, name, FILE_BYTES_MAX);
    }

    private void replace(String name, ByteBuffer content) throws IOException {
        SmallFiles.replace(storage, name, content);
        storage.force();
    }
}
