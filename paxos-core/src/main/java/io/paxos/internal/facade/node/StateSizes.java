// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.snapshot.StoreArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Estimates the size of the state in a node's directory. */
public final class StateSizes {
    private StateSizes() {}

    /** Returns the bytes of the store, or else those of the largest snapshot. */
    public static long of(Path directory) throws IOException {
        if (!DirectoryProbes.hasStore(directory)) {
            return sizesIn(directory, "snapshot-").max().orElse(0);
        }
        var stores = DirectoryProbes.storesIn(directory);
        return sizesIn(stores.resolve(StoreArchive.newestIn(stores)), "").sum();
    }

    /** A file that the running node deletes meanwhile counts as empty. */
    private static LongStream sizesIn(Path directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith(prefix)).toList().stream()
                    .mapToLong(file -> file.toFile().length());
        }
    }
}
