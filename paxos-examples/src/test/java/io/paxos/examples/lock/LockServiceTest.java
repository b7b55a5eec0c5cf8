// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeStartException;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.kv.CapturedText;
import io.paxos.examples.kv.CommandSetup;
import io.paxos.examples.lockcli.LockCli;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Three nodes of the lock service in this JVM, over real sockets. */
@Tag("slow")
@Timeout(120)
class LockServiceTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LONG_LEASE = Duration.ofMinutes(10);
    private static final Duration SHORT_LEASE = Duration.ofMillis(300);

    @TempDir
    Path home;

    private final List<LockServer> servers = new ArrayList<>();

    /** Retries the start, because another socket may take a free port before the server binds it. */
    @BeforeEach
    void start() throws IOException {
        for (int attempt = 1; servers.size() < 3; attempt++) {
            try {
                startAll();
            } catch (NodeStartException taken) {
                if (attempt == 5 || !String.valueOf(taken.getMessage()).contains("cannot bind")) {
                    throw taken;
                }
                stop();
                servers.clear();
            }
        }
        servers.forEach(server -> server.node().awaitReady(PATIENCE));
    }

    private void startAll() throws IOException {
        Path directories = Files.createTempDirectory(home, "attempt");
        int[] ports = {Ports.free(), Ports.free(), Ports.free()};
        ClusterOption cluster = ClusterOption.parse(
                "n1=127.0.0.1:" + ports[0] + ",n2=127.0.0.1:" + ports[1] + ",n3=127.0.0.1:" + ports[2]);
        for (int i = 1; i <= 3; i++) {
            servers.add(LockServer.start(
                    LockServer.nodeOf("locks", new NodeId(i), cluster.addressTexts(), directories.resolve("n" + i)),
                    "127.0.0.1",
                    0));
        }
    }

    @AfterEach
    void stop() {
        servers.forEach(LockServer::close);
    }

    private LockClient client(String owner) {
        PaxosClientBuilder builder = PaxosClient.builder();
        servers.forEach(server -> builder.address("127.0.0.1", server.clientPort()));
        return new LockClient(builder.connect(), owner);
    }

    /**
     * Shows why fencing tokens are needed. A holds the lock and pauses for longer than its lease, for example in a
     * garbage collection. B acquires the lock and does its work. A then resumes writing, unaware that its lease has
     * expired.
     */
    @Test
    void writeOfAHolderThatWasPausedIsRefusedByWhoChecksTheToken() throws Exception {
        FencedStorage checks = new FencedStorage();
        List<String> believes = new ArrayList<>();
        try (LockClient a = client("A");
                LockClient b = client("B")) {
            Lease leaseOfA = a.acquire("report", SHORT_LEASE, Duration.ZERO).orElseThrow();
            assertTrue(checks.append(leaseOfA.token(), "A begins"));
            believes.add("A begins");

            Lease leaseOfB = b.acquire("report", LONG_LEASE, PATIENCE).orElseThrow();
            assertTrue(leaseOfB.token().compareTo(leaseOfA.token()) > 0);
            for (String line : List.of("B begins", "B ends")) {
                assertTrue(checks.append(leaseOfB.token(), line));
                believes.add(line);
            }

            believes.add("A ends");
            assertFalse(checks.append(leaseOfA.token(), "A ends"));
            assertEquals(List.of("A begins", "B begins", "B ends"), checks.lines());
            assertEquals(List.of("A begins", "B begins", "B ends", "A ends"), believes, "unfenced writes overlap");

            assertTrue(a.renew(leaseOfA, LONG_LEASE).isEmpty(), "A cannot renew its lease");
            assertFalse(a.release("report", leaseOfA.token()));
            assertEquals("B", a.holder("report").owner());
        }
    }

    @Test
    void lockGoesOnToWhoWaitsForItWhenItIsReleased() throws Exception {
        try (LockClient a = client("A");
                LockClient b = client("B")) {
            Lease first = a.acquire("door", LONG_LEASE, Duration.ZERO).orElseThrow();
            assertTrue(first.seemsInForce());
            assertTrue(b.acquire("door", LONG_LEASE, Duration.ZERO).isEmpty());
            Lease renewed = a.renew(first, LONG_LEASE).orElseThrow();
            assertEquals(first.token(), renewed.token());
            assertTrue(a.release("door", first.token()));
            Lease second = b.acquire("door", LONG_LEASE, PATIENCE).orElseThrow();
            assertTrue(second.token().compareTo(first.token()) > 0);
        }
    }

    @Test
    void commandLineAcquiresWatchesAndReleases() {
        String where = servers.stream()
                .map(server -> "127.0.0.1:" + server.clientPort())
                .collect(Collectors.joining(","));
        Run acquired = run("acquire", "backup", "--servers", where, "--owner", "me", "--lease-millis", "600000");
        assertEquals(0, acquired.code, acquired.err);
        String token = acquired.out.strip();

        Run again = run("acquire", "backup", "--servers", where);
        assertEquals(3, again.code);
        assertEquals("lock backup is held by me", again.err.strip());

        Run watched = run("watch", "backup", "--servers", where, "--changes", "1");
        assertEquals("backup is held by me under token " + token, watched.out.strip());

        assertEquals(0, run("release", "backup", token, "--servers", where).code);
        assertEquals(3, run("release", "backup", token, "--servers", where).code);
        Run ownerOfWatch = run("watch", "backup", "--servers", where, "--owner", "me");
        assertEquals(2, ownerOfWatch.code);
        assertTrue(ownerOfWatch.err.contains("--owner"), ownerOfWatch.err);
        assertTrue(run("release", "backup", token, "--servers", where, "--owner", "me")
                .err
                .contains("has no effect"));
        assertTrue(run("acquire", "backup", "--servers", where, "--lease-millis", "5")
                .err
                .contains("--lease-millis: 5"));

        Run wrong = run("release", "backup", "yesterday", "--servers", where);
        assertEquals(2, wrong.code);
        assertTrue(wrong.err.contains("token: 'yesterday' is not of the form 17:0"), wrong.err);
    }

    @Test
    void watchSeesALeaseExpireOnAnIdleService() throws Exception {
        String where = servers.stream()
                .map(server -> "127.0.0.1:" + server.clientPort())
                .collect(Collectors.joining(","));
        assertEquals(0, run("acquire", "door", "--servers", where, "--lease-millis", "200").code);

        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!run("watch", "door", "--servers", where, "--changes", "1")
                .out
                .strip()
                .equals("door is free")) {
            assertTrue(System.nanoTime() - deadline < 0, "the lease still appears to be held");
        }
    }

    @Test
    void runningWatchPrintsAnAcquisitionAndItsExpiry() throws Exception {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        PrintWriter out = new PrintWriter(new CapturedText()) {
            @Override
            public void println(String line) {
                lines.add(line);
            }
        };
        String where = "127.0.0.1:" + servers.get(0).clientPort();
        CompletableFuture<Integer> exitCode =
                CompletableFuture.supplyAsync(() -> CommandSetup.applyTo(new CommandLine(new LockCli()))
                        .setOut(out)
                        .execute("watch", "door", "--servers", where, "--changes", "3"));
        assertEquals("door is free", lines.take());
        try (LockClient owner = client("me")) {
            Lease lease = owner.acquire("door", SHORT_LEASE, Duration.ZERO).orElseThrow();
            assertEquals("door is held by me under token " + lease.token(), lines.take());
        }
        assertEquals("door is free", lines.take());
        assertEquals(0, exitCode.get());
    }

    @Test
    void commandsPrintNoControlCharacters() {
        String where = "--servers=127.0.0.1:" + servers.get(0).clientPort();
        String token = run("acquire", "a\rb", where, "--owner", "x\n\033[2J", "--lease-millis=600000")
                .out
                .strip();

        assertEquals(
                "a b is held by x ?[2J under token " + token,
                run("watch", "a\rb", where, "--changes=1").out.strip());
        assertEquals(
                "lock a b is held by x ?[2J", run("acquire", "a\rb", where).err.strip());
        assertEquals(
                "lock a b is not held under token 999:0",
                run("release", "a\rb", "999:0", where).err.strip());
    }

    @Test
    void errorsNameTheInvalidOption(@TempDir Path data) {
        assertRefused(
                "--servers: 'n1=127.0.0.1:1' is not of the form host:port", "acquire", "a", "--servers=n1=127.0.0.1:1");
        assertRefused(
                "--lease-millis: 99 is outside the allowed range 100..86400000",
                "acquire",
                "a",
                "--servers=127.0.0.1:1",
                "--lease-millis=99");
        assertRefused(
                "id: n3 is not in n1=127.0.0.1:1,n2=[::1]:2",
                "serve",
                "--id=n3",
                "--cluster=n2=[::1]:2,n1=127.0.0.1:1",
                "--data=" + data,
                "--port=3");
    }

    private static void assertRefused(String message, String... arguments) {
        Run refused = run(arguments);
        assertEquals(2, refused.code, refused.err);
        assertTrue(refused.err.replaceAll("\\s+", " ").contains(message), refused.err);
    }

    private record Run(int code, String out, String err) {}

    private static Run run(String... arguments) {
        StringWriter out = new CapturedText();
        StringWriter err = new CapturedText();
        int code = CommandSetup.applyTo(new CommandLine(new LockCli()))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
        return new Run(code, out.toString(), err.toString());
    }
}
