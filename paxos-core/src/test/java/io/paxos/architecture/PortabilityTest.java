// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Windows cannot open a directory, and refuses to rename or delete a file that another program reads. Only
 * {@code io.paxos.internal.storage} knows these rules, so the main code of all modules must use its operations.
 */
class PortabilityTest {
    private static final Pattern RAW_OPERATION = Pattern.compile("\\bFileChannel(\\.|::)open\\b"
            + "|\\bFiles(\\.|::)(move|delete|deleteIfExists|newByteChannel|createLink|createSymbolicLink)\\b"
            + "|(\\.|::)renameTo\\b|new RandomAccessFile\\b");

    /** The benchmarks measure the operating system itself, and need Linux. */
    private static final Pattern EXEMPT_PACKAGE = Pattern.compile("io.paxos.(internal.storage|examples.bench)\\W");

    @Test
    void onlyTheStorageLayerOpensChannelsRenamesAndDeletes() throws IOException {
        Set<String> users = new TreeSet<>();
        for (String module : Repository.MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!EXEMPT_PACKAGE.matcher(file.toString()).find()
                            && RAW_OPERATION.matcher(Files.readString(file)).find()) {
                        users.add(file.getFileName().toString());
                    }
                }
            }
        }
        assertEquals(Set.of(), users, "use FileStorage, FileTree or PortableFiles");
    }
}
