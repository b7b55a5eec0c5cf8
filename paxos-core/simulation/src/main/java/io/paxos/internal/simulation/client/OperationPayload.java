// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.Value;
import io.paxos.model.Entry;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes a simulated client's command. The state machine sees only the workload's bytes.
 *
 * <pre>
 * padding length u32 | operation u32 | the workload's bytes | padding
 * </pre>
 */
public final class OperationPayload {

    private OperationPayload() {}

    public static byte[] of(long operation, byte[] command) {
        return of(operation, command, 0);
    }

    /** Returns a payload that is padded to {@code bytesMin}. */
    public static byte[] of(long operation, byte[] command, int bytesMin) {
        int padding = Math.max(0, bytesMin - Long.BYTES - command.length);
        return ByteBuffer.allocate(Long.BYTES + command.length + padding)
                .putInt(padding)
                .putInt(Math.toIntExact(operation))
                .put(command)
                .array();
    }

    public static long operationOf(byte[] payload) {
        return ByteBuffer.wrap(payload).getInt(Integer.BYTES);
    }

    public static byte[] commandOf(byte[] payload) {
        return Arrays.copyOfRange(
                payload, Long.BYTES, payload.length - ByteBuffer.wrap(payload).getInt());
    }

    /** Returns the entry as the workload's state machine gets it. */
    public static Entry unwrap(Entry entry) {
        return withCommand(entry, commandOf(entry.command()));
    }

    /** Returns an entry with its own command and no events, so that a state machine cannot change the original. */
    public static Entry copyOf(Entry entry) {
        return withCommand(entry, entry.command().clone());
    }

    private static Entry withCommand(Entry entry, byte[] command) {
        return new Entry(entry.position(), entry.agreedTimeMillis(), entry.session(), command)
                .withCommitTime(entry.commitTime());
    }

    public static int checksumOf(byte[] bytes) {
        return Value.of(bytes).checksum();
    }
}
