// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The content of a slot: one encoded {@link Batch} and its CRC32C. The first leader that proposes the batch encodes it.
 * Bytes and checksum then stay unchanged on the wire and on every disk.
 *
 * <p>The value takes ownership of its array, which must not be modified afterwards. {@link #bytes()} returns that array
 * without copying it.
 */
public final class Value {

    private final byte[] bytes;
    private final int checksum;

    private Value(byte[] bytes, int checksum) {
        this.bytes = bytes;
        this.checksum = checksum;
    }

    /** Takes ownership of the bytes and computes their checksum. */
    public static Value of(byte[] bytes) {
        return new Value(bytes, checksumOf(bytes));
    }

    /**
     * Takes ownership of bytes from the network or a disk, and verifies their checksum.
     *
     * @throws CorruptValueException if the checksum does not match, so that damaged bytes cannot spread
     */
    public static Value verified(byte[] bytes, int checksum) {
        int actual = checksumOf(bytes);
        if (actual != checksum) {
            throw new CorruptValueException(String.format(
                    "value of %d bytes: checksum is %08x, expected %08x", bytes.length, actual, checksum));
        }
        return new Value(bytes, checksum);
    }

    private static int checksumOf(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return (int) crc.getValue();
    }

    /** Returns the bytes without copying them. Do not modify them. */
    public byte[] bytes() {
        return bytes;
    }

    /** A read-only view of the bytes. */
    public ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    /** CRC32C of the bytes. */
    public int checksum() {
        return checksum;
    }

    /** Length in bytes. */
    public int length() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Value that && checksum == that.checksum && Arrays.equals(bytes, that.bytes));
    }

    @Override
    public int hashCode() {
        return checksum;
    }

    @Override
    public String toString() {
        return bytes.length + "B#" + HexFormat.of().toHexDigits(checksum);
    }
}
