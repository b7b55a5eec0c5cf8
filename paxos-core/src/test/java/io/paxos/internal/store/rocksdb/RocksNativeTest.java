// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksNativeTest {
    private static final String LIBRARY = "librocksdbjni-win64.dll";

    @TempDir
    Path temporary;

    private void create(String directory, String... files) throws IOException {
        for (String file : files) {
            Path path = temporary.resolve(directory).resolve(file);
            Files.createDirectories(path.getParent());
            Files.createFile(path);
        }
    }

    @Test
    void onlyTheLibrariesOfEndedProcessesAreDeleted() throws IOException {
        create("paxos-rocksdb-ended", LIBRARY, "loaded");
        create("paxos-rocksdb-unpacking", LIBRARY);
        create("paxos-rocksdb-running", LIBRARY + "/undeletable", "loaded");
        create("foreign", LIBRARY, "loaded");

        RocksNative.deleteUnusedCopies(temporary.toFile());

        FileTree tree = new FileTree(temporary);
        assertEquals(List.of("foreign", "paxos-rocksdb-running", "paxos-rocksdb-unpacking"), tree.names());
        assertEquals(List.of(LIBRARY), tree.list("paxos-rocksdb-unpacking"));
        assertEquals(List.of(LIBRARY + "/", LIBRARY + "/undeletable", "loaded"), tree.list("paxos-rocksdb-running"));
    }
}
