// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.event;

import io.paxos.internal.node.event.EventManifest.EventFile;
import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.model.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The events of one replica, in one file per snapshot. Without events, it has no file and no buffer.
 * <pre>
 *   ACTIVE ── the state is captured ──▶ SEALED ── readers need it after a restart ──▶ DURABLE
 *   SEALED, DURABLE ── the journal is trimmed past it ──▶ deleted
 *   any ── a snapshot replaces the state, or a start does not find it in the manifest ──▶ deleted
 * </pre>
 *
 * <p>Applying never waits for a force. A restart emits the events after its snapshot again, so only earlier ones must
 * be durable. Only the applying thread appends, seals and clears. Any thread may call the other methods.
 */
public final class EventLog {

    /** A batch of slots ends with a write, if at least this much waits. */
    private static final int WRITE_BYTES_MIN = 16 << 10;

    /** A write need not wait for the end of the batch, if this much waits. */
    private static final int WRITE_BYTES_DUE = 256 << 10;

    /** If writes fail, events wait in memory up to this size. The node then stops, and its restart emits them again. */
    private static final int UNWRITTEN_BYTES_MAX = 16 << 20;

    /** @param start the last slot whose events were deleted, or 0 */
    private record Contents(long start, List<EventSegment> segments) {}

    private final Storage storage;
    private volatile Contents contents = new Contents(0, List.of());
    private volatile boolean isClosed;

    /** The files of an earlier process that {@link #verifyNext} has not read yet. */
    private volatile List<EventSegment> unverified = List.of();

    /** A failed force leaves unknown bytes on the disk, even if a later one succeeds. */
    private volatile @Nullable IOException forceFailure;

    /** Null until the first event after a seal. Only the applying thread sets this field. */
    private volatile @Nullable EventSegment active;

    /** @param storage the node's directory. Call {@link #open} before any other method */
    public EventLog(Storage storage) {
        this.storage = storage;
    }

    // ---- starting and ending ----

    /**
     * Continues with the listed files up to the restored state, and deletes all others.
     *
     * @param floor the last slot that is trimmed from the journal
     * @param onLost sees each needed file that is missing or too short
     */
    public void open(EventManifest stored, long floor, long restoredSlot, BiConsumer<String, IOException> onLost)
            throws IOException {
        long start = stored.start();
        List<EventSegment> kept = new ArrayList<>();
        for (EventFile file : stored.files()) {
            if (file.firstSlot() > restoredSlot) {
                break;
            }
            if (file.lastSlot() > floor && file.lastSlot() <= restoredSlot && isIntact(file, onLost)) {
                kept.add(new EventSegment(storage, file));
            } else {
                kept.clear();
                start = file.lastSlot();
            }
        }
        contents = new Contents(Math.min(start, restoredSlot), List.copyOf(kept));
        unverified = contents.segments;
        Set<String> keptNames =
                new TreeSet<>(kept.stream().map(EventSegment::name).toList());
        for (String name : storage.list()) {
            if (name.matches(EventSegment.NAME_PREFIX + "[1-9][0-9]*") && !keptNames.contains(name)) {
                storage.discard(name);
            }
        }
    }

    private boolean isIntact(EventFile file, BiConsumer<String, IOException> onLost) throws IOException {
        String name = EventSegment.nameOf(file.firstSlot());
        FileStatus status = storage.status(name);
        if (status != null && status.bytes() >= file.bytes()) {
            return true;
        }
        onLost.accept(name, new IOException(status == null ? "it is missing" : "it is cut short"));
        return false;
    }

    /** Ends all changes to the files, before the node releases its directory. */
    public synchronized void close() {
        isClosed = true;
        contents.segments.forEach(EventSegment::close);
    }

    /** Returns the last slot whose events were deleted, or 0. Readers must not get entries up to this slot. */
    public long start() {
        return contents.start;
    }

    public boolean isEmpty() {
        return contents.segments.isEmpty();
    }

    // ---- damage ----

    public boolean isVerified() {
        return unverified.isEmpty();
    }

    /**
     * Reads one file that the start has kept, so that its damage is known before a reader needs it. One thread at a
     * time may call this.
     *
     * @throws IOException if the file cannot be opened at the moment
     */
    public void verifyNext() throws IOException {
        List<EventSegment> waiting = unverified;
        try {
            waiting.get(0).verify();
        } catch (IOException failed) { // The segment remembers its damage.
            if (failed.getCause() instanceof ResourceShortageException) {
                throw failed;
            }
        }
        unverified = List.copyOf(waiting.subList(1, waiting.size()));
    }

    /** Returns the last slot of the newest file with known damage, or 0. Readers need another member up to there. */
    public long lastDamagedSlot() {
        EventSegment damaged = newestDamaged();
        return damaged == null ? 0 : damaged.lastSlot();
    }

    /** Returns a reason for the health while a damaged file is retained. */
    public List<String> problems() {
        EventSegment damaged = newestDamaged();
        return damaged == null
                ? List.of()
                : List.of("events are damaged here (" + damaged.damage() + "): readers need another member up to slot "
                        + damaged.lastSlot() + "; check the disk");
    }

    private @Nullable EventSegment newestDamaged() {
        EventSegment newest = null;
        for (EventSegment segment : contents.segments) {
            newest = segment.damage() == null ? newest : segment;
        }
        return newest;
    }

    // ---- the applying thread ----

    /**
     * Adds the events of the next command that has any, and returns their size in the file.
     *
     * @throws UncheckedIOException if the disk cannot keep the events; the node must stop
     */
    public int append(EventRecord record) {
        EventSegment segment = active;
        if (segment == null) {
            segment = begin(record.position().slot());
        }
        int length = record.encodedLength();
        int unwrittenBytes = segment.append(record, length);
        if (unwrittenBytes / WRITE_BYTES_DUE > (unwrittenBytes - length) / WRITE_BYTES_DUE) {
            write(segment);
        }
        return length;
    }

    private synchronized EventSegment begin(long firstSlot) {
        EventSegment segment = new EventSegment(storage, firstSlot);
        if (isClosed) {
            segment.close();
        }
        active = segment;
        contents = new Contents(
                contents.start,
                Stream.concat(contents.segments.stream(), Stream.of(segment)).toList());
        return segment;
    }

    /** Follows each batch of slots. It throws like {@link #append}. */
    public void endBatch() {
        IOException failure = forceFailure;
        if (failure != null) {
            throw stopFor(failure);
        }
        EventSegment segment = active;
        if (segment != null && segment.unwrittenBytes() >= WRITE_BYTES_MIN) {
            write(segment);
        }
    }

    private void write(EventSegment segment) {
        try {
            segment.write();
        } catch (IOException failure) {
            if (contents.segments.stream()
                            .mapToLong(EventSegment::unwrittenBytes)
                            .sum()
                    > UNWRITTEN_BYTES_MAX) {
                throw stopFor(failure);
            }
        }
    }

    private UncheckedIOException stopFor(IOException failure) {
        return new UncheckedIOException(
                "events cannot be stored in " + storage + ": " + IoFailures.describe(failure)
                        + "; repair the cause and restart, which emits them again",
                failure);
    }

    /** Ends the active file between two slots, because a restart may continue here. */
    public void seal() {
        EventSegment segment = active;
        if (segment != null) {
            active = null;
            try {
                segment.write();
                segment.releaseBuffer();
            } catch (IOException failure) {
                return; // the events stay in memory, and a force writes them or reports the failure
            }
        }
    }

    /** Deletes all events, because a snapshot has replaced the state. */
    public void clear() {
        active = null;
        trim(Long.MAX_VALUE);
    }

    // ---- any thread ----

    /** Deletes the files that end at or before the slot. The next start deletes any that remain after a failure. */
    public synchronized void trim(long floor) {
        List<EventSegment> segments = contents.segments;
        int count = 0;
        while (count < segments.size()
                && segments.get(count) != active
                && segments.get(count).lastSlot() <= floor) {
            count++;
        }
        if (count > 0 && !isClosed) {
            contents = new Contents(
                    segments.get(count - 1).lastSlot(), List.copyOf(segments.subList(count, segments.size())));
            segments.subList(0, count).forEach(this::delete);
        }
    }

    private void delete(EventSegment segment) {
        segment.close();
        try {
            storage.discard(segment.name());
        } catch (IOException leftOver) {
            return; // the file may never have been written
        }
    }

    /** Makes the events up to a sealed slot durable, and lists their files. One thread at a time may call this. */
    public EventManifest force(long sealedSlot) throws IOException {
        IOException failure = forceFailure;
        if (failure != null) {
            throw new IOException("an earlier force of events has failed: " + IoFailures.describe(failure), failure);
        }
        Contents current = contents;
        List<EventSegment> sealed = current.segments.stream()
                .filter(segment -> segment.firstSlot <= sealedSlot)
                .toList();
        List<EventSegment> unforced =
                sealed.stream().filter(segment -> !segment.isDurable()).toList();
        for (EventSegment segment : unforced) {
            force(segment);
        }
        if (!unforced.isEmpty()) {
            storage.force();
            unforced.forEach(EventSegment::markDurable);
        }
        return new EventManifest(
                current.start, sealed.stream().map(EventSegment::describe).toList());
    }

    private void force(EventSegment segment) throws IOException {
        segment.write();
        StorageFile file;
        try {
            file = storage.openToWrite(segment.name());
        } catch (IOException unopened) {
            if (segment.lastSlot() <= start()) {
                return; // it was trimmed meanwhile
            }
            throw unopened;
        }
        try (file) {
            file.force();
        } catch (IOException failed) {
            forceFailure = failed;
            throw failed;
        }
    }

    /**
     * Returns the entries with their events. If the events are large, it returns only the leading entries.
     *
     * @param entries consecutive applied entries, at least one
     * @return null if the first entry's events may have been deleted
     * @throws IOException if a file is damaged or unreadable
     */
    public @Nullable List<Entry> addTo(List<Entry> entries) throws IOException {
        long firstSlot = entries.get(0).position().slot();
        Contents current = contents;
        if (firstSlot <= current.start) {
            return null;
        }
        try {
            return current.segments.isEmpty() ? entries : EventReader.join(entries, current.segments);
        } catch (IOException failure) {
            if (firstSlot <= start()) {
                return null;
            }
            throw failure;
        }
    }
}
