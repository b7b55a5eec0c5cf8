// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    void aSecretInPlaceOfItsFileIsNotShown() throws IOException {
        for (String secret : List.of(
                "0f3a9c41d27be8650f3a9c41d27be865",
                "Summer.2027",
                home + "/" + ClusterSecret.generate(),
                "/k9+Zx/Q2mT0aVb7Lr1Ye5Hw8NcU3sDp")) {
            assertEquals(
                    "cannot read the secret: no such file; expected the name of a file, and not its content",
                    assertThrows(IllegalArgumentException.class, () -> SecretOption.read(Path.of(secret)))
                            .getMessage());
        }
    }

    @Test
    void aMissingFileIsNamed() {
        for (Path file : List.of(Path.of("admin.secret"), home.resolve("unmounted/admin"))) {
            assertEquals(
                    "cannot read the secret: " + file + ": no such file",
                    assertThrows(IllegalArgumentException.class, () -> SecretOption.read(file))
                            .getMessage());
        }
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
