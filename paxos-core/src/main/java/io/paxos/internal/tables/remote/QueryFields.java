// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.remote;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableLimits;
import java.io.ByteArrayOutputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes and reads the fields that queries and their answers share. */
final class QueryFields {
    /** Above each key, and each bound of a range. */
    private static final int KEY_BYTES_MAX = 2 * TableLimits.KEY_BYTES_MAX;

    private static final int ABSENT = -1;

    @FunctionalInterface
    interface FieldWriter {
        void writeTo(DataOutput out) throws IOException;
    }

    private QueryFields() {}

    static byte[] encode(FieldWriter writer) {
        var bytes = new ByteArrayOutputStream(128);
        try {
            writer.writeTo(new DataOutputStream(bytes));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are malformed */
    static <T> T decode(byte[] bytes, Function<ByteBuffer, T> reader) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            T decoded = reader.apply(in);
            checkArgument(!in.hasRemaining(), "a message of tables has bytes after its end");
            return decoded;
        } catch (BufferUnderflowException truncated) {
            throw new IllegalArgumentException("a message of tables ends too early", truncated);
        }
    }

    static <T> List<T> readList(ByteBuffer in, int countMax, Function<ByteBuffer, T> reader) {
        List<T> items = new ArrayList<>();
        for (long left = AllowedRange.require("items of a list", in.getInt(), 0, countMax); left > 0; left--) {
            items.add(reader.apply(in));
        }
        return items;
    }

    static boolean readFlag(ByteBuffer in) {
        return AllowedRange.require("flag", in.get(), 0, 1) == 1;
    }

    static void writeKey(DataOutput out, byte[] key) throws IOException {
        out.writeShort(key.length);
        out.write(key);
    }

    static byte[] readKey(ByteBuffer in) {
        return readBytes(in, AllowedRange.require("key", in.getShort(), 1, KEY_BYTES_MAX));
    }

    static byte[] readPrefix(ByteBuffer in) {
        return readBytes(in, RowKeys.PREFIX_BYTES);
    }

    static void writeSpan(DataOutput out, KeySpan span) throws IOException {
        writeKey(out, span.from());
        writeKey(out, span.to());
    }

    static KeySpan readSpan(ByteBuffer in) {
        return new KeySpan(readKey(in), readKey(in));
    }

    static void writeValue(DataOutput out, byte @Nullable [] value) throws IOException {
        out.writeInt(value == null ? ABSENT : value.length);
        if (value != null) {
            out.write(value);
        }
    }

    static byte @Nullable [] readValueOrAbsence(ByteBuffer in) {
        long length = AllowedRange.require("value", in.getInt(), ABSENT, in.remaining());
        return length == ABSENT ? null : readBytes(in, length);
    }

    static byte[] readValue(ByteBuffer in) {
        return readBytes(in, AllowedRange.require("value", in.getInt(), 0, in.remaining()));
    }

    private static byte[] readBytes(ByteBuffer in, long length) {
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return bytes;
    }
}
