// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.HashSlots;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A command that counts its key up, in a run with splits. It shares the logs with the workload's commands, which have
 * no keys. A negative operation in its {@link OperationPayload} distinguishes it from them.
 *
 * @param number unique in the run, and ascending in the order of submission
 * @param sender all commands of one sender and key must take effect in the order of their numbers
 */
record KeyedCommand(int number, int sender, int key) {

    static final int KEYS = 8;

    /** Returns the command in the payload, or null for an operation of the workload. */
    static @Nullable KeyedCommand in(byte[] payload) {
        long operation = OperationPayload.operationOf(payload);
        if (operation >= 0) {
            return null;
        }
        ByteBuffer fields = ByteBuffer.wrap(OperationPayload.commandOf(payload));
        return new KeyedCommand((int) -operation, fields.getInt(), fields.getInt());
    }

    byte[] toPayload() {
        return OperationPayload.of(
                -number,
                ByteBuffer.allocate(2 * Integer.BYTES)
                        .putInt(sender)
                        .putInt(key)
                        .array());
    }

    static byte[] bytesOf(int key) {
        return ("key-" + key).getBytes(StandardCharsets.US_ASCII);
    }

    static int hashSlotOf(int key) {
        return HashSlots.of(bytesOf(key));
    }
}
