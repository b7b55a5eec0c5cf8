// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilePoolTest {
    @TempDir
    Path home;

    private final List<String> calls = new ArrayList<>();
    private final FilePool pool = new FilePool(2);
    private boolean forceFails;
    private int descriptors;
    private int descriptorsMax = Integer.MAX_VALUE;
    private Storage directory;

    @BeforeEach
    void createDirectory() {
        directory = pool.viewOf(new FileStorage(home) {
            @Override
            public StorageFile create(String name) throws IOException {
                return new RecordedFile(name, super.create(name));
            }

            @Override
            public StorageFile openToWrite(String name) throws IOException {
                if (descriptors >= descriptorsMax) {
                    throw new IOException("Too many open files");
                }
                return new RecordedFile(name, super.openToWrite(name));
            }
        });
    }

    private static void append(StorageFile file, char letter) throws IOException {
        file.write(ByteBuffer.wrap(new byte[] {(byte) letter}), file.size());
    }

    private void closeAll() {
        pool.closeIdle();
        pool.closeIdle();
    }

    @Test
    void aFileOpensUnderItsNewNameAfterAnOptionalRename() throws IOException {
        try (StorageFile file = directory.create("spare")) {
            assertTrue(directory.tryRename("spare", "segment"));
            closeAll();
            append(file, 'x');
        }
        assertEquals("x", Files.readString(home.resolve("segment")));
    }

    @Test
    void theLeastRecentlyUsedFileIsClosedAndOpensUnderItsNewName() throws IOException {
        try (StorageFile a = directory.create("a");
                StorageFile b = directory.create("b")) {
            append(b, 'x');
            assertEquals(0, a.size());
            directory.create("c").close();
            assertEquals(List.of("force b", "close b", "close c"), calls);

            directory.rename("b", "d");
            pool.closeIdle();
            append(b, 'y');
            pool.closeIdle();
            assertEquals(List.of("force b", "close b", "close c", "close a"), calls);
            assertEquals("xy", Files.readString(home.resolve("d")));
        }
        assertEquals(0, descriptors);
    }

    @Test
    void aWriteThatIsLostWhileItsFileIsClosedFailsEveryLaterForce() throws IOException {
        try (StorageFile file = directory.create("a")) {
            append(file, 'x');
            forceFails = true;
            closeAll();
            forceFails = false;

            assertEquals(0, descriptors);
            assertThrows(IOException.class, file::force);
            assertThrows(IOException.class, file::force);
        }
    }

    @Test
    void aFileThatWasReplacedMeanwhileIsNotWritten() throws IOException {
        try (StorageFile file = directory.create("a")) {
            closeAll();
            Files.writeString(home.resolve("a"), "other");

            assertEquals(
                    "the file a was deleted, replaced or changed",
                    assertThrows(IOException.class, () -> append(file, 'x')).getMessage());
        }
    }

    @Test
    void withoutFreeDescriptorsAFileTakesThoseOfAnother() throws IOException {
        try (StorageFile a = directory.create("a");
                StorageFile b = directory.create("b")) {
            closeAll();
            descriptorsMax = 1;
            append(a, 'x');
            append(b, 'y');

            assertEquals(List.of("close a", "close b", "force a", "close a"), calls);
        }
    }

    private final class RecordedFile implements StorageFile {
        private final String name;
        private final StorageFile file;

        RecordedFile(String name, StorageFile file) {
            this.name = name;
            this.file = file;
            descriptors++;
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            return file.write(source, position);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void force() throws IOException {
            calls.add("force " + name);
            if (forceFails) {
                throw new IOException("planted");
            }
        }

        @Override
        public void close() throws IOException {
            calls.add("close " + name);
            descriptors--;
            file.close();
        }
    }
}
