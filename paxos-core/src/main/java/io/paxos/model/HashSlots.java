// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import java.nio.charset.StandardCharsets;

/** Maps keys to the 16,384 <em>hash slots</em> of Redis Cluster. Each group owns a range of them. */
public final class HashSlots {
    /** The number of hash slots. */
    public static final int COUNT = 16_384;

    private static final int POLYNOMIAL = 0x1021;
    private static final char[] CRC_TABLE = crcTable();

    private HashSlots() {}

    /** Returns the hash slot of the key's UTF-8 bytes. */
    public static int of(String key) {
        return of(key.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the hash slot of the key, from 0. If the key has a non-empty <em>tag</em> in braces, only the first tag
     * counts. So <code>{ann}:cart</code> and <code>{ann}:orders</code> are in the same group.
     */
    public static int of(byte[] key) {
        int open = indexOf(key, '{', 0);
        int close = open < 0 ? -1 : indexOf(key, '}', open + 1);
        return (close > open + 1 ? crc16(key, open + 1, close) : crc16(key, 0, key.length)) % COUNT;
    }

    private static int indexOf(byte[] key, char wanted, int from) {
        for (int i = from; i < key.length; i++) {
            if (key[i] == wanted) {
                return i;
            }
        }
        return -1;
    }

    /** Computes CRC-16/XMODEM. */
    private static int crc16(byte[] bytes, int from, int to) {
        int crc = 0;
        for (int i = from; i < to; i++) {
            crc = ((crc << Byte.SIZE) & 0xffff) ^ CRC_TABLE[((crc >>> Byte.SIZE) ^ bytes[i]) & 0xff];
        }
        return crc;
    }

    private static char[] crcTable() {
        char[] table = new char[256];
        for (int i = 0; i < table.length; i++) {
            int crc = i << Byte.SIZE;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : (crc << 1) ^ POLYNOMIAL;
            }
            table[i] = (char) crc;
        }
        return table;
    }
}
