// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.FailedCommand;
import io.paxos.FailedCommand.Policy;
import io.paxos.InvalidCommandException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.examples.kv.CommandRun;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.HttpAnswer;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the samples of {@code docs/one-log/manual-skip.md}, and the same commands with bad input. */
@Tag("slow")
class FailedCommandsPageTest {
    private static final MarkdownPage PAGE = MarkdownPage.read("docs/one-log/manual-skip.md");
    private static final byte[] BAD = Codec.STRING.encode("divide 0");

    @TempDir
    Path root;

    private int port;

    @BeforeEach
    void writeSecret() throws IOException {
        Files.writeString(root.resolve("secret"), FailingService.SECRET);
    }

    private AdminServer open(PaxosServer server) throws IOException {
        AdminServer admin = AdminServer.on("127.0.0.1", 0)
                .server(server)
                .secret(FailingService.SECRET)
                .start();
        port = admin.localAddress().getPort();
        return admin;
    }

    private static CommandRun run(String words, String... more) {
        return CommandRun.of(
                Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new));
    }

    private CommandRun send(String words, String... more) {
        Stream<String> connection =
                Stream.of("--server=http://127.0.0.1:" + port, "--secret-file=" + root.resolve("secret"));
        return run(words, Stream.concat(connection, Stream.of(more)).toArray(String[]::new));
    }

    private static String outputOfSample(int index, FailedCommand failed) {
        String sample = PAGE.codeBlocks("console").get(index);
        return sample.substring(sample.indexOf('\n') + 1)
                .replace("5:0", failed.position().toString())
                .replace("0ba972b8", failed.checksum());
    }

    private static TestCluster<FailingService> start(Policy policy) {
        return TestCluster.builder(FailingService::new)
                .voters(1)
                .configure(node -> node.onFailedCommand(policy))
                .start();
    }

    @Test
    @SuppressWarnings("try") // The port only has to stay open.
    void oneRequestSkipsASeries() throws Exception {
        try (var cluster = start(Policy.WAIT);
                AdminServer admin = open(cluster.node(1))) {
            PaxosNode node = cluster.node(1);
            var results = node.submitAll(Collections.nCopies(5, BAD), TIMEOUT);
            eventually("the failure", () -> node.failedCommand().isPresent());
            FailedCommand failed = node.failedCommand().orElseThrow();
            String skip = "command skip " + failed.position() + " " + failed.checksum() + " --series";
            send(skip + " --force").assertFailed(2, "--series never uses force");

            send(skip).assertSucceeded();

            assertInstanceOf(
                    InvalidCommandException.class,
                    assertThrows(CompletionException.class, results.get(4)::join)
                            .getCause());
        }
    }

    @Test
    @SuppressWarnings("try")
    void aStoppedNodeShowsItsCommandAndSkipsItAfterARestart() throws Exception {
        try (var cluster = TestCluster.of(1, FailingService::new)) {
            String data = "--data=" + cluster.directory(1);
            run("command show", data).assertFailed(1, "holds no failed command");
            var _ = cluster.node(1).execute(BAD);
            assertTrue(cluster.node(1).awaitEnd().failed());
            cluster.stop(cluster.node(1));
            FailedCommand failed = FailedCommand.readFrom(cluster.directory(1)).orElseThrow();
            assertEquals(outputOfSample(0, failed), run("command show", data).assertSucceeded());
            run("command show --group 1", data).assertFailed(1, "is not the directory of a host");

            PaxosNode node = cluster.start(1);
            try (AdminServer admin = open(node)) {
                eventually("the failure", () -> HttpAnswer.get(port, "/").is(200, "All voters have failed there"));
                assertFalse(HttpAnswer.get(port, "/").body().contains("by zero"));
                assertEquals(outputOfSample(0, failed), send("command show").assertSucceeded());
                String skip = "command skip " + failed.position() + " " + failed.checksum();
                run(skip, "--server=http://127.0.0.1:" + port).assertFailed(1, "needs the secret");
                send(skip + " --group 1").assertFailed(1, "this server has one log");
                send("command skip 9:9 00000000").assertFailed(1, "and the checksum " + failed.checksum());

                assertEquals(outputOfSample(1, failed), send(skip).assertSucceeded());

                node.awaitReady(TIMEOUT);
                send(skip).assertSucceeded();
                send("command show").assertFailed(1, "nothing waits at a failed command");
                String metrics = HttpAnswer.get(port, "/metrics").body();
                assertTrue(metrics.matches("(?s).*\npaxos_skips_total\\{[^}]*} 1(\\.0)?\n.*"), metrics);
            }
        }
    }

    @Test
    void theJavaSampleSkipsTheCommand() {
        String source =
                MarkdownPage.contentOf(Path.of("src/test/java/io/paxos/examples/manual/FailedCommandsPageTest.java"));
        assertTrue(source.replaceAll("\\s", "")
                .contains(PAGE.codeBlocks("java").get(0).replaceAll("\\s", "")));
        try (var cluster = start(Policy.WAIT)) {
            PaxosNode node = cluster.node(1);
            CompletableFuture<byte[]> result = node.submit(BAD);
            eventually("the failure", () -> node.failedCommand().isPresent());

            FailedCommand failed = node.failedCommand().orElseThrow();
            String command = Codec.STRING.decode(failed.commands().get(0));
            node.skipCommand(failed.position(), failed.checksum()).join();

            assertEquals("divide 0", command);
            assertEquals(
                    InvalidCommandException.class,
                    assertThrows(CompletionException.class, result::join)
                            .getCause()
                            .getClass());
        }
    }

    @Test
    @SuppressWarnings("try")
    void aHostShowsEachGroupAndAcceptsTheCommandThatItAdvises() throws Exception {
        try (var cluster = TestHostCluster.builder(group -> new FailingService())
                        .hosts(1)
                        .groups(3)
                        .start();
                AdminServer admin = open(cluster.host(1))) {
            PaxosHost<?> host = cluster.host(1);
            byte[] large = Codec.STRING.encode("divide 0\n\"\\x41\u001b[2J" + "ä".repeat(200_000));
            var unusedFirst = host.log(1).execute(BAD);
            var unusedThird = host.log(3).execute(large);
            eventually(
                    "the advice",
                    () -> host.failedGroups().values().stream()
                                    .filter(reason -> reason.contains("All voters"))
                                    .count()
                            == 2);

            String data = "--data=" + cluster.directory(1);
            String listed = send("command show").assertSucceeded();
            assertTrue(listed.matches("group: 1\n[ -~\n]*\n\ngroup: 3\n[ -~\n]* more bytes\n"), listed);
            assertEquals(listed, run("command show", data).assertSucceeded());
            send("command show --group 3", "--out=" + root.resolve("sent")).assertSucceeded();
            run("command show --group 3", data, "--out=" + root.resolve("read")).assertSucceeded();
            assertArrayEquals(large, Files.readAllBytes(root.resolve("sent")));
            assertArrayEquals(large, Files.readAllBytes(root.resolve("read")));
            if (root.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                assertEquals(
                        "rw-------",
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("read"))));
            }
            send("command show --group 1", "--out=" + root.resolve("sent")).assertFailed(1, "--out: ");
            send("command show", "--out=" + root.resolve("all")).assertFailed(2, "--out needs --group");
            send("command show --group 2").assertFailed(1, "nothing waits");
            send("command skip 5:0 00000000")
                    .assertFailed(1, "name the group with --group; the waiting groups are [1, 3]");
            send("command skip 5:0 00000000 --group 9").assertFailed(1, "no replica of group 9 runs here");
            send("command skip 5:0 00000000 --group 2 --force").assertFailed(1, "does not wait at a failed command");

            String page = HttpAnswer.get(port, "/").body();
            assertFalse(page.contains("by zero") || page.contains("divide"));
            for (String advised : MarkdownPage.findAll(
                    "`(command skip [^`]+)`", HttpAnswer.get(port, "/ready").body())) {
                assertTrue(page.contains(advised), advised);
                send(advised).assertSucceeded();
            }
            eventually(
                    "all groups serve",
                    () -> host.failedGroups().isEmpty() && host.groups().size() == 3);
        }
    }

    @Test
    void badArgumentsAndSilentServersHaveTheirExitCodes() throws Exception {
        port = Ports.free();
        run("command").assertFailed(2, "a command is missing: show or skip");
        run("command show").assertFailed(2, "name either --server or --data");
        run("command show", "--data=" + root).assertFailed(1, "holds no log of a node");
        run("command skip 5:0 0ba972b8").assertFailed(2, "--server: name one admin port");
        run("server --on-failed-command retry").assertFailed(2, "--on-failed-command");
        send("command show --group 0").assertFailed(2, "--group");
        send("command skip 5 0ba972b8").assertFailed(2, "expected a position and a checksum");
        send("command skip 5:0 0ba972b").assertFailed(2, "expected a position and a checksum");
        send("command skip 5:0 0ba972b8").assertFailed(1, "cannot connect");

        CompletableFuture<CommandRun> skip;
        Socket accepted;
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = listener.getLocalPort();
            skip = CompletableFuture.supplyAsync(() -> send("command skip 5:0 0ba972b8"));
            accepted = listener.accept();
        }
        accepted.close();
        skip.join().assertFailed(3, "the outcome is unknown");
    }
}
