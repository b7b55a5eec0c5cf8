// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code server} and {@code demo} refuse bad options in one line, and leave no directory behind. */
class StartErrorsTest {
    @TempDir
    private Path home;

    @Test
    void incompleteTlsOptionsAndMissingFilesAreNamed() throws IOException {
        String absent = home.resolve("absent.pem").toString();
        assertFails(2, "--member-tls required needs a secret", server("--member-tls", "required"));
        assertFails(2, "--tls-certificate: missing", server("--tls-key", absent));
        assertFails(2, "--tls-ca: missing", server("--tls-certificate", absent, "--tls-key", absent));
        assertFails(2, "'on' is not off, optional or required", server("--member-tls", "on"));
        assertFails(
                4,
                "tls: " + absent + ": no such file",
                server("--tls-certificate", absent, "--tls-key", absent, "--tls-ca", absent));
    }

    @Test
    void demoDeletesItsNewDirectoriesIfAPortIsInUse() throws IOException {
        int port = KvCluster.freePorts(1)[0];
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertFails(
                    1,
                    "port " + taken.getLocalPort(),
                    "demo",
                    "--tls",
                    "--base-port=" + port,
                    "--dir=" + home.resolve("a/b"));
        }
    }

    @Test
    void everyCommandRefusesAPathThatNobodyMeant() throws IOException {
        assertFails(2, "'--data': the path is empty", "server", "--id=n1", "--cluster=n1=127.0.0.1:2", "--data", "");
        assertFails(2, "'--data': the path is empty", "lock", "serve", "--data=");
        assertFails(2, "'--to': the path is empty", "restore", "--to", "");
        assertFails(2, "no shell has expanded", "demo", "--dir", home + "/${USER}");
        assertFails(2, "no shell has expanded", "backup", "--to", home + "/kv-$(date +%F)");
    }

    @Test
    void unrelatedFilesDoNotTurnOffTheChecksOfAFirstStart() throws IOException {
        Files.createDirectory(home.resolve("lost+found"));
        Files.createFile(home.resolve(".keep"));
        CommandRun.of(
                        "server",
                        "--id=n2",
                        "--cluster=n1=127.0.0.1:2",
                        "--advertise=127.0.0.1:3",
                        "--port=1",
                        "--data=" + home)
                .assertFailed(2, "to join a running cluster, use --join");
        CommandRun.of("server", "--id=n1", "--cluster=n1=127.0.0.1:2", "--join", "--port=1", "--data=" + home)
                .assertFailed(2, "--cluster must name another member");
    }

    @Test
    void theFormerOptionToReturnNamesJoin() {
        String advice = "no longer exists; use --join";
        String[] member = {"--id=n1", "--cluster=n1=127.0.0.1:2,n2=127.0.0.1:3", "--data=" + home};
        CommandRun.of("server", "--port=1", member[0], member[1], member[2], "--rejoin")
                .assertFailed(2, advice);
        CommandRun.of("witness", member[0], member[1], member[2], "--rejoin").assertFailed(2, advice);
        CommandRun.of(Map.of("PAXOS_KV_REJOIN", "true"), "server", "--port=1", member[0], member[1], member[2])
                .assertFailed(2, advice);
    }

    @Test
    void failedStartIsOneJsonObjectIfTheLogIsJson() throws IOException {
        String json = "\"message\":\"paxos-kv server: ";
        assertFails(2, json + "--timeout-millis: 0 is outside", server("--log-format", "json", "--timeout-millis=0"));
        assertFails(2, json + "Unknown option", server("--unknown", "--log-format=json"));
    }

    private String[] server(String... options) {
        Stream<String> required =
                Stream.of("server", "--id=n1", "--cluster=n1=127.0.0.1:2", "--port=1", "--data=" + home.resolve("n1"));
        return Stream.concat(required, Stream.of(options)).toArray(String[]::new);
    }

    private void assertFails(int exitCode, String part, String... arguments) throws IOException {
        StringWriter err = new CapturedText();
        assertEquals(
                exitCode,
                Main.commandLine(arguments).setErr(new PrintWriter(err)).execute(arguments),
                err::toString);
        assertEquals(1, err.toString().lines().count(), err::toString);
        assertTrue(err.toString().contains(part), err::toString);
        try (Stream<Path> files = Files.list(home)) {
            assertEquals(List.of(), files.toList());
        }
    }
}
