// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import io.paxos.internal.storage.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Creates and verifies copies of an open store. Several threads may copy the same store. */
final class RocksCopies {
    private static final long VERIFICATION_CACHE_BYTES = 8 << 20;
    private static final int VERIFICATION_FILES = 32;

    private RocksCopies() {}

    /** Flushes the store, and creates a copy from hard links. */
    static void link(RocksDB db, Path emptyDirectory) throws IOException, RocksDBException {
        Path staging = emptyDirectory.resolve("staging"); // RocksDB insists on creating the directory
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(staging.toString());
        }
        for (Path file : filesIn(staging)) {
            PortableFiles.rename(file, emptyDirectory.resolve(staging.relativize(file)));
        }
        PortableFiles.deleteIfExists(staging);
    }

    /** Reads all blocks of a closed store. */
    static void verify(Path directory) throws RocksDBException {
        try (RocksSettings settings = verificationSettings();
                RocksDB copy = RocksDB.openReadOnly(settings.options, directory.toString())) {
            copy.verifyChecksum();
        }
    }

    /** Has its own cache, because a verification reads every block. */
    static RocksSettings verificationSettings() {
        return new RocksSettings(RocksMemory.ofOneStore(VERIFICATION_CACHE_BYTES, VERIFICATION_FILES));
    }

    static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
