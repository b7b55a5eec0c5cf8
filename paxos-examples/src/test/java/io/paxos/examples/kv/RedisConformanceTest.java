// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.RandomRedisCommands.Request;
import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.examples.kv.resp.RespProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares replies with those of Redis: always with a transcript, and with each version of Redis that is installed. */
class RedisConformanceTest {

    /** For rows of the manual's table of differences: a quotation, and commands whose last replies differ. */
    private static final List<List<String>> DIFFERENCES = List.of(
            List.of("`CLIENT`, `HELLO`", "MULTI", "CLIENT ID"),
            List.of("A refused `WATCH`", "WATCH", "MULTI", "EXEC"),
            List.of("`AUTH`", "AUTH default x"),
            List.of("`INFO section`", "INFO nosuch"),
            List.of("`COMMAND`", "COMMAND INFO get"),
            List.of("`READONLY`", "READONLY"),
            List.of("`GETEX`", "GETEX absent EX 0"),
            List.of("`KEYS **`", "SET \"\" v", "KEYS **"),
            List.of("`SCAN`", "SCAN -0 MATCH absent COUNT 1000"));

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void serverGivesTheRepliesOfTheTranscript(int protocol) throws IOException {
        try (InProcessKvNode server = InProcessKvNode.single(home);
                RespSocket client = server.connect()) {
            assertTrue(client.ask("HELLO " + protocol).startsWith(protocol == 2 ? "*14" : "%7"));
            assertTranscript(client, protocol);
        }
    }

    @Test
    void everyCommandHasAGenerator() {
        assertEquals(
                new TreeSet<>(InProcessKvNode.table().names()),
                new RandomRedisCommands(new SplittableRandom(1), () -> 1L, true).names());
    }

    @Test
    void redisAgreesOnTheTranscriptAndOnRandomCommands() throws IOException {
        compareWithEachRedis(Long.getLong("redis.seed", 1), Integer.getInteger("redis.pipelines", 300));
    }

    @Test
    @Tag("thorough")
    void redisAgreesOnManyRandomCommands() throws IOException {
        compareWithEachRedis(2, 10_000);
    }

    private void compareWithEachRedis(long seed, int pipelines) throws IOException {
        for (String program : RedisPrograms.servers()) {
            Path directory = Files.createTempDirectory(home, "run");
            int port = KvCluster.freePorts(1)[0];
            Process process = startRedis(program, port, directory);
            try (InProcessKvNode server = InProcessKvNode.single(directory)) {
                KvCluster.await(
                        "reply from Redis", () -> RespProbe.ask(port, "PING").startsWith("+PONG"));
                for (int protocol : List.of(2, 3)) {
                    try (RespSocket redis = new RespSocket(port)) {
                        redis.ask("HELLO " + protocol);
                        assertTranscript(redis, protocol);
                        redis.ask("FLUSHALL");
                    }
                }
                compareRandomCommands(port, server, seed, pipelines, program);
                assertDifferences(port, server);
            } finally {
                KvCluster.kill(process);
            }
        }
    }

    /** Starts Redis with the settings that this server reports in {@code CONFIG GET}. */
    private static Process startRedis(String program, int port, Path directory) throws IOException {
        List<String> command = new ArrayList<>(List.of(program, "--save", "", "--port", "" + port));
        command.addAll(List.of("--bind 127.0.0.1 --databases 1 --appendonly yes --appendfsync always".split(" ", -1)));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Uses two connections, so that one can change the keys that the other watches. */
    private static void compareRandomCommands(
            int port, InProcessKvNode server, long seed, int pipelines, String program) throws IOException {
        String replay = "with " + program + "; replay with -Dredis.seed=" + seed + " -Dredis.pipelines=" + pipelines;
        SplittableRandom random = new SplittableRandom(seed);
        AtomicLong lifetimes = new AtomicLong();
        Supplier<Long> newLifetime = () -> lifetimes.incrementAndGet() * 386_117 % 1_000_003; // a permutation
        boolean hasSetInfo = RespProbe.ask(port, "CLIENT SETINFO lib-name test").startsWith("+OK");
        List<RandomRedisCommands> generators = List.of(
                new RandomRedisCommands(random.split(), newLifetime, hasSetInfo),
                new RandomRedisCommands(random.split(), newLifetime, hasSetInfo));
        try (RedisComparison first = new RedisComparison(port, server, replay);
                RedisComparison second = new RedisComparison(port, server, replay);
                RedisComparison observer = new RedisComparison(port, server, replay)) {
            for (int i = 0; i < pipelines; i++) {
                int connection = random.nextInt(2);
                (connection == 0 ? first : second).compare(pipeline(generators.get(connection), random.nextInt(1, 16)));
                observer.compare(readsOfAllKeys());
            }
            Set<String> missing = new TreeSet<>(InProcessKvNode.table().names());
            missing.addAll(Set.of("ran", "conflict", "aborted"));
            missing.removeAll(first.covered());
            missing.removeAll(second.covered());
            assertEquals(Set.of(), missing, "not compared " + replay);
        }
    }

    private static List<Request> pipeline(RandomRedisCommands generator, int length) {
        List<Request> requests = new ArrayList<>(generator.next());
        while (requests.size() < length
                && !requests.get(requests.size() - 1).name().equals("QUIT")) {
            requests.addAll(generator.next());
        }
        return requests;
    }

    /** Returns a transaction that reads all values and lifetimes. */
    private static List<Request> readsOfAllKeys() {
        List<Request> requests = new ArrayList<>(List.of(Request.of(List.of("MULTI"))));
        for (String key : RandomRedisCommands.KEYS) {
            requests.add(Request.of(List.of("GET", key)));
            requests.add(Request.of(List.of("PTTL", key)));
        }
        requests.add(Request.of(List.of("EXEC")));
        return requests;
    }

    private static void assertDifferences(int port, InProcessKvNode server) throws IOException {
        String manual = Files.readString(Path.of("..", "docs", "server", "examples.md"));
        String table = manual.split("### Differences from Redis", -1)[1].split("\n#", -1)[0];
        for (List<String> difference : DIFFERENCES) {
            assertTrue(table.contains(difference.get(0)), "the manual lacks " + difference.get(0));
            List<String> commands = difference.subList(1, difference.size());
            try (RespSocket redis = new RespSocket(port);
                    RespSocket client = server.connect()) {
                int last = commands.size() - 1;
                assertNotEquals(
                        redis.pipeline(commands).get(last).split(" ", -1)[0],
                        client.pipeline(commands).get(last).split(" ", -1)[0],
                        "no longer a difference: " + commands);
            }
        }
    }

    private static void assertTranscript(RespSocket client, int protocol) throws IOException {
        List<String> commands = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (String line : Files.readAllLines(RedisPrograms.resource("transcript.txt"))) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                String[] columns = line.split(" +=> ", 2);
                commands.add(columns[0]);
                expected.add(protocol == 2 ? columns[1] : columns[1].replaceAll("[$*]-1", "_"));
            }
        }
        assertReplies(commands, expected, client.pipeline(commands));
    }

    private static void assertReplies(List<String> commands, List<String> expected, List<String> actual) {
        for (int i = 0; i < commands.size(); i++) {
            assertEquals(expected.get(i), actual.get(i), "last of " + commands.subList(Math.max(0, i - 12), i + 1));
        }
    }
}
