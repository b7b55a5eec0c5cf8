// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import static io.paxos.internal.base.Checks.checkArgument;

import java.nio.ByteBuffer;

/**
 * Who handles an item. Its size is fixed, so workers also drain a queue whose quota is full.
 *
 * <p>It has no time of day. It has expired for a node that has seen it unchanged for its duration. So a wrong clock
 * neither ends nor prolongs it.
 *
 * @param attempts the number of claims, including this one
 * @param token identifies the claim; 0 if no worker has the item
 * @param millis the duration
 */
public record ItemLease(int attempts, long token, int renewals, int millis) {
    private static final int BYTES = 3 * Integer.BYTES + Long.BYTES;

    static ItemLease freeAfter(int attempts) {
        return new ItemLease(attempts, 0, 0, 0);
    }

    boolean isHeld() {
        return token != 0;
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putInt(attempts)
                .putLong(token)
                .putInt(renewals)
                .putInt(millis)
                .array();
    }

    /** @throws IllegalArgumentException if the bytes are no lease */
    static ItemLease decode(byte[] value) {
        checkArgument(value.length == BYTES, "the lease of an item has a wrong size");
        ByteBuffer in = ByteBuffer.wrap(value);
        return new ItemLease(in.getInt(), in.getLong(), in.getInt(), in.getInt());
    }
}
