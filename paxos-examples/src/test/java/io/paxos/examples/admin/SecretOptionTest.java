// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretOptionTest {

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkSelectsTheEncoding(String charset) throws IOException {
        Path file = Files.writeString(home.resolve("secret"), "\ufeffword\r\n", Charset.forName(charset));
        assertEquals("word\r\n", SecretOption.read(file));
    }

    @Test
    void utf16WithoutAMarkIsNamed() throws IOException {
        Path file = Files.writeString(home.resolve("secret"), "word", StandardCharsets.UTF_16LE);
        assertEquals(
                file + " is not UTF-8; save the file as UTF-8",
                assertThrows(IllegalArgumentException.class, () -> SecretOption.read(file))
                        .getMessage());
    }
}
