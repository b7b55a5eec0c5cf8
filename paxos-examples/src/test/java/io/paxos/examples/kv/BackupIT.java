// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.examples.cli.ParsedOptions;
import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/one-log/backup.md with real processes. */
@Tag("slow")
class BackupIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern REPORT = Pattern.compile(
            "up to slot (\\d+) are certain. (\\d+) further .*after slot (\\d+) are lost.* at slot (\\d+)",
            Pattern.DOTALL);

    @TempDir
    Path home;

    /** Increments one key while the old cluster answers, and notes the slot of each acknowledgement. */
    private record Incrementer(PaxosClient client, String key, List<Long> slots, CompletableFuture<Outcome> end) {
        void run() {
            var _ = client.execute(increment(key), TIMEOUT).thenAccept(outcome -> {
                if (outcome instanceof Outcome.Done done && done.position().slot() < Integer.MAX_VALUE) {
                    slots.add(done.position().slot());
                    run();
                } else {
                    end.complete(outcome);
                }
            });
        }

        long acknowledgedUpTo(long slot) {
            return slots.stream().filter(each -> each <= slot).count();
        }
    }

    private static byte[] increment(String key) {
        return KvCommand.add(key.getBytes(StandardCharsets.UTF_8), 1).encode();
    }

    @Test
    void survivorBringsBackWhatItKnewAndTheClusterGrowsAgain() throws Exception {
        try (KvCluster old = new KvCluster(home);
                KvClient redis = new KvClient()) {
            old.start(1, old.remoteOption(1));
            old.start(2);
            old.embed(0, List.of());
            old.awaitReady(1);
            old.makeLeader(1);
            try (PaxosClient client = PaxosClient.builder()
                    .address("127.0.0.1", old.remotePort(1))
                    .connect()) {
                List<Incrementer> load = IntStream.range(0, 8)
                        .mapToObj(i -> new Incrementer(
                                client, "k" + i, new CopyOnWriteArrayList<>(), new CompletableFuture<>()))
                        .toList();
                long known = loseMajority(old, load);

                Matcher report = REPORT.matcher(CommandRun.of(
                                "restore",
                                "--from",
                                path("n1"),
                                "--to",
                                path("new-n1"),
                                "--id",
                                "n1",
                                "--cluster-name",
                                "second")
                        .assertSucceeded());
                assertTrue(report.find());
                long last = Long.parseLong(report.group(3));
                assertEquals(last, Long.parseLong(report.group(1)) + Long.parseLong(report.group(2)));
                assertTrue(last >= known, last + " is below " + known);

                int[] ports = KvCluster.freePorts(2);
                String members = "n1=127.0.0.1:" + ports[1];
                KvServer restored = serve("n1", members, ports[0], "--client-port=" + old.remotePort(1));
                try (restored) {
                    // The old client reconnects to the same port.
                    KvCluster.await(
                            "new session",
                            () -> client.execute(increment("other"), TIMEOUT).join() instanceof Outcome.Done done
                                    && done.position().slot() >= Long.parseLong(report.group(4)));
                    for (Incrementer each : load) {
                        each.end().join();
                        assertMatchesReport(
                                each,
                                last,
                                Long.parseLong(redis.callUntilAnswered(ports[0], "INCRBY " + each.key() + " 0")
                                        .substring(1)));
                    }
                    addMember(members, ports[0], redis);
                }
            }
        }
    }

    /** Starts the load, destroys n2 and n3, and stops n1. Returns a slot that n1 has applied. */
    private static long loseMajority(KvCluster old, List<Incrementer> load) throws IOException {
        load.forEach(Incrementer::run);
        KvCluster.await(
                "load", () -> load.stream().allMatch(each -> each.slots().size() > 20));
        RespProbe.ask(old.port(0), "BGSAVE");
        int before = load.get(0).slots().size();
        KvCluster.await("more load", () -> load.get(0).slots().size() > before + 20);
        long known = Long.parseLong(old.info(0, "applied_slot"));
        for (int node : new int[] {1, 2}) {
            old.kill(node);
            old.wipe(node);
        }
        old.stop(0);
        return known;
    }

    private static void assertMatchesReport(Incrementer client, long lastSlot, long count) {
        // A command in flight ends as unknown. Only one that was never sent may run in the new cluster.
        long restoredCount = count - (client.end().join() instanceof Outcome.Done ? 1 : 0);
        long kept = client.acknowledgedUpTo(lastSlot);
        long lost = client.slots().size() - kept;
        long unacknowledgedMax = lost > 0 ? 0 : 1; // the command in flight follows all acknowledged ones
        assertTrue(
                restoredCount >= kept && restoredCount <= kept + unacknowledgedMax,
                client.key() + " is " + restoredCount + " after slot " + lastSlot + "; acknowledged: "
                        + client.slots());
    }

    private void addMember(String members, int port, KvClient redis) throws Exception {
        int[] ports = KvCluster.freePorts(2);
        KvServer joining = serve("n2", members + ",n2=127.0.0.1:" + ports[1], ports[0], "--join");
        try (joining) {
            CommandRun.of("member", "add", "n2", "127.0.0.1:" + ports[1], "--server", "127.0.0.1:" + port)
                    .assertSucceeded();
            assertEquals(
                    redis.callUntilAnswered(port, "MGET k0 k7 other"),
                    redis.callUntilAnswered(ports[0], "MGET k0 k7 other"));
        }
    }

    private KvServer serve(String id, String members, int port, String option) throws Exception {
        return ParsedOptions.of(
                        new ServerCommand(),
                        "--id=" + id,
                        "--cluster=" + members,
                        "--cluster-name=second",
                        "--data=" + path("new-" + id),
                        "--port=" + port,
                        option)
                .start();
    }

    private String path(String name) {
        return home.resolve(name).toString();
    }

    /** Runs the rehearsal of the manual. Only the two ports are replaced, because they may be in use. */
    @Test
    void rehearsalRunsAsWritten() throws Exception {
        Archives.extract(Path.of("src/test/resources/compatibility/format-2.zip"), home);
        assertSucceeds(process("paxos-kv backup --data n1 --to -")
                .redirectOutput(home.resolve("orders.backup").toFile()));
        int[] ports = KvCluster.freePorts(2);
        List<String> commands = Files.readAllLines(Path.of("../docs/server/operations.md")).stream()
                .dropWhile(line -> !line.equals("## Rehearsal"))
                .takeWhile(line -> !line.equals("```"))
                .filter(line -> line.startsWith("paxos-kv "))
                .map(line -> line.replace(" 7001", " " + ports[0]).replace(":7101", ":" + ports[1]))
                .toList();
        assertEquals(3, commands.size());
        assertSucceeds(process(commands.get(0)));
        assertSucceeds(process(commands.get(1)));
        Process server = process(commands.get(2)).start();
        try (KvClient redis = new KvClient()) {
            assertEquals(":5", redis.callUntilAnswered(ports[0], "DBSIZE")); // the fifth key is only in the log
            assertEquals("v", redis.callUntilAnswered(ports[0], "GET expiring"));
        } finally {
            KvCluster.kill(server);
        }
    }

    private ProcessBuilder process(String line) {
        return new ProcessBuilder(
                        KvCluster.java(Stream.of(line.split(" ", -1)).skip(1).toList()))
                .directory(home.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(home.resolve("errors").toFile());
    }

    private void assertSucceeds(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.start();
        try {
            assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertEquals(0, process.exitValue(), Files.readString(home.resolve("errors")));
        } finally {
            KvCluster.kill(process);
        }
    }
}
