// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages the snapshots in the journal's directory. It keeps the two newest, and one more during a transfer. Internal:
 * applications must not depend on this class.
 *
 * <p>The store writes a temporary file, forces it, renames it, forces the directory and reads the file back. Only then
 * does it delete an older snapshot. A crash at any step therefore leaves a usable set. The last damaged snapshot stays
 * for diagnosis, with the suffix {@code .damaged}.
 *
 * <p>Only one thread at a time may call {@link #create}, {@link #receive} and {@link #newest}. One write and one
 * transfer may run concurrently. Any thread may call the other methods.
 */
public final class SnapshotStore {

    /** Maximum size of an encoded session table. */
    public static final int SESSIONS_BYTES_MAX = 256 << 20;

    /** Number of bytes written or read back between two calls of the throttle. */
    static final int THROTTLE_STEP_BYTES = 1 << 20;

    /** Bytes between two forces of a received file. Each force can delay the journal by a few milliseconds. */
    private static final long FORCE_EVERY_BYTES = 4 << 20;

    private static final Logger LOG = Loggers.of(SnapshotStore.class);

    private final Storage storage;
    private final long forceEveryBytes;
    private final RetainedSnapshots kept = new RetainedSnapshots();
    private final PartialSnapshots parts;
    private @Nullable SnapshotWriter writer;

    private SnapshotStore(Storage storage, long forceEveryBytes) {
        this.storage = storage;
        this.forceEveryBytes = forceEveryBytes;
        this.parts = new PartialSnapshots(this, storage, forceEveryBytes);
    }

    /**
     * Opens the store in a directory that the caller has locked. Deletes unfinished snapshots, and keeps at most one
     * partial transfer.
     *
     * @throws SnapshotException if the directory cannot be read or forced
     */
    public static SnapshotStore open(Storage storage) throws SnapshotException {
        return open(storage, FORCE_EVERY_BYTES);
    }

    /** Returns the {@link #floor()} that the file names suggest. Changes nothing, and needs no lock. */
    public static long floorOf(Storage storage) throws IOException {
        long[] slots = storage.list().stream()
                .mapToLong(SnapshotFileNames::slotOf)
                .sorted()
                .toArray();
        return slots.length < 2 ? 0 : Math.max(0, slots[slots.length - 2]);
    }

    /** Opens the store with a custom number of written bytes between two forces (fsyncs). */
    static SnapshotStore open(Storage storage, long forceEveryBytes) throws SnapshotException {
        SnapshotStore store = new SnapshotStore(storage, forceEveryBytes);
        boolean isEmpty = true;
        List<String> names = store.list();
        for (String name : names) {
            long slot = SnapshotFileNames.slotOf(name);
            if (SnapshotFileNames.isTemporary(name)) {
                store.deleteLeftover(name);
            } else if (slot > 0) {
                isEmpty = false;
                store.registerUnverified(name, slot);
            }
        }
        if (names.stream().anyMatch(SnapshotFileNames::isPart)) {
            store.parts.deleteExcept(store.partial());
        }
        if (!isEmpty) {
            // The last process may have crashed right after it renamed a snapshot. Make that rename durable before the
            // node trims the log that the snapshot replaces.
            store.forceDirectory();
        }
        return store;
    }

    /** Registers a snapshot under the length and checksum at the end of its file. Does not verify the content. */
    private void registerUnverified(String name, long slot) {
        try (SnapshotFile file = SnapshotFile.open(storage, name)) {
            long bytes = file.size();
            if (bytes >= SnapshotLayout.FILE_BYTES_MIN) {
                ByteBuffer end = ByteBuffer.allocate(Long.BYTES + SnapshotLayout.CRC_BYTES);
                file.read(end, bytes - end.capacity());
                if (end.getLong(0) == bytes) {
                    kept.add(new SnapshotId(slot, bytes, end.getInt(Long.BYTES)));
                    return;
                }
            }
        } catch (SnapshotException | IllegalArgumentException unreadable) {
            LOG.warn("cannot identify snapshot file {}/{}: {}", storage, name, IoFailures.describe(unreadable));
        }
        kept.markUncertain(slot);
    }

    // ---- listing ----

    /** Returns the snapshots, oldest first. {@link #open} lists them without verifying them. */
    public List<SnapshotId> kept() {
        return kept.list();
    }

    /**
     * Returns the slot up to which the log may be trimmed, or 0. This is the slot of the second newest snapshot. If the
     * newest one is damaged, the node can then restore the older one and replay the log.
     */
    public long floor() {
        return kept.floor();
    }

    /**
     * Verifies snapshots, newest first, until one is intact. Renames damaged files, and skips those that are unreadable
     * or have a newer format.
     *
     * <p>Without an intact snapshot, the result also reports damage that an earlier start found.
     */
    public NewestSnapshot newest() {
        List<DamagedSnapshot> damaged = new ArrayList<>();
        for (long slot : kept.candidates()) {
            String name = SnapshotFileNames.complete(slot);
            try {
                SnapshotId id = verify(name, slot, WriteThrottle.NONE);
                kept.confirm(id);
                deleteUnneeded();
                return new NewestSnapshot(id, damaged);
            } catch (SnapshotException unusable) {
                boolean isDamaged = unusable.kind() == SnapshotException.Kind.DAMAGED;
                String currentName = isDamaged ? quarantine(slot) : name;
                damaged.add(new DamagedSnapshot(currentName, unusable.offset(), reasonOf(unusable)));
                if (currentName.equals(name)) {
                    kept.markUncertain(slot);
                } else {
                    kept.remove(slot);
                }
            }
        }
        if (damaged.isEmpty()) {
            reportQuarantined(damaged);
        }
        return new NewestSnapshot(null, damaged);
    }

    private static String reasonOf(SnapshotException unusable) {
        return String.valueOf(unusable.getMessage());
    }

    private SnapshotId verify(String name, long slot, WriteThrottle throttle) throws SnapshotException {
        try (SnapshotFile file = SnapshotFile.open(storage, name)) {
            return SnapshotReader.verify(file, slot, throttle);
        }
    }

    /** Renames a damaged snapshot. Returns its new name, or the old one if the rename fails. */
    private String quarantine(long slot) {
        String name = SnapshotFileNames.complete(slot);
        String damagedName = SnapshotFileNames.damaged(slot);
        try {
            for (String each : storage.list()) {
                if (SnapshotFileNames.isDamaged(each) && !each.equals(damagedName)) {
                    storage.discard(each);
                }
            }
            storage.rename(name, damagedName);
            return damagedName;
        } catch (IOException failed) {
            LOG.warn("snapshot file {}/{}: is damaged and cannot be renamed: {}", storage, name, failed.toString());
            return name;
        }
    }

    private void reportQuarantined(List<DamagedSnapshot> damaged) {
        try {
            for (String name : list()) {
                if (SnapshotFileNames.isDamaged(name)) {
                    String reason = "snapshot file " + storage + "/" + name
                            + ": an earlier start found it damaged and renamed it";
                    damaged.add(new DamagedSnapshot(name, -1, reason));
                }
            }
        } catch (SnapshotException failed) {
            damaged.add(new DamagedSnapshot("", -1, reasonOf(failed)));
        }
    }

    // ---- writing --------------------------------------------------------------------------------------------

    /** Begins to write a snapshot without a throttle. */
    public SnapshotWriter create(SnapshotMeta meta, byte[] sessions) throws SnapshotException {
        return create(meta, sessions, WriteThrottle.NONE);
    }

    /**
     * Begins to write a snapshot.
     *
     * @param sessions the encoded session table, at most {@link #SESSIONS_BYTES_MAX} bytes; not modified
     * @param throttle throttles writing and reading back
     * @throws SnapshotException of kind {@code STALE} if a snapshot of this slot or a later one exists
     * @throws IllegalStateException if another snapshot is being written
     */
    public SnapshotWriter create(SnapshotMeta meta, byte[] sessions, WriteThrottle throttle) throws SnapshotException {
        if (sessions.length > SESSIONS_BYTES_MAX) {
            throw new IllegalArgumentException("snapshot sessions: " + sessions.length
                    + " bytes are outside the allowed range 0.." + SESSIONS_BYTES_MAX);
        }
        checkState(writer == null || !writer.isOpen(), "snapshot store " + storage + ": a snapshot is being written");
        String temporaryName = SnapshotFileNames.temporary(meta.slot());
        requireNewer(meta.slot(), temporaryName);
        if (list().contains(temporaryName)) {
            deleteLeftover(temporaryName); // left by a failed attempt
        }
        SnapshotFile file =
                SnapshotFile.create(storage, temporaryName, Math.min(forceEveryBytes, THROTTLE_STEP_BYTES), throttle);
        try {
            writer = new SnapshotWriter(this, file, temporaryName, meta, sessions, throttle);
            return writer;
        } catch (Throwable failed) {
            file.close();
            deleteLeftover(temporaryName);
            throw failed;
        }
    }

    /**
     * Begins or resumes the transfer of another member's snapshot. Deletes the partial files of other snapshots.
     *
     * @throws SnapshotException of kind {@code STALE} if a snapshot of this slot or a later one exists
     * @throws IllegalStateException if another snapshot is being received
     */
    public IncomingSnapshot receive(SnapshotId id) throws SnapshotException {
        return parts.receive(id);
    }

    /** Returns the id of a transfer that can be resumed, or null. */
    public @Nullable SnapshotId partial() throws SnapshotException {
        return parts.newestAbove(kept.newestSlot());
    }

    /**
     * Changes one log entry in the first snapshot of a restored cluster, atomically. No other member may have that
     * snapshot yet. Call {@link #newest} afterwards, because the id changes.
     */
    public void replaceLogEntry(long snapshotSlot, long slot, UnaryOperator<Value> change) throws IOException {
        String name = SnapshotFileNames.complete(snapshotSlot);
        String temporaryName = SnapshotFileNames.temporary(snapshotSlot);
        try (SnapshotSource source = SnapshotSource.open(storage, name);
                OutputStream out = new StorageOutputStream(storage.create(temporaryName))) {
            var copy = new SnapshotCopy(source.meta(), out, storage + "/" + temporaryName);
            source.copyStateTo(copy);
            source.readLog(entry ->
                    append(entry.slot(), entry.slot() == slot ? change.apply(entry.value()) : entry.value(), copy));
            copy.finish();
            out.flush();
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
        storage.rename(temporaryName, name);
        forceDirectory();
    }

    private static void append(long slot, Value value, SnapshotCopy copy) {
        try {
            copy.appendSlot(slot, value);
        } catch (SnapshotException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Receives archives as files from now on. Call it before {@link #receive}. */
    public void unpackInto(ReceivedStores stores) throws SnapshotException {
        parts.unpackInto(stores);
    }

    void requireNewer(long slot, String name) throws SnapshotException {
        long newest = kept.newestSlot();
        if (slot <= newest) {
            throw new SnapshotException(
                    SnapshotException.Kind.STALE, storage + "/" + name, "there is a snapshot of slot " + newest);
        }
    }

    /** Gives a complete, forced file its final name, and verifies it. Deletes the file if a step fails. */
    synchronized void publish(SnapshotId id, String from, WriteThrottle throttle) throws SnapshotException {
        String name = SnapshotFileNames.complete(id.slot());
        String currentName = from;

        try {
            requireNewer(id.slot(), from);
            try {
                storage.rename(from, name);
            } catch (IOException failed) {
                throw SnapshotException.failed(storage + "/" + from, "cannot be renamed to " + name, failed);
            }
            currentName = name;
            forceDirectory();
            SnapshotId found = verify(name, id.slot(), throttle);
            if (!found.equals(id)) {
                throw SnapshotException.damaged(storage + "/" + name, -1, "it reads back as " + found + ", not " + id);
            }
        } catch (Throwable unpublished) {
            deleteLeftover(currentName);
            throw unpublished;
        }
        kept.confirm(id);
        deleteUnneeded();
    }

    private void forceDirectory() throws SnapshotException {
        try {
            storage.force();
        } catch (IOException failed) {
            throw SnapshotException.failed(storage.toString(), "the directory cannot be forced", failed);
        }
    }

    /** Deletes the older snapshots that are neither held nor pinned. */
    public void deleteUnneeded() {
        for (SnapshotId each : kept.removeUnneeded()) {
            deleteLeftover(SnapshotFileNames.complete(each.slot()));
        }
    }

    /** Deletes the snapshots up to the slot, because a store holds their state. Keeps a held one and later ones. */
    public void deleteUpTo(long slot) {
        for (SnapshotId each : kept.removeUpTo(slot)) {
            deleteLeftover(SnapshotFileNames.complete(each.slot()));
        }
    }

    /** Deletes a copy of a store that failed verification. It is too large to keep for diagnosis. */
    public void deleteDamaged() throws SnapshotException {
        list().stream().filter(SnapshotFileNames::isDamaged).forEach(this::deleteLeftover);
    }

    /** Deletes an abandoned transfer that a store has overtaken. Call it on the thread of {@link #receive}. */
    public void deletePartUpTo(long slot) throws SnapshotException {
        parts.deleteUpTo(Math.max(slot, kept.newestSlot()));
    }

    /** Deletes an obsolete file. After a failure, the next start tries again. */
    void deleteLeftover(String name) {
        try {
            storage.discard(name);
        } catch (IOException failed) {
            LOG.warn("snapshot file {}/{}: cannot be deleted: {}", storage, name, failed.toString());
        }
    }

    List<String> list() throws SnapshotException {
        try {
            return storage.list();
        } catch (IOException failed) {
            throw SnapshotException.failed(storage.toString(), "the directory cannot be read", failed);
        }
    }

    // ---- reading and sending --------------------------------------------------------------------------------

    /**
     * Opens a snapshot for a restore. The caller closes the reader.
     *
     * @throws SnapshotException of kind {@code GONE} if it is not kept, or {@code DAMAGED} if its header or session
     *     table is damaged
     */
    public SnapshotReader read(SnapshotId id) throws SnapshotException {
        return read(id, bytes -> {});
    }

    /** Like {@link #read(SnapshotId)}, and reports the number of bytes read so far after each chunk. */
    public SnapshotReader read(SnapshotId id, LongConsumer progress) throws SnapshotException {
        SnapshotFile file = openKept(id);
        try {
            SnapshotReader.requireLength(file, id.bytes());
            return new SnapshotReader(file, file::close, id, progress);
        } catch (Throwable failed) {
            file.close();
            throw failed;
        }
    }

    /** Returns the header of a snapshot. Fails like {@link #read(SnapshotId)}. */
    public SnapshotMeta metaOf(SnapshotId id) throws SnapshotException {
        try (SnapshotFile file = openKept(id)) {
            return new ChunkReader(file).readHeader();
        }
    }

    /**
     * Fills the buffer with raw bytes of a snapshot for a transfer. The receiver verifies them.
     *
     * @param offset from 0 to the file's length, less the remaining bytes of the buffer
     * @throws SnapshotException of kind {@code GONE} if the snapshot is not kept; see {@link #hold}
     */
    public void readBytes(SnapshotId id, long offset, ByteBuffer target) throws SnapshotException {
        AllowedRange.require("snapshot offset", offset, 0, id.bytes() - target.remaining());
        try (SnapshotFile file = openKept(id)) {
            file.read(target, offset);
        }
    }

    private SnapshotFile openKept(SnapshotId id) throws SnapshotException {
        String name = SnapshotFileNames.complete(id.slot());
        if (kept.contains(id)) {
            try {
                return SnapshotFile.open(storage, name);
            } catch (SnapshotException failed) {
                if (kept.contains(id)) {
                    throw failed;
                }
                // Another thread removed the snapshot after the first check.
            }
        }
        throw new SnapshotException(
                SnapshotException.Kind.GONE, storage + "/" + name, "the snapshot of " + id + " is not kept");
    }

    /**
     * Protects a snapshot from deletion until the matching {@link #release}. The two newest snapshots always stay. If
     * several older ones are held, only the oldest of them is protected.
     *
     * @return whether the snapshot is currently kept
     */
    public boolean hold(SnapshotId id) {
        return kept.hold(id);
    }

    /** Protects the snapshots whose slots pass the test from deletion, in place of those of the previous call. */
    public void pin(LongPredicate slots) {
        kept.pin(slots);
    }

    /** Undoes one {@link #hold}, and deletes the file if it is obsolete. */
    public void release(SnapshotId id) {
        kept.release(id);
        deleteUnneeded();
    }
}
