// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.Entry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records each command as text, and returns the number of commands applied. */
final class RecordingMachine implements StateMachine {

    private final List<String> applied = new CopyOnWriteArrayList<>();

    @Override
    public byte[] apply(Entry entry) {
        applied.add(text(entry.command()));
        return bytes(Integer.toString(applied.size()));
    }

    /** Returns a live view that any thread may read. */
    List<String> applied() {
        return applied;
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
