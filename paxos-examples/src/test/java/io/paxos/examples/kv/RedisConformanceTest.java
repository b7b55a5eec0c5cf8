// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares replies with those of Redis: always with a transcript, and with a running Redis if one is installed. */
class RedisConformanceTest {

    private static final List<String> TEMPLATES = List.of("""
            GET @,SET @ #,SET @ # NX,SET @ # XX GET,SET @ # EX 90000,SET @ # KEEPTTL,SET @ # NX GET PX 90000000,SETNX @ #,\
            GETSET @ #,GETDEL @,GETEX @ PERSIST,GETEX @ EX 90000,MSET @ # @ #,MSETNX @ # @ #,MGET @ @,APPEND @ #,STRLEN @,\
            INCR @,DECRBY @ #,DEL @ @,EXISTS @ @,TYPE @,DBSIZE,EXPIRE @ 90000 NX,EXPIRE @ 90000 XX,EXPIRE @ 0,PERSIST @,\
            KEYS @*,MULTI,MULTI,EXEC,EXEC,EXEC,DISCARD,WATCH @,UNWATCH,PING,GET""".split(",", -1));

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

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void redisAgreesOnRandomCommandsAndOnTheTranscript(int protocol) throws IOException {
        String program = RedisPrograms.require("redis-server", "redis-server", "--version");
        int port = KvCluster.freePorts(1)[0];
        Process process = new ProcessBuilder(program, "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
                .directory(home.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InProcessKvNode server = InProcessKvNode.single(home)) {
            KvCluster.await(
                    "reply from Redis", () -> RespProbe.ask(port, "PING").startsWith("+PONG"));
            try (RespSocket redis = new RespSocket(port);
                    RespSocket client = server.connect()) {
                redis.ask("HELLO " + protocol);
                client.ask("HELLO " + protocol);
                assertTranscript(redis, protocol);
                redis.ask("FLUSHALL");
                List<String> commands = randomCommands(new SplittableRandom(protocol));
                assertReplies(commands, redis.pipeline(commands), client.pipeline(commands));
            }
        } finally {
            KvCluster.kill(process);
        }
    }

    private static List<String> randomCommands(SplittableRandom random) {
        List<String> commands = new ArrayList<>();
        while (commands.size() < 1_500) {
            StringBuilder command = new StringBuilder();
            TEMPLATES
                    .get(random.nextInt(TEMPLATES.size()))
                    .chars()
                    .forEach(c -> command.append(
                            switch (c) {
                                case '@' -> "k" + random.nextInt(4);
                                case '#' -> List.of("1", "-7", "x", "\"\"").get(random.nextInt(4));
                                default -> Character.toString(c);
                            }));
            commands.add(command.toString());
        }
        return commands;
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
