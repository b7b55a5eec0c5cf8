// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command {@code secret}, and the starts that need its result. */
class SecretCommandTest {
    @TempDir
    private Path home;

    @Test
    void eachCallPrintsOneNewSecret() throws IOException {
        String printed = CommandRun.of("secret").assertSucceeded();
        assertEquals(1, printed.lines().count());
        assertEquals(1, ClusterSecret.parse("output", printed).cas().size());
        assertNotEquals(printed, CommandRun.of("secret").assertSucceeded());
    }

    @Test
    void theFileBelongsToItsOwnerAndIsNeverReplaced() throws IOException {
        Path file = home.resolve("cluster.secret");
        assertEquals("", CommandRun.of("secret", "--out=" + file).assertSucceeded());
        if (home.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
        String first = Files.readString(file);
        CommandRun.of("secret", "--out=" + file).assertFailed(1, "exists already");
        CommandRun.of("secret", "--public=" + file, "--out=" + file).assertFailed(1, "exists already");
        assertEquals(first, Files.readString(file));
    }

    @Test
    void aMisplacedSecretIsNotShown() throws IOException {
        CommandRun.of("secret", ClusterSecret.generate()).assertFailed(2, "'paxos-secret-...'");
    }

    @Test
    void thePublicPartNamesEachEntryInBothFormats() throws IOException {
        String two = ClusterSecret.generate() + "\n" + ClusterSecret.generate();
        Path file = Files.writeString(home.resolve("cluster.secret"), two);
        var cas = ClusterSecret.parse("two", two).cas();
        String line = CommandRun.of("secret", "--public=" + file).assertSucceeded();
        assertEquals(cas, ClusterSecret.parsePublicPart("output", line));
        Path pem = home.resolve("cluster.pem");
        CommandRun.of("secret", "--public=" + file, "--pem", "--out=" + pem).assertSucceeded();
        assertEquals(cas, PemFile.read(pem).certificates());
        CommandRun.of("secret", "--pem").assertFailed(2, "--pem needs --public");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server --port=1 --store=disk",
                "server --port=1 --groups=2 --replicas=1",
                "witness",
                "witness --groups=2",
                "lock serve --port=1"
            })
    void aReachableMemberPortNeedsAUsableSecretBeforeTheDirectoryExists(String command) throws IOException {
        start(command)
                .assertFailed(
                        4,
                        "`paxos-kv secret --out cluster.secret`, and give the same file to each node"
                                + " with --cluster-secret-file");
        Path file = home.resolve("cluster.secret");
        start(command, "--cluster-secret-file=" + file)
                .assertFailed(4, "--cluster-secret-file: " + file + ": no such file");
        Files.writeString(file, ClusterSecret.generate().substring(0, 300));
        start(command, "--cluster-secret-file=" + file).assertFailed(4, "the secret is incomplete or damaged");
        start(command, "--cluster-secret-file=" + file, "--tls-certificate=" + file)
                .assertFailed(2, "exclude each other");
        assertFalse(Files.exists(home.resolve("data")));
    }

    private CommandRun start(String command, String... options) {
        String[] node = {"--id=n1", "--cluster=n1=192.0.2.1:2", "--data=" + home.resolve("data")};
        return CommandRun.of(
                Stream.of(command.split(" "), node, options).flatMap(Stream::of).toArray(String[]::new));
    }
}
