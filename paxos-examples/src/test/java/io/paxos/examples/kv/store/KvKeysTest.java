// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.model.HashSlotRange;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KvKeysTest {

    @Test
    void commandsAndTransactionsNameAllTheirKeysAndNoValue() {
        KvCommand pairs = KvCommand.of(Operation.MSET, bytes("a"), bytes("1"), bytes("b"), bytes("2"));
        KvCommand condition = KvCommand.of(Operation.UNCHANGED, bytes("w"), KvCommand.bytesOf(1));

        assertEquals(List.of("a", "b"), keysOf(pairs));
        assertEquals(
                List.of("w", "a", "b"),
                keysOf(KvCommand.of(Operation.TRANSACTION, condition.encode(), pairs.encode())));
    }

    @Test
    void commandsForAWholeGroupAndCorruptOnesHaveNoKeys() {
        assertEquals(List.of(), keysOf(KvCommand.of(Operation.TICK)));
        assertEquals(List.of(), keysOf(KvCommand.of(Operation.KEYS, bytes("*"))));
        assertEquals(List.of(), keysOf(KvCommand.eraseInGroup(List.of(bytes("a"), bytes("b")))));
        assertEquals(List.of(), keysOf(KvCommand.of(Operation.TRANSACTION, bytes("x"))));
        assertEquals(List.of(), new KvStateMachine().keys(bytes("x")));
    }

    @Test
    void retainEqualsTheRemovalOfAllOtherKeys() throws IOException {
        for (int hashSlots : new int[] {0, 3, 200, 9_000, 16_384}) {
            HashSlotRange range = new HashSlotRange(0, hashSlots);
            Keyspace retained = filled();
            Keyspace expected = filled();

            retained.retain(range);
            scan(expected).stream()
                    .map(KvKeysTest::bytes)
                    .filter(key -> !range.containsKey(key))
                    .forEach(expected::remove);

            assertEquals(stateOf(expected), stateOf(retained));
            retained.advanceTo(2_500);
            expected.advanceTo(2_500);
            assertEquals(stateOf(expected), stateOf(retained));
        }
    }

    private static Keyspace filled() {
        Keyspace keyspace = new MemoryKeyspace();
        keyspace.markExtended();
        for (int i = 0; i < 5_000; i++) {
            byte[] key = bytes("key" + i);
            keyspace.put(key, bytes("value" + i));
            if (i % 2 == 0) {
                keyspace.setDeadline(key, i + 1);
            }
            if (i % 3 == 0) {
                keyspace.watchedKeys().watch(List.of(key));
            }
        }
        assertEquals(5_000, scan(keyspace).size());
        return keyspace;
    }

    private static List<Object> stateOf(Keyspace keyspace) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        keyspace.capture().writeTo(new DataOutputStream(snapshot));
        return List.of(
                ByteBuffer.wrap(snapshot.toByteArray()),
                List.of(keyspace.size(), keyspace.keyBytes(), keyspace.bytes(), keyspace.nextDeadlineMillis()),
                scan(keyspace));
    }

    private static List<String> scan(Keyspace keyspace) {
        List<String> keys = new ArrayList<>();
        keyspace.visitByHashWhile(0, each -> keys.add(new String(each.key(), UTF_8)));
        return keys;
    }

    private static List<String> keysOf(KvCommand command) {
        return new KvStateMachine()
                .keys(command.encode()).stream()
                        .map(key -> new String(key, UTF_8))
                        .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
