// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads a host log without changing it. Its host may be running.
 *
 * <p>Each batch follows the force of the previous one. So a broken batch before an intact one is damage, and any
 * other is an interrupted write. The result omits each replica whose last record is uncertain.
 */
public final class HostLogScan {
    private static final int ATTEMPTS_MAX = 20;

    private final SortedMap<Long, LogShare> shares = new TreeMap<>();
    private final Set<Long> uncertain = new TreeSet<>();
    private int lastSequence;
    private boolean isDamaged;

    private HostLogScan() {}

    /** Reads the newest file. A missing directory is an empty log. */
    public static HostLogScan of(Storage directory) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            HostLogScan scan = new HostLogScan();
            LogFileName name = LogFileName.newestIn(directory);
            if (name == null || scan.tryRead(directory, name)) {
                return scan;
            }
        }
        throw new IOException("the host log in " + directory + " changes faster than it can be read; try again");
    }

    /** Returns false if the host may have reused the file meanwhile. */
    private boolean tryRead(Storage directory, LogFileName name) throws IOException {
        try (StorageFile file = directory.open(name.toString())) {
            read(file, name);
        } catch (NoSuchFileException renamed) {
            return false;
        }
        return directory.status(name.toString()) != null;
    }

    private void read(StorageFile file, LogFileName name) throws IOException {
        long size = file.size();
        long expectedOffset = 0;
        for (long offset = 0; offset < size; ) {
            LogBatch batch = batchAt(file, name, offset, size);
            if (batch == null || batch.sequence() <= lastSequence) {
                offset += StorageIo.BLOCK_BYTES;
            } else if (batch.fileBytes() > size) {
                break; // The end of the file is lost, so no last record is certain.
            } else if (offset > expectedOffset && isNext(batchAt(file, name, expectedOffset, size))) {
                offset = expectedOffset; // A running host has overtaken this scan.
            } else {
                accept(batch);
                offset += batch.paddedLength();
                expectedOffset = offset;
            }
        }
        isDamaged |= lastSequence == 0;
        shares.keySet().removeAll(uncertain);
    }

    private boolean isNext(@Nullable LogBatch batch) {
        return batch != null && batch.sequence() - 1 == lastSequence;
    }

    private static @Nullable LogBatch batchAt(StorageFile file, LogFileName name, long offset, long size)
            throws IOException {
        ByteBuffer prefix = ByteBuffer.allocate(LogBatch.PREFIX_BYTES);
        StorageIo.readFully(file, HostLog.DIRECTORY, prefix, offset);
        int length = LogBatch.claimedLength(prefix, name.salt());
        if (length == 0 || length > size - offset) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        StorageIo.readFully(file, HostLog.DIRECTORY, bytes, offset);
        return LogBatch.decode(bytes.clear(), name.toString());
    }

    private void accept(LogBatch batch) {
        int lostBatches = batch.sequence() - lastSequence - 1;
        if (lostBatches > 1) {
            uncertain.addAll(shares.keySet());
        }
        if (lostBatches > 0) {
            isDamaged = true;
            batch.roll().forEach(this::apply);
        }
        batch.entries().forEach(this::apply);
        lastSequence = batch.sequence();
    }

    private void apply(ReplicaEntry entry) {
        uncertain.remove(entry.incarnation());
        if (entry.kind() != ReplicaEntry.Kind.ADDS) {
            shares.remove(entry.incarnation());
        }
        if (entry.kind() != ReplicaEntry.Kind.LEAVES) {
            LogShare share = shares.computeIfAbsent(entry.incarnation(), LogShare::new);
            share.lastRecord = entry.lastRecord();
            entry.pieces().forEach(share::add);
        }
    }

    /** Returns all that the log holds for a replica, or null. */
    public @Nullable ReplicaEntry entryOf(long incarnation) {
        LogShare share = shares.get(incarnation);
        return share == null ? null : share.whole();
    }

    SortedMap<Long, LogShare> shares() {
        return shares;
    }

    boolean isDamaged() {
        return isDamaged;
    }
}
