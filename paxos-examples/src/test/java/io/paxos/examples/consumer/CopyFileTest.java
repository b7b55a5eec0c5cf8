// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyFileTest {

    private Path path;

    @BeforeEach
    void choosePath(@TempDir Path home) {
        path = home.resolve("copy");
    }

    @Test
    void anEmptyPageIsStoredOnlyIfItAdvancesThePosition() throws IOException {
        try (CopyFile file = open()) {
            assertEquals(Optional.empty(), file.next());
            file.append(List.of(entry(1, "tea")), at(2));
            file.append(List.of(), at(2));
            file.append(List.of(), at(5));
        }
        assertEquals(
                "# paxos log copy 1\ntea\n# next 2:0\n# next 5:0\n",
                Files.readString(path).replaceAll(" crc32c \\w{8}", ""));
        try (CopyFile file = open()) {
            assertEquals(Optional.of(at(5)), file.next());
        }
    }

    @Test
    void aCopyThatIsCutAtAnyByteContinuesToTheSameContent() throws IOException {
        byte[] whole = complete();
        for (int length = 0; length <= whole.length; length++) {
            Files.write(path, Arrays.copyOf(whole, length));
            assertArrayEquals(whole, complete(), "cut at " + length);
        }
    }

    @Test
    void aLastBlockWithLostBytesIsCut() throws IOException {
        complete();
        String whole = Files.readString(path);
        Files.writeString(path, whole.replace("milk", "\0\0\0\0"));
        try (CopyFile file = open()) {
            assertEquals(Optional.of(at(3)), file.next());
        }
        assertEquals(whole.substring(0, whole.indexOf("milk")), Files.readString(path));
    }

    @Test
    void damageBeforeTheLastBlockIsRefused() throws IOException {
        complete();
        assertRefused(
                Files.readString(path).replace("tea", "sea"),
                " is damaged between bytes 19 and 56; restore it, or choose a new file");
    }

    @Test
    void anotherFileIsRefused() throws IOException {
        assertRefused("notes\n", " is not a copy of a log; choose a new file");
    }

    private void assertRefused(String content, String reason) throws IOException {
        Files.writeString(path, content);
        assertEquals(path + reason, assertThrows(IOException.class, this::open).getMessage());
        assertEquals(content, Files.readString(path));
    }

    /** Appends those of two pages that the file lacks, and returns its content. */
    private byte[] complete() throws IOException {
        try (CopyFile file = open()) {
            if (file.next().isEmpty()) {
                file.append(List.of(entry(1, "tea"), entry(2, "café")), at(3));
            }
            if (file.next().equals(Optional.of(at(3)))) {
                file.append(List.of(entry(3, "milk")), at(4));
            }
        }
        return Files.readAllBytes(path);
    }

    private CopyFile open() throws IOException {
        return CopyFile.open(path, entry -> new String(entry.command(), UTF_8));
    }

    private static Entry entry(long slot, String text) {
        return new Entry(at(slot), 0, SessionId.NONE, text.getBytes(UTF_8));
    }

    private static Position at(long slot) {
        return new Position(slot, 0);
    }
}
