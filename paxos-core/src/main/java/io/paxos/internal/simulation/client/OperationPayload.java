// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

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

    public static int checksumOf(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return (int) crc.getValue();
    }
}
