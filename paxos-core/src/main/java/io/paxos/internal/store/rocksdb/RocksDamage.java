// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    private static IOException refusal(RocksDBException damage) {
        return new IOException("the store is damaged, so replace it. RocksDB: " + damage.getMessage(), damage);
    }
}
