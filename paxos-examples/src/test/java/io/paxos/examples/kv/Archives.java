// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Reads zip and jar files. */
final class Archives {

    private Archives() {}

    static List<String> fileNames(ZipFile archive) {
        return archive.stream()
                .filter(entry -> !entry.isDirectory())
                .map(ZipEntry::getName)
                .toList();
    }

    static byte[] read(ZipFile archive, String name) throws IOException {
        ZipEntry entry = archive.getEntry(name);
        assertNotNull(entry, archive.getName() + " lacks " + name);
        try (InputStream in = archive.getInputStream(entry)) {
            return in.readAllBytes();
        }
    }

    static void extract(Path zip, Path directory) throws IOException {
        try (ZipFile archive = new ZipFile(zip.toFile())) {
            for (String name : fileNames(archive)) {
                Path file = directory.resolve(name).normalize();
                assertTrue(file.startsWith(directory), name);
                Files.createDirectories(file.getParent());
                Files.write(file, read(archive, name));
            }
        }
    }
}
