// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.RandomRedisCommands.Request;
import io.paxos.examples.kv.node.InProcessKvNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Sends the same requests to Redis and to this server, on one connection each. Fails at the first different reply. */
final class RedisComparison implements AutoCloseable {

    /** The commands whose errors have this server's own wording. */
    private static final Set<String> OWN_ERRORS = Set.of("AUTH", "MEMBER", "FAILOVER", "HOST", "GROUP", "TRANSACTION");

    private static final Set<String> SETTINGS = Set.of("save", "appendonly", "appendfsync", "databases");

    private final int redisPort;
    private final InProcessKvNode server;
    private final String replay;
    private final List<Request> queued = new ArrayList<>();
    private final Set<String> covered = new TreeSet<>();
    private RespSocket redis;
    private RespSocket client;
    private RespValue expected = RespValue.of("none");

    /**
     * Connects to both servers.
     *
     * @param replay tells the reader of a failure how to repeat the run
     */
    RedisComparison(int redisPort, InProcessKvNode server, String replay) throws IOException {
        this.redisPort = redisPort;
        this.server = server;
        this.replay = replay;
        redis = new RespSocket(redisPort);
        client = server.connect();
    }

    /** Returns the names of the compared commands, and the outcomes of transactions. */
    Set<String> covered() {
        return covered;
    }

    /** Compares the replies to a pipeline. Only its last request may be {@code QUIT}. */
    void compare(List<Request> requests) throws IOException {
        redis.sendWords(requests.stream()
                .map(Request::redisWords)
                .filter(words -> !words.isEmpty())
                .toList());
        client.sendWords(requests.stream().map(Request::words).toList());
        for (Request request : requests) {
            if (!request.silent()) {
                compareReply(request, requests);
            }
        }
        if (requests.get(requests.size() - 1).name().equals("QUIT")) {
            assertTrue(redis.awaitEnd() && client.awaitEnd(), replay);
            close();
            queued.clear();
            redis = new RespSocket(redisPort);
            client = server.connect();
        }
    }

    private void compareReply(Request request, List<Request> pipeline) {
        expected = request.redisWords().isEmpty() ? expected : redis.value();
        assertEquals(
                normalize(request, expected),
                normalize(request, client.value()),
                () -> "%s%n%.200s%nqueued: %.900s%npipeline: %.900s%n"
                        .formatted(replay, request.words(), wordsOf(queued), wordsOf(pipeline)));
        covered.add(request.name());
        if (expected.line().equals("+QUEUED")) {
            queued.add(request);
        } else if (request.name().equals("EXEC")) {
            covered.add(expected.type() == '-' ? "aborted" : expected.line().matches("\\*\\d+") ? "ran" : "conflict");
            queued.clear();
        } else if (request.name().equals("DISCARD") && expected.type() == '+') {
            queued.clear();
        }
    }

    private static List<List<String>> wordsOf(List<Request> requests) {
        return requests.stream().map(Request::words).toList();
    }

    /** Removes what may differ between two correct servers: order, elapsed time, and facts about the server itself. */
    private String normalize(Request request, RespValue reply) {
        if (reply.type() == '-') {
            return normalizeError(request, reply.line());
        }
        if (reply.line().equals("+QUEUED")) {
            return reply.line();
        }
        return switch (request.name()) {
            case "EXEC" -> normalizeTransaction(reply);
            case "KEYS" -> sorted(reply);
            case "SCAN" -> reply.elements().get(0) + sorted(reply.elements().get(1));
            case "TTL" -> roundLifetime(reply, 1);
            case "PTTL" -> roundLifetime(reply, 1_000);
            case "HELLO" -> describeHello(reply);
            case "CONFIG" -> describeSettings(reply);
            case "BGSAVE" -> reply.line().replace("+Background saving started", "saving");
            case "INFO", "LASTSAVE", "COMMAND" -> "type " + reply.type();
            case "CLIENT" -> reply.type() == ':' ? "an id" : reply.toString();
            default -> reply.toString();
        };
    }

    private static String normalizeError(Request request, String error) {
        if (OWN_ERRORS.contains(request.name()) || request.redisWords().equals(List.of("NOSUCH"))) {
            return "an error";
        }
        return error.replace("-ERR Background save already in progress", "saving")
                .replaceFirst("(unknown subcommand '.*').*", "$1");
    }

    private String normalizeTransaction(RespValue reply) {
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < reply.elements().size(); i++) {
            parts.add(
                    i < queued.size()
                            ? normalize(queued.get(i), reply.elements().get(i))
                            : "surplus");
        }
        return reply.line() + parts;
    }

    private static String sorted(RespValue array) {
        return array.line()
                + array.elements().stream().map(RespValue::toString).sorted().toList();
    }

    private static String roundLifetime(RespValue reply, long unitsPerSecond) {
        long left = Long.parseLong(reply.line().substring(1));
        double unit = (double) (RandomRedisCommands.LIFETIME_UNIT_SECONDS * unitsPerSecond);
        return left < 0 ? reply.line() : Math.round(left / unit) + " units";
    }

    private static String describeHello(RespValue reply) {
        Map<String, RespValue> fields = fieldsOf(reply);
        Set.of("server", "version", "id", "modules")
                .forEach(name -> fields.computeIfPresent(name, (any, value) -> RespValue.of("type " + value.type())));
        return reply.line() + fields;
    }

    private static String describeSettings(RespValue reply) {
        Map<String, RespValue> fields = fieldsOf(reply);
        fields.keySet().removeIf(name -> !SETTINGS.contains(name.toLowerCase(Locale.ROOT)));
        return reply.type() + fields.toString();
    }

    private static Map<String, RespValue> fieldsOf(RespValue reply) {
        Map<String, RespValue> fields = new TreeMap<>();
        for (int i = 0; i < reply.elements().size(); i += 2) {
            fields.put(reply.elements().get(i).text(), reply.elements().get(i + 1));
        }
        return fields;
    }

    @Override
    public void close() throws IOException {
        redis.close();
        client.close();
    }
}
