// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the values of one row. A store's digest is the sum of these hashes, so each write can update it.
 *
 * <p>Stores keep their digests on disk, and members compare them. So the function must never change.
 */
public final class RowHash {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private long state = 0x9e3779b97f4a7c15L;

    /** Returns what a row adds to a digest. A missing row adds 0. */
    public static long ofRow(byte[] key, byte @Nullable [] value) {
        return value == null ? 0 : new RowHash().add(key).add(value).value();
    }

    /** Adds a number with the finalizer of SplitMix64. */
    public RowHash add(long number) {
        long mixed = (state ^ number) + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        state = mixed ^ (mixed >>> 31);
        return this;
    }

    /** Adds the length, and then the bytes as big-endian numbers of up to eight bytes. */
    public RowHash add(byte[] bytes) {
        add(bytes.length);
        int next = 0;
        for (; bytes.length - next >= Long.BYTES; next += Long.BYTES) {
            add((long) WORDS.get(bytes, next));
        }
        if (next < bytes.length) {
            long last = 0;
            for (; next < bytes.length; next++) {
                last = (last << Byte.SIZE) | Byte.toUnsignedLong(bytes[next]);
            }
            add(last);
        }
        return this;
    }

    public long value() {
        return state;
    }
}
