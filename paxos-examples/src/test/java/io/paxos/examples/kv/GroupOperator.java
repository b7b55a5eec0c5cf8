// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.model.HashSlots;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs the commands of an operator against a cluster with groups. {@code ~} stands for the test's directory. */
record GroupOperator(KvCluster cluster, Path home) {
    /** A command costs far more than an ordinary poll, so it is repeated less often. */
    private static final long RETRY_MILLIS = 150;

    /** Runs a command. {@code @2} stands for the Redis port of n2. */
    CommandRun run(String arguments) {
        return CommandRun.of(Stream.of(arguments.split(" ")).map(this::expand).toArray(String[]::new));
    }

    private String expand(String word) {
        if (word.startsWith("~")) {
            return home + word.substring(1);
        }
        return Pattern.compile("@(\\d)")
                .matcher(word)
                .replaceAll(host -> "127.0.0.1:" + cluster.port(Integer.parseInt(host.group(1)) - 1));
    }

    /** Waits for a result, and returns its output. */
    String await(String arguments, int exitCode) {
        CommandRun[] last = new CommandRun[1];
        KvCluster.await("exit code " + exitCode + " of " + arguments, () -> {
            if (last[0] != null) {
                KvCluster.pause(RETRY_MILLIS);
            }
            last[0] = run(arguments);
            return last[0].exitCode() == exitCode;
        });
        return last[0].out();
    }

    /** Writes 20 keys through a host that holds all groups. */
    void write(int node, String value) {
        try (KvClient client = new KvClient()) {
            IntStream.range(0, 20)
                    .forEach(key -> client.callUntilAnswered(cluster.port(node), "SET key" + key + " " + value));
        }
    }

    /** Asserts the value of each key, given by the number of its group. */
    void assertValues(int node, int groups, IntFunction<String> valueOfGroup) {
        Set<Integer> seen = new HashSet<>();
        for (int key = 0; key < 20; key++) {
            int group = 1 + HashSlots.of(("key" + key).getBytes(UTF_8)) * groups / HashSlots.COUNT;
            seen.add(group);
            String request = "GET key" + key;
            String[] reply = new String[1];
            KvCluster.await("answer to " + request, () -> {
                reply[0] = RespProbe.ask(cluster.port(node), request);
                return reply[0].startsWith("$");
            });
            assertEquals(
                    valueOfGroup.apply(group),
                    reply[0].lines().skip(1).findFirst().orElse(null),
                    request);
        }
        assertEquals(groups, seen.size());
    }
}
