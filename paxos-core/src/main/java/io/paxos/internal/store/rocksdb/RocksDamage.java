// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.internal.storage.StorageFailureException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Remembers that RocksDB has found damage in an open store. Thread-safe.
 *
 * <p>The node survives a failed query or checkpoint, but stops at a failed commit. An empty file in the store carries
 * the finding to the next start, which would not read the damaged block otherwise.
 */
final class RocksDamage {
    private static final String FILE = "found-damaged";

    private final Path directory;
    private volatile @Nullable RocksDBException found;

    RocksDamage(Path directory) {
        this.directory = directory;
    }

    /** If an earlier process has found damage, reads all blocks. The store may have been repaired since. */
    void verifyIfMarked(RocksSettings settings) throws IOException {
        if (Files.exists(directory.resolve(FILE))) {
            try (RocksDB db = RocksDB.openReadOnly(settings.options, directory.toString())) {
                db.verifyChecksum();
            } catch (RocksDBException damage) {
                throw refusal(damage);
            }
            PortableFiles.deleteIfExists(directory.resolve(FILE));
        }
    }

    void onFailure(RocksDBException failure) {
        if (failure.getStatus() != null && failure.getStatus().getCode() == Status.Code.Corruption && found == null) {
            found = failure;
            try {
                Files.write(directory.resolve(FILE), new byte[0]);
                new FileStorage(directory).force();
            } catch (IOException unmarked) {
                failure.addSuppressed(unmarked);
            }
        }
    }

    void requireNone() throws IOException {
        RocksDBException damage = found;
        if (damage != null) {
            throw refusal(damage);
        }
    }

    /**
     * Returns the failure to open a closed store. RocksDB has one code for a failing disk, missing rights and files.
     */
    static IOException openFailure(RocksDBException cause, Path directory) {
        File[] files = directory.toFile().listFiles();
        boolean isAccessible = files != null
                && Files.isWritable(directory)
                && Stream.of(files).allMatch(File::canRead)
                && Files.exists(directory.resolve("CURRENT"));
        return new StorageFailureException("RocksDB: " + cause.getMessage(), cause, isAccessible && isOfDisk(cause));
    }

    static IOException failure(RocksDBException cause) {
        return new StorageFailureException("RocksDB: " + cause.getMessage(), cause, isOfDisk(cause));
    }

    private static boolean isOfDisk(RocksDBException cause) {
        return cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.IOError;
    }

    private static IOException refusal(RocksDBException damage) {
        return new StorageFailureException(
                "the store is damaged, so replace it. RocksDB: " + damage.getMessage(), damage, false);
    }
}
