// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.base.PlainText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretOptionTest {

    @TempDir
    Path home;

    @Test
    void aByteOrderMarkIsIgnored() throws IOException {
        assertEquals("word\r\n", SecretOption.read(Files.writeString(home.resolve("secret"), "\ufeffword\r\n")));
    }

    @Test
    void utf16IsNamed() throws IOException {
        Path file = Files.writeString(home.resolve("secret"), "word", StandardCharsets.UTF_16LE);
        assertEquals(
                file + ": " + PlainText.NOT_UTF_8,
                assertThrows(IllegalArgumentException.class, () -> SecretOption.read(file))
                        .getMessage());
    }
}
