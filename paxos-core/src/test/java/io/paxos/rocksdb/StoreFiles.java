// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Measures open stores. */
final class StoreFiles {
    private StoreFiles() {}

    /** Returns the size of RocksDB's tables below a directory. Hard links to one file count once. */
    static long bytesBelow(Path directory) {
        Map<Object, Long> sizes = new HashMap<>();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (file.toString().endsWith(".sst")) {
                        sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException deletedMeanwhile) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
