// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Writes the two files of a host log in turn. Not thread-safe.
 * <pre>
 *   spare ── checkpoint: all entries, a force, a rename ──▶ current ── the next checkpoint ──▶ spare
 * </pre>
 * After a start or a failure, only a checkpoint may follow, because readable bytes need not be durable.
 */
final class HostLogFiles implements Closeable {
    static final String LOCK = "lock";

    private static final String SPARE = "spare";
    private static final int WRITE_BYTES_MAX = 1 << 20;

    /** The log is optional, so it takes space only while this many of its files would fit. */
    private static final long FREE_FILES_MIN = 8;

    private final Storage directory;
    private final HostLogOptions options;
    private final RandomGenerator random;
    /** The files that this process has recovered or written. */
    private final Set<LogFileName> known;

    private @Nullable Closeable lock;
    private @Nullable ByteBuffer buffer;
    private @Nullable StorageFile file;
    private String name = "";
    private int offset;

    /** The last batch of the current file. Null if the next write must be a checkpoint. */
    private @Nullable LogBatch last;

    HostLogFiles(Storage directory, HostLogOptions options, RandomGenerator random) throws IOException {
        this.directory = directory;
        this.options = options;
        this.random = random;
        this.known = new HashSet<>(LogFileName.allIn(directory));
    }

    /** Returns the next batch of the current file, or null if a checkpoint is due. */
    @Nullable
    LogBatch nextBatch(List<ReplicaEntry> entries) {
        LogBatch batch = last == null ? null : last.next(entries);
        return batch != null && batch.paddedLength() <= options.fileBytes() - offset ? batch : null;
    }

    void append(LogBatch batch) throws IOException {
        StorageFile current = Objects.requireNonNull(file);
        write(current, batch);
        current.force();
    }

    /** Begins a file that replaces all earlier ones. */
    void checkpoint(List<ReplicaEntry> entries) throws IOException {
        var first = new LogBatch(random.nextLong(), options.fileBytes(), 1, List.of(), entries);
        if (first.paddedLength() > options.fileBytes() / 4 * 3) {
            throw new IOException("its replicas have not yet stored " + first.length() + " bytes of it");
        }
        if (hasUnknownFile()) {
            throw new IOException("it holds a file that arrived after the start; restart the host");
        }
        if (lock == null) {
            lock = directory.lock(LOCK);
        }
        checkOwnershipAndSpace();
        closeFile();
        prepareSpare();
        LogFileName previous = LogFileName.newestIn(directory);
        StorageFile next = options.directWrites() ? directory.openInBlocks(SPARE) : directory.openToWrite(SPARE);
        file = next;
        offset = 0;
        write(next, first);
        write(next, first.next(List.of()));
        next.force();
        var created = new LogFileName(previous == null ? 1 : previous.number() + 1, first.salt());
        known.add(created);
        name = created.toString();
        rename(SPARE, name);
        prepareSpare();
    }

    /** Does not wait for a reader, because the replicas can force their own logs meanwhile. */
    private void rename(String from, String to) throws IOException {
        if (!directory.tryRename(from, to)) {
            throw new IOException(from + " cannot be renamed to " + to + "; another program may have it open");
        }
    }

    /** A log that was mounted or copied here after the start may hold the only copy of a vote. */
    boolean hasUnknownFile() throws IOException {
        return !known.containsAll(LogFileName.allIn(directory));
    }

    /** Leaves only the newest file and a spare. An older file that kept its name would hide the loss of the newest. */
    private void prepareSpare() throws IOException {
        directory.force();
        List<LogFileName> names = LogFileName.allIn(directory);
        for (int i = 0; i < names.size() - 1; i++) {
            rename(names.get(i).toString(), SPARE);
            directory.force();
            known.remove(names.get(i));
        }
        FileStatus spare = directory.status(SPARE);
        if (spare != null && spare.bytes() >= options.fileBytes()) {
            return;
        }
        requireSpace();
        StorageFile created = spare == null ? directory.create(SPARE) : directory.openToWrite(SPARE);
        try (created) {
            for (int at = 0; at < options.fileBytes(); at += WRITE_BYTES_MAX) {
                StorageIo.writeFully(created, StorageIo.zeros(Math.min(WRITE_BYTES_MAX, options.fileBytes() - at)), at);
            }
            created.force();
        } catch (IOException failed) {
            directory.delete(SPARE);
            throw failed;
        }
    }

    private void write(StorageFile target, LogBatch batch) throws IOException {
        if (buffer == null) {
            buffer = StorageIo.allocateAligned(Math.min(WRITE_BYTES_MAX, options.fileBytes() / 4));
        }
        int length = batch.paddedLength();
        if (length <= buffer.capacity()) {
            StorageIo.writeFully(target, batch.encode(buffer), offset);
        } else {
            ByteBuffer whole = batch.encode(ByteBuffer.allocate(length));
            for (int at = 0; at < length; at += buffer.capacity()) {
                buffer.clear().put(whole.slice(at, Math.min(buffer.capacity(), length - at)));
                StorageIo.writeFully(target, buffer.flip(), (long) offset + at);
            }
        }
        offset += length;
        last = batch;
    }

    void checkOwnershipAndSpace() throws IOException {
        directory.renewLock();
        if (file != null && directory.status(name) == null) {
            throw new IOException(name + " was deleted");
        }
        if (directory.isCopyOnWrite()) {
            requireSpace();
        }
    }

    private void requireSpace() throws IOException {
        long free = directory.usableBytes();
        long needed = FREE_FILES_MIN * options.fileBytes();
        if (free != Storage.UNKNOWN_BYTES && free < needed) {
            throw new IOException("it needs " + needed + " free bytes, and the file system has " + free);
        }
    }

    /** Ends the use of the current file. */
    void closeFile() {
        StorageFile current = file;
        file = null;
        last = null;
        try {
            if (current != null) {
                current.close();
            }
        } catch (IOException ignored) {
            // All acknowledged batches are forced.
        }
    }

    @Override
    public void close() throws IOException {
        closeFile();
        if (lock != null) {
            lock.close();
        }
    }
}
