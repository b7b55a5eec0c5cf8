// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class LoginOptionsTest {

    @TempDir
    Path home;

    private static ServerLogin read(Map<String, String> environment, String... arguments) {
        return CommandLine.populateCommand(new LoginOptions(), arguments).read(environment);
    }

    /** Returns what the login sends to a server that accepts it. */
    private static String requestOf(ServerLogin login) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> received = CompletableFuture.supplyAsync(() -> {
                try (Socket client = server.accept()) {
                    client.getOutputStream().write("+OK\r\n".getBytes(UTF_8));
                    return new String(client.getInputStream().readAllBytes(), UTF_8);
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
            login.exchange((InetSocketAddress) server.getLocalSocketAddress(), "PING", 30_000);
            return received.join().replace("\r\n", " ").strip();
        }
    }

    @Test
    void optionsTakePrecedenceOverTheEnvironment() throws IOException {
        Map<String, String> environment = Map.of("PAXOS_USER", "a", "PAXOS_PASSWORD", "x y\n");
        Path file = Files.writeString(home.resolve("password"), "\ufeff\u00e9\r\n");
        assertEquals("PING", requestOf(read(Map.of())));
        assertEquals("*3 $4 AUTH $1 a $3 x y PING", requestOf(read(environment)));
        assertEquals(
                "*3 $4 AUTH $1 b $2 \u00e9 PING", requestOf(read(environment, "--user=b", "--password-file=" + file)));
    }

    @Test
    void passwordFileWithoutAUserIsRefused() {
        var refused = assertThrows(IllegalArgumentException.class, () -> read(Map.of(), "--password-file=a"));
        assertEquals("--password-file needs a user; set --user or PAXOS_USER", refused.getMessage());
    }

    @Test
    void userWithoutAPasswordIsRefused() {
        var refused = assertThrows(IllegalArgumentException.class, () -> read(Map.of(), "--user=billing"));
        assertEquals("--user needs a password; set --password-file or PAXOS_PASSWORD", refused.getMessage());
    }
}
