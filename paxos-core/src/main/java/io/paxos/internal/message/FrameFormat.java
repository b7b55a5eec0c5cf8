// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.PieceMemory;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes {@link MessageFrame}s. The layout is fixed and big-endian, regardless of the buffer's byte order:
 * <pre>
 * offset  0  magic u32            f1 'P' 'X' 'S'
 *         4  version u16          of the message's layout, {@value #VERSION} to {@value #VERSION_MAX}
 *         6  kind u16             which message
 *         8  length u32           of the whole frame, this header included
 *        12  value bytes u32      how many bytes at the end of the frame are bytes of values
 *        16  founding id 16
 *        32  group u32
 *        36  sender's node u32
 *        40  sender's incarnation u64
 *        48  sender's boot u64
 *        56  fields checksum u32  CRC32C of the fields
 *        60  header checksum u32  CRC32C of the 60 bytes before it
 *        64  fields               of the message; a value appears here as its length and checksum
 *            value bytes          of all values, one after another
 * </pre>
 *
 * <p>{@link MessageFrame} describes the header fields from the founding id to the boot. A <em>value</em> is the content
 * of a log slot, or a piece of a snapshot. Checksums cover every byte and form a chain. The header's checksum covers
 * that of the fields, which covers those of the values. A value's checksum is computed when its batch is encoded, and
 * travels unchanged across all hops. {@code docs/reference/wire-format.md} describes the layout of each message.
 *
 * <p>Stateless and thread-safe. Works directly on the given buffer, so no other thread may use the buffer during a
 * call. Restores the buffer's limit and byte order.
 */
public final class FrameFormat {

    /** First four bytes of every frame. The first byte is not ASCII, which distinguishes frames from text protocols. */
    public static final int MAGIC = 0xF1_50_58_53;

    /** The version of the oldest layouts. Most messages still have it. */
    public static final int VERSION = 1;

    /** Every peer must read the frames up to this version, which came with release 0.6.0. */
    public static final int PEER_VERSION_MIN = 7;

    /** The highest frame version that this class reads and writes. */
    public static final int VERSION_MAX = 8;

    /** The lowest frame version of a node that knows the formats of version 0.7. It adds no message. */
    public static final int NEW_FORMATS_VERSION = 8;

    /** Size of the header. This is the minimum frame size and the input that {@link #lengthOf} needs. */
    public static final int HEADER_BYTES = 64;

    private static final int VERSION_OFFSET = 4;
    private static final int KIND_OFFSET = 6;
    private static final int LENGTH_OFFSET = 8;
    private static final int VALUE_BYTES_OFFSET = 12;
    private static final int FOUNDING_OFFSET = 16;
    private static final int FIELDS_CHECKSUM_OFFSET = 56;
    private static final int HEADER_CHECKSUM_OFFSET = 60;

    private FrameFormat() {}

    /** Returns the frame version in which the message is written. Send it only to peers that read this version. */
    public static int versionOf(Message message) {
        return MessageKind.of(message).version();
    }

    /**
     * Returns whether this class knows the kind of the frame at the buffer's position. A transport skips a frame of an
     * unknown kind, because a later release may have sent it. The position does not move.
     *
     * @param header a header that {@link #lengthOf} has accepted
     */
    public static boolean hasKnownKind(ByteBuffer header) {
        int start = header.position();
        return MessageKind.find(
                        unsignedShortAt(header, start + KIND_OFFSET), unsignedShortAt(header, start + VERSION_OFFSET))
                != null;
    }

    /** Reads big-endian, whatever the order of the buffer. */
    private static int unsignedShortAt(ByteBuffer in, int index) {
        return (Byte.toUnsignedInt(in.get(index)) << 8) | Byte.toUnsignedInt(in.get(index + 1));
    }

    /**
     * Returns the number of bytes that {@link #encode} writes for this frame.
     *
     * @throws IllegalArgumentException if the length exceeds {@link Integer#MAX_VALUE}
     */
    public static int encodedLength(MessageFrame frame) {
        FieldMeter meter = new FieldMeter();
        MessageKind.of(frame.message()).write(frame.message(), meter);
        long length = HEADER_BYTES + meter.fieldBytes() + meter.valueBytes();
        if (length > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("frame length: " + length + " bytes is outside the allowed range "
                    + HEADER_BYTES + ".." + Integer.MAX_VALUE);
        }
        return (int) length;
    }

    /**
     * Writes the frame at the buffer's position and advances the position.
     *
     * @throws BufferOverflowException if the frame does not fit; nothing is written
     * @throws IllegalArgumentException if the length exceeds {@link Integer#MAX_VALUE}
     */
    public static void encode(MessageFrame frame, ByteBuffer out) {
        encode(frame, encodedLength(frame), out);
    }

    /**
     * Writes a frame whose length is already known, and advances the buffer's position.
     *
     * @param length the frame's {@link #encodedLength}
     * @throws BufferOverflowException if the frame does not fit; nothing is written
     */
    public static void encode(MessageFrame frame, int length, ByteBuffer out) {
        if (out.remaining() < length) {
            throw new BufferOverflowException();
        }
        int start = out.position();
        int limit = out.limit();
        ByteOrder order = out.order();
        int end = start;
        try {
            out.order(ByteOrder.BIG_ENDIAN).limit(start + length);
            MessageKind kind = MessageKind.of(frame.message());
            FieldWriter body = new FieldWriter(out.position(start + HEADER_BYTES));
            kind.write(frame.message(), body);
            int fieldsEnd = out.position();
            body.endWithValues();
            if (out.hasRemaining()) {
                throw new IllegalArgumentException("frame length: " + length + " bytes, but only "
                        + (out.position() - start) + " bytes were written");
            }
            writeHeader(frame, kind.version(), kind.code(), out, start, fieldsEnd, start + length);
            end = start + length;
        } finally {
            out.order(order).limit(limit).position(end);
        }
    }

    /** Returns the encoded frame without its last {@code valueBytes}, which must be the bytes of all its values. */
    public static byte[] encodeHead(MessageFrame frame, int valueBytes) {
        int length = encodedLength(frame);
        ByteBuffer head = ByteBuffer.allocate(length - valueBytes);
        MessageKind kind = MessageKind.of(frame.message());
        kind.write(frame.message(), new FieldWriter(head.position(HEADER_BYTES)));
        writeHeader(frame, kind.version(), kind.code(), head, 0, head.position(), length);
        return head.array();
    }

    /**
     * Writes frames of one host as a <em>bundle</em>, with one header, and advances the buffer's position. A bundle is
     * shorter than its frames. Send it only to peers that read {@link BundleFields#VERSION}.
     *
     * @throws BufferOverflowException if the bundle does not fit; the position is unchanged
     * @throws IllegalArgumentException if there are fewer than two frames, or their senders have different node ids
     */
    public static void encodeBundle(List<MessageFrame> frames, ByteBuffer out) {
        if (frames.size() < 2) {
            throw new IllegalArgumentException("bundle: " + frames.size() + " frames are fewer than 2");
        }
        if (out.remaining() < HEADER_BYTES) {
            throw new BufferOverflowException();
        }
        ByteBuffer bundle = out.slice();
        FieldWriter body = new FieldWriter(bundle.position(HEADER_BYTES));
        BundleFields.write(frames, body);
        int fieldsEnd = bundle.position();
        body.endWithValues();
        writeHeader(
                frames.get(0), BundleFields.VERSION, BundleFields.KIND, bundle.flip(), 0, fieldsEnd, bundle.limit());
        out.position(out.position() + bundle.limit());
    }

    /** Returns whether the header at the buffer's position begins a bundle. The position does not move. */
    public static boolean isBundle(ByteBuffer header) {
        return unsignedShortAt(header, header.position() + KIND_OFFSET) == BundleFields.KIND
                && unsignedShortAt(header, header.position() + VERSION_OFFSET) == BundleFields.VERSION;
    }

    /**
     * Decodes a bundle, as {@link #decode} does a frame.
     *
     * @throws MalformedFrameException if the bytes are not exactly one bundle
     */
    public static List<MessageFrame> decodeBundle(ByteBuffer in) {
        ByteBuffer bundle = in.slice();
        try {
            requireLength(bundle);
            if (!isBundle(bundle)) {
                throw new MalformedFrameException(
                        "frame kind: " + unsignedShortAt(bundle, KIND_OFFSET) + " is no bundle");
            }
            FieldSource body = checkedFields(bundle, 0, bundle.limit(), length -> null);
            List<MessageFrame> frames = BundleFields.read(body, first -> withSender(first, in.slice(), 0));
            body.requireExhausted();
            in.position(in.limit());
            return frames;
        } catch (CorruptValueException | BufferUnderflowException | IllegalArgumentException malformed) {
            throw new MalformedFrameException("bundle: " + malformed);
        }
    }

    /**
     * @param out holds the frame's fields, and the space for its header at {@code start}
     * @param end the index after the frame's values, which the buffer need not hold
     */
    private static void writeHeader(
            MessageFrame frame, int version, int code, ByteBuffer out, int start, int fieldsEnd, int end) {
        int limit = out.limit();
        int fieldsChecksum = checksumOf(out, start + HEADER_BYTES, fieldsEnd);
        out.limit(limit).position(start);
        out.putInt(MAGIC).putShort((short) version).putShort((short) code);
        out.putInt(end - start).putInt(end - fieldsEnd);
        out.putLong(frame.founding().high()).putLong(frame.founding().low()).putInt(frame.group());
        out.putInt(frame.sender().node().number());
        out.putLong(frame.sender().incarnation().bits()).putLong(frame.boot());
        out.putInt(fieldsChecksum);
        int headerChecksum = checksumOf(out, start, start + HEADER_CHECKSUM_OFFSET);
        out.limit(limit).putInt(start + HEADER_CHECKSUM_OFFSET, headerChecksum);
    }

    /**
     * Returns the length of the frame at the buffer's position, so that a transport can split a stream into frames.
     * Checks the magic, version, length and header checksum, so the transport never waits on a damaged length. The
     * position does not move.
     *
     * @param header at least {@link #HEADER_BYTES} bytes
     * @param frameBytesMax maximum frame size
     * @throws MalformedFrameException if a check fails. The next frame cannot be found, so the connection must be
     *     closed
     */
    public static int lengthOf(ByteBuffer header, int frameBytesMax) {
        if (header.remaining() < HEADER_BYTES) {
            throw new MalformedFrameException(
                    "frame: " + header.remaining() + " bytes is shorter than a header of " + HEADER_BYTES);
        }
        int start = header.position();
        int limit = header.limit();
        ByteOrder order = header.order();
        try {
            return checkedLength(header.order(ByteOrder.BIG_ENDIAN), start, frameBytesMax);
        } finally {
            header.order(order).limit(limit).position(start);
        }
    }

    /** Changes the position and limit, which the caller restores. */
    private static int checkedLength(ByteBuffer in, int start, int frameBytesMax) {
        int magic = in.getInt(start);
        if (magic != MAGIC) {
            throw new MalformedFrameException(
                    String.format("frame magic: %08x%s, expected %08x", magic, asText(magic), MAGIC));
        }
        int version = unsignedShortAt(in, start + VERSION_OFFSET);
        if (version < VERSION || version > VERSION_MAX) {
            throw new MalformedFrameException("frame version: " + version + " is unknown to this version, which knows "
                    + VERSION + ".." + VERSION_MAX);
        }
        int length = in.getInt(start + LENGTH_OFFSET);
        if (length < HEADER_BYTES || length > frameBytesMax) {
            throw new MalformedFrameException("frame length: " + length + " bytes is outside the allowed range "
                    + HEADER_BYTES + ".." + frameBytesMax);
        }
        int checksum = in.getInt(start + HEADER_CHECKSUM_OFFSET);
        requireChecksum("header", checksum, checksumOf(in, start, start + HEADER_CHECKSUM_OFFSET));
        return length;
    }

    /**
     * Decodes the frame between the buffer's position and limit, and moves the position to the limit. For any input, it
     * allocates at most a small multiple of the input size.
     *
     * @throws MalformedFrameException if the bytes are not exactly one frame of a known kind. No other exception is
     *     thrown, and the position is unchanged
     */
    public static MessageFrame decode(ByteBuffer in) {
        return decode(in, length -> null);
    }

    /**
     * Like {@link #decode(ByteBuffer)}, but copies a snapshot piece into the lender's memory, unless that is null. The
     * caller releases the memory, also after an exception.
     */
    public static MessageFrame decode(ByteBuffer in, IntFunction<PieceMemory> lender) {
        int start = in.position();
        int limit = in.limit();
        ByteOrder order = in.order();
        int end = start;
        try {
            MessageFrame frame = decodeWhole(in.order(ByteOrder.BIG_ENDIAN), start, limit, lender);
            end = limit;
            return frame;
        } catch (CorruptValueException | BufferUnderflowException | IllegalArgumentException malformed) {
            // The records validate their own fields. Report all such failures as one exception type.
            throw new MalformedFrameException("frame: " + malformed);
        } finally {
            in.order(order).limit(limit).position(end);
        }
    }

    private static MessageFrame decodeWhole(ByteBuffer in, int start, int end, IntFunction<PieceMemory> lender) {
        requireLength(in);
        MessageKind kind = MessageKind.require(
                unsignedShortAt(in, start + KIND_OFFSET), unsignedShortAt(in, start + VERSION_OFFSET));
        FieldSource body = checkedFields(in, start, end, kind == MessageKind.SNAPSHOT_PIECE ? lender : length -> null);
        Message message = kind.read(body);
        body.requireExhausted();
        return withSender(message, in, start);
    }

    private static void requireLength(ByteBuffer in) {
        int length = lengthOf(in, Integer.MAX_VALUE);
        if (length != in.remaining()) {
            throw new MalformedFrameException(
                    "frame length: " + length + " bytes, but " + in.remaining() + " bytes are there");
        }
    }

    private static FieldSource checkedFields(ByteBuffer in, int start, int end, IntFunction<PieceMemory> lender) {
        int length = end - start;
        int valueBytes = in.getInt(start + VALUE_BYTES_OFFSET);
        if (valueBytes < 0 || valueBytes > length - HEADER_BYTES) {
            throw new MalformedFrameException(
                    "frame value bytes: " + valueBytes + " is outside the allowed range 0.." + (length - HEADER_BYTES));
        }
        int fieldsStart = start + HEADER_BYTES;
        int fieldsEnd = end - valueBytes;
        int fieldsChecksum = in.getInt(start + FIELDS_CHECKSUM_OFFSET);
        requireChecksum("fields", fieldsChecksum, checksumOf(in, fieldsStart, fieldsEnd));

        return new FieldSource(in.limit(fieldsEnd).position(fieldsStart), fieldsEnd, end, lender);
    }

    private static MessageFrame withSender(Message message, ByteBuffer in, int start) {
        in.position(start + FOUNDING_OFFSET);
        FoundingId founding = new FoundingId(in.getLong(), in.getLong());
        int group = in.getInt();
        MemberId sender = new MemberId(new NodeId(in.getInt()), new Incarnation(in.getLong()));
        return new MessageFrame(founding, group, sender, in.getLong(), message);
    }

    /**
     * Returns the CRC32C of a range of the buffer. To avoid allocating a view, it uses the buffer's own position and
     * limit, and leaves both at {@code to}.
     */
    private static int checksumOf(ByteBuffer buffer, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.limit(to).position(from));
        return (int) crc.getValue();
    }

    private static void requireChecksum(String part, int expected, int actual) {
        if (actual != expected) {
            throw new MalformedFrameException(
                    String.format("frame: checksum of the %s is %08x, expected %08x", part, actual, expected));
        }
    }

    /** Shows a printable magic as text, because foreign protocols often start with text such as "GET " or "SSH-". */
    private static String asText(int magic) {
        StringBuilder text = new StringBuilder();
        for (int shift = 24; shift >= 0; shift -= 8) {
            char c = (char) (magic >>> shift & 0xFF);
            if (c < ' ' || c > '~') {
                return "";
            }
            text.append(c);
        }
        return " ('" + text + "')";
    }
}
