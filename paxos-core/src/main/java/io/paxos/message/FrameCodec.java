// SPDX-License-Identifier: Apache-2.0
package io.paxos.message;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;

/**
 * Converts between {@link Frame}s and bytes, for your own transport. Checksums cover every byte.
 *
 * <p>Thread-safe. Works directly on the given buffer, so no other thread may use the buffer during a call. The buffer's
 * byte order does not matter.
 */
public final class FrameCodec {

    /** The highest frame version that this class reads and writes. */
    public static final int VERSION_MAX = FrameFormat.VERSION_MAX;

    /** The size of a frame's header. {@link #lengthOf} needs this many bytes. */
    public static final int HEADER_BYTES = FrameFormat.HEADER_BYTES;

    private FrameCodec() {}

    /** Returns the number of bytes that {@link #encode} writes for this frame. */
    public static int encodedLength(Frame frame) {
        return FrameFormat.encodedLength((MessageFrame) frame);
    }

    /**
     * Writes the frame at the buffer's position, and advances the position.
     *
     * @throws BufferOverflowException if the frame does not fit; nothing is written
     */
    public static void encode(Frame frame, ByteBuffer out) {
        FrameFormat.encode((MessageFrame) frame, out);
    }

    /**
     * Returns the length of the frame at the buffer's position, so that you can split a stream into frames. The
     * position does not move.
     *
     * @param header at least {@link #HEADER_BYTES} bytes
     * @throws MalformedFrameException if the header is damaged, or the frame is longer than the limit. The next frame
     *     cannot be found, so close the connection
     */
    public static int lengthOf(ByteBuffer header, int frameBytesMax) {
        return FrameFormat.lengthOf(header, frameBytesMax);
    }

    /**
     * Decodes the frame between the buffer's position and limit, and moves the position to the limit. For any input, it
     * allocates at most a small multiple of the input's size.
     *
     * @throws MalformedFrameException if the bytes are not exactly one frame of a known kind. The position is unchanged
     */
    public static Frame decode(ByteBuffer in) {
        return FrameFormat.decode(in);
    }
}
