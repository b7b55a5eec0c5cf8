// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/** The expected content of {@code ff973116.zip}. The checksums were recorded together with the data. */
final class SecondReleaseData {

    private static final String BACKUP_SHA256 = "76ea94891da6bf71940758a31662ed71a0531dc4ed0396a38622591a8d1e961c";
    private static final String CLUSTER_SHA256 = "725a6085f7bf58820daa94a68be13bdadace5975d3c07da061ed03cfb7c8f383";
    private static final byte[] BINARY_KEY = {'b', 'i', 'n', 0, -1};
    private static final long LIFETIME_SECONDS = 100_000_000;
    private static final long AGE_SECONDS_MAX = 3_600;
    private static final int TIMEOUT_MILLIS = 60_000;

    private SecondReleaseData() {}

    static void assertStateOfBackup(int port) {
        try (Jedis redis = new Jedis("127.0.0.1", port, TIMEOUT_MILLIS)) {
            assertEquals(1_504, redis.dbSize());
            assertCommonValues(redis);
            assertEquals(BACKUP_SHA256, checksum(redis));
        }
    }

    /** After the backup, one transaction ran {@code APPEND k1 tail}, {@code GETDEL k2} and {@code PERSIST k7}. */
    static void assertStateOfCluster(int port) {
        try (Jedis redis = new Jedis("127.0.0.1", port, TIMEOUT_MILLIS)) {
            assertEquals(1_503, redis.dbSize());
            assertCommonValues(redis);
            assertTrue(redis.get("k1").endsWith("tail"));
            assertFalse(redis.exists("k2"));
            assertEquals(-1, redis.ttl("k7"));
            assertEquals(CLUSTER_SHA256, checksum(redis));
        }
    }

    private static void assertCommonValues(Jedis redis) {
        assertEquals("значение", redis.get("ключ"));
        assertEquals("x".repeat(300_000), redis.get("big"));
        assertArrayEquals(new byte[] {0, '\r', '\n'}, redis.get(BINARY_KEY));
        long seconds = redis.ttl("k14");
        assertTrue(seconds <= LIFETIME_SECONDS && seconds > LIFETIME_SECONDS - AGE_SECONDS_MAX, "TTL " + seconds);
    }

    /** Hashes one RESP array per key, in key order: the key, its value, and whether it has a lifetime. */
    private static String checksum(Jedis redis) {
        List<byte[]> keys = keys();
        List<Response<byte[]>> values = new ArrayList<>();
        List<Response<Long>> lifetimes = new ArrayList<>();
        try (Pipeline pipeline = redis.pipelined()) {
            keys.forEach(key -> values.add(pipeline.get(key)));
            keys.forEach(key -> lifetimes.add(pipeline.ttl(key)));
        }
        MessageDigest digest = sha256();
        for (int i = 0; i < keys.size(); i++) {
            byte[] value = values.get(i).get();
            if (value != null) {
                digest.update("*3\r\n".getBytes(UTF_8));
                addBulkString(digest, keys.get(i));
                addBulkString(digest, value);
                addBulkString(digest, (lifetimes.get(i).get() >= 0 ? "1" : "0").getBytes(UTF_8));
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static List<byte[]> keys() {
        Stream<String> names =
                Stream.concat(IntStream.range(0, 1_500).mapToObj(i -> "k" + i), Stream.of("ключ", "big", "invoices"));
        return Stream.concat(names.map(name -> name.getBytes(UTF_8)), Stream.of(BINARY_KEY))
                .sorted(Arrays::compareUnsigned)
                .toList();
    }

    private static void addBulkString(MessageDigest digest, byte[] bytes) {
        digest.update(("$" + bytes.length + "\r\n").getBytes(UTF_8));
        digest.update(bytes);
        digest.update("\r\n".getBytes(UTF_8));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }
}
