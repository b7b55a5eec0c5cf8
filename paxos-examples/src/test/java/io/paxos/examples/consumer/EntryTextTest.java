// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import org.junit.jupiter.api.Test;

class EntryTextTest {

    @Test
    void commandsShowTheirArgumentsByKind() {
        byte[] add = KvCommand.add(bytes("cups"), -2).encode();
        byte[] tick = KvCommand.of(Operation.TICK).encode();
        assertEquals("7:1 ADD \"cups\" -2", textOf(add));
        assertEquals(
                "7:1 TRANSACTION (ADD \"cups\" -2) (TICK)",
                textOf(KvCommand.of(Operation.TRANSACTION, add, tick).encode()));
    }

    @Test
    void quotesAndControlCharactersAreEscaped() {
        assertEquals(
                "7:1 SET \"a \\\"b\\\\\" \"\\x1b[2J\\x0a\\x7f\\xc3\\xa9\"",
                textOf(KvCommand.of(Operation.SET, bytes("a \"b\\"), bytes("\033[2J\n\177é"))
                        .encode()));
    }

    @Test
    void undecodableCommandsAreShownAsBytes() {
        assertEquals("7:1 BYTES \"\"", textOf(new byte[0]));
        assertEquals(
                "7:1 BYTES \"\\x01\\x1d\\x00\\x01\\x00\\x00\\x00\\x01x\"",
                textOf(KvCommand.of(Operation.TRANSACTION, bytes("x")).encode()));
    }

    @Test
    void everyByteBecomesPrintableAscii() {
        for (int value = 0; value < 256; value++) {
            String text = textOf(new byte[] {(byte) value});
            assertTrue(text.matches("[ -~]+"), text);
        }
    }

    private static String textOf(byte[] command) {
        return EntryText.of(new Entry(new Position(7, 1), 0, SessionId.NONE, command));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
