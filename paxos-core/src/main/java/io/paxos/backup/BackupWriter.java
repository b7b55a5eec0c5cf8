// SPDX-License-Identifier: Apache-2.0
package io.paxos.backup;

import io.paxos.journal.SurvivingLog;
import io.paxos.model.ClusterId;
import io.paxos.model.SnapshotId;
import io.paxos.snapshot.SnapshotCopy;
import io.paxos.snapshot.SnapshotException;
import io.paxos.snapshot.SnapshotSource;
import io.paxos.storage.ChannelFile;
import io.paxos.storage.FileStorage;
import io.paxos.storage.Storage;
import io.paxos.storage.StorageOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Implements {@link io.paxos.Backup#copy}. A backup is a snapshot whose header also names the cluster. */
public final class BackupWriter {
    private final Storage storage;
    private final ClusterId cluster;
    private final BackupObserver observer;

    private interface CopyAttempt {
        SnapshotId run(SnapshotSource source) throws IOException;
    }

    /** @param storage the directory of a running or stopped node */
    public BackupWriter(Storage storage, BackupObserver observer) throws IOException {
        this.storage = storage;
        this.cluster = SurvivingLog.ownerOf(storage).cluster();
        this.observer = observer;
    }

    /**
     * Replaces the target atomically.
     *
     * @param directory the path of the node's directory, which must not contain the target
     */
    public SnapshotId writeToFile(Path directory, Path target) throws IOException {
        Path parent = checkedParentOf(directory, target);
        return copyNewest(source -> {
            Path temporary = Files.createTempFile(parent, "backup-", ".new"); // has mode 0600
            temporary.toFile().deleteOnExit(); // in case a signal ends the process
            try (OutputStream out =
                    new StorageOutputStream(new ChannelFile(FileChannel.open(temporary, StandardOpenOption.WRITE)))) {
                SnapshotId id = write(source, out, target.toString(), 0);
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
                new FileStorage(parent).force();
                return id;
            } finally {
                Files.deleteIfExists(temporary);
            }
        });
    }

    /**
     * Returns the target's parent directory, with symbolic links resolved. Refuses a target that a backup must not
     * replace.
     */
    private static Path checkedParentOf(Path directory, Path target) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        if (parent == null || Files.isSymbolicLink(target) || (Files.exists(target) && !Files.isRegularFile(target))) {
            throw new IOException(target + " is not a regular file");
        }
        if (!Files.isDirectory(parent)) {
            throw new IOException(parent + " is not a directory");
        }
        if (Files.isSameFile(parent, directory)) {
            throw new IOException(target + " is in the node's directory; choose a place on another disk");
        }
        return parent.toRealPath();
    }

    /** Verifies the snapshot, and then writes it. The stream is flushed and stays open. */
    public SnapshotId writeToStream(OutputStream out) throws IOException {
        return copyNewest(source -> {
            source.verify(bytes -> observer.progress(bytes, 2 * source.bytes()));
            try {
                return write(source, out, "(stream)", source.bytes());
            } catch (SnapshotException failed) {
                // The stream already holds some bytes, so no other snapshot may be tried.
                throw new IOException(failed.getMessage(), failed);
            }
        });
    }

    private SnapshotId write(SnapshotSource source, OutputStream out, String name, long bytesBefore)
            throws IOException {
        SnapshotCopy copy = new SnapshotCopy(source.meta().withCluster(cluster), out, name);
        source.copyTo(copy, bytes -> observer.progress(bytesBefore + bytes, bytesBefore + source.bytes()));
        SnapshotId id = copy.finish();
        out.flush();
        return id;
    }

    /** Lists the directory for each attempt, because a running node replaces its snapshots. */
    private SnapshotId copyNewest(CopyAttempt attempt) throws IOException {
        List<Long> damagedSlots = new ArrayList<>();
        while (true) {
            long slot = newestExcept(damagedSlots);
            try (SnapshotSource source = SnapshotSource.open(storage, SnapshotSource.fileOf(slot))) {
                SnapshotId id = attempt.run(source);
                damagedSlots.forEach(each -> observer.warning(
                        "the snapshot of slot " + each + " is damaged; copied the one of slot " + slot));
                return id;
            } catch (SnapshotException failed) {
                if (failed.kind() == SnapshotException.Kind.DAMAGED) {
                    damagedSlots.add(slot);
                } else if (!(failed.getCause() instanceof NoSuchFileException)
                        || SnapshotSource.slotsIn(storage).contains(slot)) {
                    throw failed;
                }
            }
        }
    }

    private long newestExcept(List<Long> damagedSlots) throws IOException {
        for (long slot : SnapshotSource.slotsIn(storage)) {
            if (!damagedSlots.contains(slot)) {
                return slot;
            }
        }
        throw new IOException(
                storage + (damagedSlots.isEmpty() ? " holds no snapshot yet" : " holds only damaged snapshots")
                        + "; take one with --server or PaxosNode.snapshot()");
    }
}
