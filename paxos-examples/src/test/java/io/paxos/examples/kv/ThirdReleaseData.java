// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.HashSlots;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The expected content of one log or group in {@code ed6c8c23-*.zip}. The figures were recorded together with the data,
 * in its {@code expected.json}. Strings have one character per byte.
 *
 * @param group the number of the group; one log counts as group 1 of 1
 * @param loads the writers that ran when the cluster was killed
 */
record ThirdReleaseData(int group, int groups, State cluster, State backup, List<Load> loads) {

    /** The keys without those of the load, and the SHA-256 of their names, values and lifetimes. */
    record State(int keys, String sha256) {}

    /** A writer that has sent {@code ONCE <tag>writer N APPEND <tag>load "N,"} for N from 1. */
    record Load(String tag, int acknowledged, int sent) {}

    static final ThirdReleaseData DISK = new ThirdReleaseData(
            1,
            1,
            new State(1_264, "c1f94a3b0b55858b38d0384c56762c610245360767fbfcf3aa69fca1e539673d"),
            new State(1_261, "ca2a9d120be5d033720d20e372e9c897556b25b0602fb75a87b6d9b3ae90ed4d"),
            List.of(
                    new Load("{b}", 512, 520),
                    new Load("{c}", 536, 544),
                    new Load("{d}", 760, 768),
                    new Load("{a}", 512, 520)));

    static final List<ThirdReleaseData> GROUPS = List.of(
            ofGroup(
                    1,
                    new State(313, "6da8f46018e805d70a281d98531885297dd9866e32ce3c7d07581c9355edc285"),
                    new State(312, "14fa83b2732418b897a5eb12a477fd078ba2e68a00ceb9a261b8d2e20dcb5bfd"),
                    new Load("{b}", 552, 560)),
            ofGroup(
                    2,
                    new State(314, "4594b9fa3321a0d8f335568d317d658016cec9932addee02159e7b81b76c1983"),
                    new State(313, "d72fd75cc676d0c640220c64c5be854074bcc1a2448b4db5e64a4a17febde5c0"),
                    new Load("{c}", 696, 704)),
            ofGroup(
                    3,
                    new State(319, "f7afc21a5ca94cf98946b85497d90afd8971f2efdf51f433f3285474fdf7fb39"),
                    new State(318, "446a6dbf7dbcd2f82e68cdc30b6238a329d8894a5cbf80f88e7702c99729dc3b"),
                    new Load("{d}", 512, 520)),
            ofGroup(
                    4,
                    new State(318, "dfab84ffba373d2732401b057a8c3fbd1ad7b206847c70bb9fda9c24848f54ac"),
                    new State(318, "7813f8e610c7f9a2922cb037ae3dcb9f5e7b08ef344781b848a9eca889294801"),
                    new Load("{a}", 568, 576)));

    private static final long LIFETIME_UNIT_SECONDS = 1_000_000;
    private static final int ATTEMPTS_MAX = 3;

    /**
     * A connection that reads many keys of its host's groups counts as a cluster client. It gets {@code MOVED} if the
     * group's owner changes, as it may after a restart. The host still serves a new connection.
     */
    private static final class RedirectedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RedirectedException(String reply) {
            super(reply);
        }
    }

    private static String unlessRedirected(String reply) {
        if (reply.startsWith("-MOVED ")) {
            throw new RedirectedException(reply);
        }
        return reply;
    }

    private static ThirdReleaseData ofGroup(int group, State cluster, State backup, Load load) {
        return new ThirdReleaseData(group, 4, cluster, backup, List.of(load));
    }

    /** Returns whether the server answers reads of this group itself. */
    boolean isServedAt(int port) {
        try (KvClient client = new KvClient()) {
            return client.call(port, "EXISTS " + loads.get(0).tag).outcome() == KvClient.Outcome.ACKNOWLEDGED;
        }
    }

    /** Checks the state at the kill. Changes nothing. */
    void assertStateOfCluster(int port) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try (RespSocket redis = connect(port)) {
                assertStateOfCluster(redis);
                return;
            } catch (RedirectedException redirected) {
                if (attempt == ATTEMPTS_MAX) {
                    throw redirected;
                }
            }
        }
    }

    private void assertStateOfCluster(RespSocket redis) {
        assertEquals(cluster, readState(redis), "group " + group);
        for (Load load : loads) {
            String value = get(redis, load.tag + "load");
            int last = (int) value.chars().filter(each -> each == ',').count();
            assertTrue(load.acknowledged <= last && last <= load.sent, load + " ends at " + last);
            assertEquals(numbersUpTo(last), value);
        }
    }

    /** Checks the state of the backup, and continues its sessions. */
    void assertBackupContinues(int port) throws IOException {
        try (RespSocket redis = connect(port)) {
            assertEquals(backup, readState(redis), "group " + group);
            loads.forEach(load -> assertBillingContinues(redis, load.tag, 6));
        }
    }

    /** Repeats the commands whose outcome the writers did not learn. Each must take effect once. */
    void assertSessionsContinue(int port) throws IOException {
        try (RespSocket redis = connect(port)) {
            for (Load load : loads) {
                assertBillingContinues(redis, load.tag, 8);
                for (int n = load.acknowledged; n <= load.sent; n++) {
                    String append = "ONCE " + load.tag + "writer " + n + " APPEND " + load.tag + "load " + n + ",";
                    assertEquals(":" + numbersUpTo(n).length(), callUntilAnswered(port, append));
                }
                assertEquals(numbersUpTo(load.sent), get(redis, load.tag + "load"));
            }
        }
    }

    /** Checks that these lines of a log copy hold each command of the load once, in order. */
    void assertHoldsTheLoad(List<String> entries) {
        for (Load load : loads) {
            Pattern append = Pattern.compile("APPEND \"" + Pattern.quote(load.tag) + "load\" \"(\\d+,)\"");
            String appended = entries.stream()
                    .flatMap(entry -> append.matcher(entry).results())
                    .map(match -> match.group(1))
                    .collect(Collectors.joining());
            assertEquals(numbersUpTo(load.sent), appended, load.tag);
        }
    }

    static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(ISO_8859_1)));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }

    private RespSocket connect(int port) throws IOException {
        KvCluster.await("group " + group + " at port " + port, () -> isServedAt(port));
        return new RespSocket(port);
    }

    private static void assertBillingContinues(RespSocket redis, String tag, int last) {
        for (int n = last; n <= last + 1; n++) {
            assertEquals(":" + 10 * n, redis.ask("ONCE " + tag + "billing-1 " + n + " INCRBY " + tag + "invoices 10"));
            assertEquals(Integer.toString(10 * n), get(redis, tag + "invoices"));
        }
    }

    private static String callUntilAnswered(int port, String command) {
        try (KvClient client = new KvClient()) {
            return client.callUntilAnswered(port, command);
        }
    }

    private static String get(RespSocket redis, String key) {
        redis.send("GET " + key);
        return text(redis.value());
    }

    private static String text(RespValue reply) {
        unlessRedirected(reply.line());
        assertEquals('$', reply.type(), reply::toString);
        return reply.text();
    }

    /** Hashes one RESP array per key, in key order: the key, its value, and its lifetime in millions of seconds. */
    private State readState(RespSocket redis) {
        List<String> keys = possibleKeys();
        StringBuilder arrays = new StringBuilder();
        int found = 0;
        for (int first = 0; first < keys.size(); first += 200) {
            List<String> batch = keys.subList(first, Math.min(keys.size(), first + 200));
            redis.sendWords(batch.stream()
                    .flatMap(key -> Stream.of(List.of("GET", key), List.of("TTL", key)))
                    .toList());
            for (String key : batch) {
                RespValue value = redis.value();
                long seconds = Math.max(
                        0, Long.parseLong(unlessRedirected(redis.reply()).substring(1)));
                if (!value.line().equals("$-1")) {
                    found++;
                    long lifetime = (seconds + LIFETIME_UNIT_SECONDS - 1) / LIFETIME_UNIT_SECONDS;
                    arrays.append("*3\r\n");
                    for (String word : List.of(key, text(value), Long.toString(lifetime))) {
                        arrays.append("$" + word.length() + "\r\n" + word + "\r\n");
                    }
                }
            }
        }
        return new State(found, sha256(arrays.toString()));
    }

    private List<String> possibleKeys() {
        List<String> keys = new ArrayList<>(List.of("big", "empty", "bin\0\u00ff", "{a}text", "{a}gone", "{a}lease"));
        keys.add(new String("ключ".getBytes(UTF_8), ISO_8859_1));
        IntStream.range(0, 1_250).forEach(n -> keys.add("k" + n));
        loads.forEach(load -> keys.addAll(List.of(load.tag + "filler", load.tag + "invoices")));
        return keys.stream()
                .filter(key -> 1 + HashSlots.of(key.getBytes(ISO_8859_1)) * groups / HashSlots.COUNT == group)
                .sorted()
                .toList();
    }

    private static String numbersUpTo(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(n -> n + ",").collect(Collectors.joining());
    }
}
