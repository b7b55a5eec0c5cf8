// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Starts this build on the tables that version 0.6.0 has written with each Jackson. Each row, stored result and event
 * must equal its value in {@link ReleasedRows}, and each row must still take an update.
 */
@Tag("slow")
@Timeout(300)
class ReleasedTablesTest {
    private static final Path ARCHIVE = Path.of("src", "test", "resources", "compatibility", "673c4123-tables.zip");

    /** The major versions of Jackson on an application's class path. With both, version 0.6.0 has used Jackson 3. */
    enum Jacksons {
        ONLY_2(2),
        ONLY_3(3),
        BOTH(2, 3);

        private final List<Integer> versions;

        Jacksons(Integer... versions) {
            this.versions = List.of(versions);
        }

        boolean allows(String jarName) {
            return !jarName.matches("jackson-(?!annotations).*")
                    || versions.stream().anyMatch(version -> jarName.matches("jackson-.*-" + version + "\\..*"));
        }
    }

    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource({
        "jackson-2, ONLY_2, ONLY_2",
        "jackson-2, ONLY_2, ONLY_3",
        "jackson-2, ONLY_2, BOTH",
        "jackson-3, BOTH, ONLY_2",
        "jackson-3, BOTH, ONLY_3",
        "jackson-3, BOTH, BOTH"
    })
    void eachValueIsReadAsItWasStored(String directory, Jacksons writer, Jacksons reader) throws Exception {
        extract(directory);

        try (URLClassLoader application = applicationWith(reader)) {
            assertEquals(Map.of(), differences(application, writer, reader));
        }
    }

    private void extract(String directory) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(ARCHIVE);
                Stream<Path> files = Files.list(archive.getPath(directory))) {
            for (Path file : files.toList()) {
                Files.copy(file, home.resolve(file.getFileName().toString()));
            }
        }
    }

    /** Loads the library again, so that it sees only the given versions of Jackson. */
    private static URLClassLoader applicationWith(Jacksons jacksons) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            File file = new File(entry);
            if (jacksons.allows(file.getName())) {
                urls.add(file.toURI().toURL());
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private Object differences(ClassLoader application, Jacksons writer, Jacksons reader)
            throws ReflectiveOperationException {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(application); // Jackson finds its modules there.
        try {
            return application
                    .loadClass(ReleasedRowsService.class.getName())
                    .getMethod("differences", Path.class, List.class, List.class)
                    .invoke(null, home, writer.versions, reader.versions);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
