// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.storage.StorageFailureException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksFailureTest {

    private static boolean mayPass(RocksMemory memory, Path directory) {
        return assertThrows(StorageFailureException.class, () -> new RocksStore(memory).open(directory))
                .mayPass();
    }

    @Test
    void aLockMayPassButDamageLasts(@TempDir Path directory) throws IOException {
        RocksNative.load();
        try (RocksMemory memory = RocksMemory.ofOneStore(8 << 20, 64)) {
            RocksStore store = new RocksStore(memory);
            store.createIfEmpty(directory, new byte[] {1}, new byte[] {1});
            store.open(directory);
            assertTrue(mayPass(memory, directory));
            store.close();

            Files.writeString(directory.resolve("CURRENT"), "damaged");
            assertFalse(mayPass(memory, directory));
            Files.delete(directory.resolve("CURRENT"));
            assertFalse(mayPass(memory, directory));
        }
    }
}
