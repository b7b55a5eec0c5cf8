// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.internal.model.CorruptValueException;
import io.paxos.message.MalformedFrameException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes the frame around a {@link ClientMessage}. {@link ClientFields} handles the body. The layout is
 * big-endian, and never changes:
 * <pre>
 * magic u32             f1 'P' 'X' 'A'
 * version u16           1
 * kind u16              {@link ClientMessageKind}
 * length u32            of the whole frame, from 20
 * body checksum u32     CRC32C of the body
 * header checksum u32   CRC32C of the 16 bytes before it, which detects a damaged length early
 * body
 * </pre>
 *
 * <p>Each message has exactly one encoding. Thread-safe.
 */
public final class ClientCodec {
    /** The first four bytes of every frame; no text protocol starts with f1. */
    public static final int MAGIC = 0xf150_5841;

    /** The oldest protocol version that a connection can use. */
    public static final int VERSION_MIN = 5;

    /** The newest protocol version. */
    public static final int VERSION_MAX = 6;

    /** The first protocol version with {@link ClientMessage.Epochs}. */
    public static final int EPOCHS_VERSION = 6;

    public static final int HEADER_BYTES = 20;

    /** Maximum length of a frame before both ends have exchanged their limits. */
    public static final int HELLO_BYTES_MAX = 4_096;

    /** The version of the header. All protocol versions use the same header. */
    private static final int FRAME_VERSION = 1;

    private static final int VERSION_OFFSET = 4;
    private static final int KIND_OFFSET = 6;
    private static final int LENGTH_OFFSET = 8;
    private static final int BODY_CHECKSUM_OFFSET = 12;
    private static final int HEADER_CHECKSUM_OFFSET = 16;

    private ClientCodec() {}

    /** Returns the length of the message's frame. It exceeds an {@code int} if the message is too large to encode. */
    public static long encodedLength(ClientMessage message) {
        return HEADER_BYTES + ClientFields.length(message);
    }

    /**
     * Writes the message as a frame at the buffer's position.
     *
     * @param out must have {@link #encodedLength} bytes remaining
     */
    public static void encode(ClientMessage message, ByteBuffer out) {
        int start = out.position();
        out.position(start + HEADER_BYTES);
        ClientFields.write(message, out);
        int end = out.position();
        out.putInt(start, MAGIC);
        out.putShort(start + VERSION_OFFSET, (short) FRAME_VERSION);
        out.putShort(start + KIND_OFFSET, (short) ClientMessageKind.of(message).code);
        out.putInt(start + LENGTH_OFFSET, end - start);
        out.putInt(start + BODY_CHECKSUM_OFFSET, checksum(out, start + HEADER_BYTES, end));
        out.putInt(start + HEADER_CHECKSUM_OFFSET, checksum(out, start, start + HEADER_CHECKSUM_OFFSET));
    }

    /** Returns the frame of a message. */
    public static byte[] encode(ClientMessage message) {
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(encodedLength(message)));
        encode(message, out);
        return out.array();
    }

    /**
     * Checks the header at the buffer's position, and returns the length of its frame. Keeps the position.
     *
     * @param in must have {@link #HEADER_BYTES} bytes remaining
     * @param frameBytesMax the maximum length of a frame
     * @throws MalformedFrameException if the header is invalid, or the frame is too long
     */
    public static int lengthOf(ByteBuffer in, int frameBytesMax) {
        int start = in.position();
        int magic = in.getInt(start);
        if (magic != MAGIC) {
            throw new MalformedFrameException(String.format("client frame magic: %08x, expected %08x", magic, MAGIC));
        }
        int version = Short.toUnsignedInt(in.getShort(start + VERSION_OFFSET));
        if (version != FRAME_VERSION) {
            throw new MalformedFrameException(
                    "client frame version: " + version + " is not supported, expected " + FRAME_VERSION);
        }
        int length = in.getInt(start + LENGTH_OFFSET);
        if (length < HEADER_BYTES || length > frameBytesMax) {
            throw new MalformedFrameException("client frame length: " + length + " bytes is outside the allowed range "
                    + HEADER_BYTES + ".." + frameBytesMax);
        }
        verifyChecksum(
                "header",
                in.getInt(start + HEADER_CHECKSUM_OFFSET),
                checksum(in, start, start + HEADER_CHECKSUM_OFFSET));
        return length;
    }

    /** Like {@link #lengthOf}, but accepts longer pages and routes, because a node cannot split them. */
    public static int lengthOfAnswer(ByteBuffer in, int frameBytesMax) {
        int kind = in.getShort(in.position() + KIND_OFFSET);
        boolean isLong = kind == ClientMessageKind.PAGE.code || kind == ClientMessageKind.ROUTES.code;
        return lengthOf(in, isLong ? Math.max(frameBytesMax, ClientMessage.Page.FRAME_BYTES_MAX) : frameBytesMax);
    }

    /**
     * Decodes one frame. Checks each length before it allocates memory.
     *
     * @param frame contains exactly one frame between position and limit, which stay unchanged
     * @throws MalformedFrameException if the frame is invalid
     */
    public static ClientMessage decode(ByteBuffer frame) {
        int start = frame.position();
        if (frame.remaining() < HEADER_BYTES || lengthOf(frame, frame.remaining()) != frame.remaining()) {
            throw new MalformedFrameException("client frame: " + frame.remaining() + " bytes are not one frame");
        }
        int bodyStart = start + HEADER_BYTES;
        verifyChecksum("body", frame.getInt(start + BODY_CHECKSUM_OFFSET), checksum(frame, bodyStart, frame.limit()));
        ClientMessageKind kind = ClientMessageKind.ofCode(Short.toUnsignedInt(frame.getShort(start + KIND_OFFSET)));
        frame.position(bodyStart);
        try {
            ClientMessage message = ClientFields.read(kind, frame);
            if (frame.hasRemaining()) {
                throw new MalformedFrameException(
                        "client message " + kind + ": " + frame.remaining() + " bytes left over");
            }
            return message;
        } catch (BufferUnderflowException | IllegalArgumentException | CorruptValueException malformed) {
            throw new MalformedFrameException("client message " + kind + ": " + malformed);
        } finally {
            frame.position(start);
        }
    }

    private static void verifyChecksum(String part, int expected, int actual) {
        if (expected != actual) {
            throw new MalformedFrameException(
                    String.format("client frame: checksum of the %s is %08x, expected %08x", part, actual, expected));
        }
    }

    /**
     * Returns the CRC32C of a range. It moves the buffer's position and limit temporarily, to avoid allocating a view.
     */
    private static int checksum(ByteBuffer bytes, int from, int to) {
        int position = bytes.position();
        int limit = bytes.limit();
        CRC32C crc = new CRC32C();
        crc.update(bytes.limit(to).position(from));
        bytes.limit(limit).position(position);
        return (int) crc.getValue();
    }
}
