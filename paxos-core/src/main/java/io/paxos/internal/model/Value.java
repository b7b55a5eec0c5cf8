// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The content of a slot: one encoded {@link Batch} and its CRC32C. The first leader that proposes the batch encodes it.
 * Bytes and checksum then stay unchanged on the wire and on every disk.
 *
 * <p>The value takes ownership of its array, which must not be modified afterwards. {@link #bytes()} returns that array
 * without copying it. Inside the library, a snapshot piece can use borrowed memory instead. A transport of the
 * application never gets such a value.
 */
public final class Value {

    private final byte[] bytes;
    private final int checksum;

    /** Replaces {@link #bytes}, unless it is null. */
    private final @Nullable PieceMemory memory;

    private Value(byte[] bytes, int checksum, @Nullable PieceMemory memory) {
        this.bytes = bytes;
        this.checksum = checksum;
        this.memory = memory;
    }

    /** Takes ownership of the bytes and computes their checksum. */
    public static Value of(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return new Value(bytes, (int) crc.getValue(), null);
    }

    /** Returns a value that adds no reference to its memory. After the release, only length and checksum are valid. */
    public static Value borrow(PieceMemory memory) {
        CRC32C crc = new CRC32C();
        crc.update(memory.bytes());
        return new Value(new byte[0], (int) crc.getValue(), memory);
    }

    /**
     * Takes ownership of bytes from the network or a disk, and verifies their checksum.
     *
     * @throws CorruptValueException if the checksum does not match, so that damaged bytes cannot spread
     */
    public static Value verified(byte[] bytes, int checksum) {
        return of(bytes).requireChecksum(checksum);
    }

    /** Returns this value, or throws like {@link #verified}. */
    public Value requireChecksum(int expected) {
        if (checksum != expected) {
            throw new CorruptValueException(
                    String.format("value of %d bytes: checksum is %08x, expected %08x", length(), checksum, expected));
        }
        return this;
    }

    /** Returns the borrowed memory, or null if the bytes are on the heap. */
    public @Nullable PieceMemory memory() {
        return memory;
    }

    /** Returns the bytes. Do not modify them, because only those of a borrowed snapshot piece are copied. */
    public byte[] bytes() {
        if (memory == null) {
            return bytes;
        }
        byte[] copy = new byte[memory.length()];
        memory.bytes().get(copy);
        return copy;
    }

    /** A read-only view of the bytes. */
    public ByteBuffer buffer() {
        return (memory == null ? ByteBuffer.wrap(bytes) : memory.bytes()).asReadOnlyBuffer();
    }

    /** CRC32C of the bytes. */
    public int checksum() {
        return checksum;
    }

    /** Length in bytes. */
    public int length() {
        return memory == null ? bytes.length : memory.length();
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Value that && checksum == that.checksum && Arrays.equals(bytes(), that.bytes()));
    }

    @Override
    public int hashCode() {
        return checksum;
    }

    @Override
    public String toString() {
        return length() + "B#" + HexFormat.of().toHexDigits(checksum);
    }
}
