// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBuf;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes {@link ControlFrame}s. {@link HandshakeInfo} explains the fields of a hello and a welcome. The
 * layout is big-endian and never changes:
 * <pre>
 * magic u32      f1 'P' 'X' 'C'
 * version u16    1
 * kind u16       1 hello, 2 welcome, 3 refusal, 4 receipt, 5 probe, 6 ping, 7 pong, 8 too large
 * length u32     of the whole frame, 16 to 4096
 * body
 *   hello            node u32 | incarnation u64 | boot u64 | run u64 | other node u32 | group u32
 *                    | wire version min u16 | max u16 | frame bytes max u32 | cluster length u8 | cluster
 *                    | optional: status u8 | address length u8 | address
 *                    | optional: flags u8 | founding u128
 *   welcome          the same | optional: age
 *   probe            optional: age, which is boot u64 | process u64 | step u64
 *   refusal          reason u16 | text length u16 | text
 *   pong             optional: stalled milliseconds u32
 *   too large        bytes u32
 *   all others       nothing
 * checksum u32   CRC32C of everything before
 * </pre>
 *
 * <p>A later release may append fields to a body, and this class ignores them. Stateless and thread-safe.
 */
public final class ControlCodec {
    static final int MAGIC = 0xF1_50_58_43;
    static final int VERSION = 1;

    /** Bytes that {@link #lengthOf} needs. */
    public static final int HEADER_BYTES = 12;

    static final int FRAME_BYTES_MAX = 4_096;

    private static final int CHECKSUM_BYTES = 4;
    private static final int FRAME_BYTES_MIN = HEADER_BYTES + CHECKSUM_BYTES;
    private static final int KIND_OFFSET = 6;
    private static final int TEXT_LENGTH_MAX = 512;

    /** A flag of a hello and a welcome. */
    private static final int INSISTS_ON_SECRET = 2;

    /** The code of a kind is its index plus one. */
    private static final List<Class<? extends ControlFrame>> KINDS = List.of(
            ControlFrame.Hello.class,
            ControlFrame.Welcome.class,
            ControlFrame.Refusal.class,
            ControlFrame.Receipt.class,
            ControlFrame.Probe.class,
            ControlFrame.Ping.class,
            ControlFrame.Pong.class,
            ControlFrame.TooLarge.class);

    private ControlCodec() {}

    public static byte[] encode(ControlFrame frame) {
        ByteBuffer out = ByteBuffer.allocate(FRAME_BYTES_MAX);
        out.putInt(MAGIC)
                .putShort((short) VERSION)
                .putShort((short) (KINDS.indexOf(frame.getClass()) + 1))
                .putInt(0);
        if (frame instanceof ControlFrame.Hello hello) {
            write(hello.greeting(), false, out);
        } else if (frame instanceof ControlFrame.Welcome welcome) {
            write(welcome.greeting(), welcome.seen() != null, out);
            write(welcome.seen(), out);
        } else if (frame instanceof ControlFrame.Probe probe) {
            write(probe.age(), out);
        } else if (frame instanceof ControlFrame.Refusal refusal) {
            byte[] text = printable(refusal.text()).getBytes(StandardCharsets.US_ASCII);
            out.putShort((short) refusal.reason().code());
            out.putShort((short) text.length).put(text);
        } else if (frame instanceof ControlFrame.TooLarge notice) {
            out.putInt(notice.bytes());
        } else if (frame instanceof ControlFrame.Pong pong && pong.stalledMillis() > 0) {
            out.putInt(pong.stalledMillis());
        }
        int length = out.position() + CHECKSUM_BYTES;
        out.putInt(HEADER_BYTES - 4, length);
        out.putInt(checksumOf(out, length - CHECKSUM_BYTES));
        byte[] bytes = new byte[length];
        out.get(0, bytes);
        return bytes;
    }

    private static void write(@Nullable DirectoryAge age, ByteBuffer out) {
        if (age != null) {
            age.writeTo(out);
        }
    }

    /** @param isFollowed whether further fields follow, so that the optional ones must be present */
    private static void write(HandshakeInfo greeting, boolean isFollowed, ByteBuffer out) {
        byte[] cluster = greeting.cluster().name().getBytes(StandardCharsets.US_ASCII);
        out.putInt(greeting.self().node().number());
        out.putLong(greeting.self().incarnation().bits());
        out.putLong(greeting.boot()).putLong(greeting.run());
        out.putInt(greeting.other().number()).putInt(greeting.group());
        out.putShort((short) greeting.wireVersionMin()).putShort((short) greeting.wireVersionMax());
        out.putInt(greeting.frameBytesMax());
        out.put((byte) cluster.length).put(cluster);
        Announcement announcement = greeting.announcement();
        if (isFollowed || !announcement.equals(Announcement.NONE)) {
            byte[] address = Objects.toString(announcement.address(), "").getBytes(StandardCharsets.US_ASCII);
            out.put((byte) announcement.status().code());
            out.put((byte) address.length).put(address);
        }
        Affiliation affiliation = announcement.affiliation();
        if (isFollowed || !affiliation.equals(Affiliation.NONE)) {
            out.put((byte) (affiliation.insistsOnSecret() ? INSISTS_ON_SECRET : 0));
            out.putLong(affiliation.founding().high())
                    .putLong(affiliation.founding().low());
        }
    }

    /**
     * Returns the length of the control frame at the buffer's position. The buffer must contain {@link #HEADER_BYTES}
     * bytes. The position does not move.
     *
     * @throws MalformedFrameException if the magic number, the version or the length is invalid
     */
    public static int lengthOf(ByteBuffer in) {
        ByteBuffer header = in.slice();
        int magic = header.getInt(0);
        if (magic != MAGIC) {
            throw new MalformedFrameException(String.format("hello magic: %08x, expected %08x", magic, MAGIC));
        }
        int version = Short.toUnsignedInt(header.getShort(4));
        if (version != VERSION) {
            throw new MalformedFrameException(
                    "hello version: " + version + " is unknown to this version, which knows " + VERSION);
        }
        int length = header.getInt(8);
        if (length < FRAME_BYTES_MIN || length > FRAME_BYTES_MAX) {
            throw new MalformedFrameException("hello length: " + length + " bytes is outside the allowed range "
                    + FRAME_BYTES_MIN + ".." + FRAME_BYTES_MAX);
        }
        return length;
    }

    /**
     * Decodes a buffer that contains exactly one control frame.
     *
     * @throws MalformedFrameException for all invalid input
     */
    public static ControlFrame decode(ByteBuffer in) {
        ByteBuffer frame = in.slice();
        if (frame.remaining() < FRAME_BYTES_MIN || lengthOf(frame) != frame.remaining()) {
            throw new MalformedFrameException("hello: " + frame.remaining() + " bytes are not one control frame");
        }
        int bodyEnd = frame.limit() - CHECKSUM_BYTES;
        int expected = frame.getInt(bodyEnd);
        int actual = checksumOf(frame, bodyEnd);
        if (expected != actual) {
            throw new MalformedFrameException(
                    String.format("hello: checksum is %08x, expected %08x", actual, expected));
        }
        int kind = Short.toUnsignedInt(frame.getShort(KIND_OFFSET));
        ByteBuffer body = frame.slice(HEADER_BYTES, bodyEnd - HEADER_BYTES);
        try {
            return decodeBody(kind, body);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            throw new MalformedFrameException("hello: " + malformed);
        }
    }

    /**
     * Reads the next control frame of a stream, or returns null if it is incomplete.
     *
     * @throws MalformedFrameException if the bytes are not a control frame
     */
    static @Nullable ControlFrame read(ByteBuf in) {
        if (in.readableBytes() < HEADER_BYTES) {
            return null;
        }
        int length = lengthOf(in.nioBuffer(in.readerIndex(), HEADER_BYTES));
        if (in.readableBytes() < length) {
            return null;
        }
        ControlFrame frame = decode(in.nioBuffer(in.readerIndex(), length));
        in.skipBytes(length);
        return frame;
    }

    private static ControlFrame decodeBody(int kind, ByteBuffer body) {
        return switch (kind) {
            case 1 -> new ControlFrame.Hello(readGreeting(body));
            case 2 -> new ControlFrame.Welcome(readGreeting(body), readAge(body));
            case 3 ->
                new ControlFrame.Refusal(
                        ControlFrame.Reason.ofCode(Short.toUnsignedInt(body.getShort())),
                        printable(readText(Short.toUnsignedInt(body.getShort()), body)));
            case 4 -> new ControlFrame.Receipt();
            case 5 -> new ControlFrame.Probe(readAge(body));
            case 6 -> new ControlFrame.Ping();
            case 7 -> new ControlFrame.Pong(body.hasRemaining() ? body.getInt() : 0);
            case 8 -> new ControlFrame.TooLarge(body.getInt());
            default -> throw new MalformedFrameException("hello kind: " + kind + " is unknown to this version");
        };
    }

    private static HandshakeInfo readGreeting(ByteBuffer body) {
        MemberId self = new MemberId(new NodeId(body.getInt()), new Incarnation(body.getLong()));
        long boot = body.getLong();
        long run = body.getLong();
        NodeId other = new NodeId(body.getInt());
        int group = body.getInt();
        int wireVersionMin = Short.toUnsignedInt(body.getShort());
        int wireVersionMax = Short.toUnsignedInt(body.getShort());
        int frameBytesMax = body.getInt();
        ClusterId cluster = new ClusterId(readText(Byte.toUnsignedInt(body.get()), body));
        return new HandshakeInfo(
                cluster,
                self,
                boot,
                run,
                other,
                group,
                wireVersionMin,
                wireVersionMax,
                frameBytesMax,
                readAnnouncement(body));
    }

    /**
     * Reads the sender's optional status and address. The address is only a hint, so it counts as absent if this
     * release cannot parse it.
     */
    private static Announcement readAnnouncement(ByteBuffer body) {
        if (!body.hasRemaining()) {
            return Announcement.NONE;
        }
        Announcement.SenderStatus status = Announcement.SenderStatus.ofCode(body.get());
        Address address = Address.parseOrNull(readText(Byte.toUnsignedInt(body.get()), body));
        return new Announcement(status, address, body.hasRemaining() ? readAffiliation(body) : Affiliation.NONE);
    }

    private static Affiliation readAffiliation(ByteBuffer body) {
        int flags = body.get();
        FoundingId founding = new FoundingId(body.getLong(), body.getLong());
        return new Affiliation(founding, (flags & INSISTS_ON_SECRET) != 0);
    }

    private static @Nullable DirectoryAge readAge(ByteBuffer body) {
        return body.remaining() < DirectoryAge.BYTES ? null : DirectoryAge.readFrom(body);
    }

    private static String readText(int length, ByteBuffer body) {
        if (length > body.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] text = new byte[length];
        body.get(text);
        return new String(text, StandardCharsets.ISO_8859_1);
    }

    /** Replaces control characters, because the text comes from another process and goes into the log. */
    private static String printable(String text) {
        StringBuilder clean = new StringBuilder();
        for (int i = 0; i < text.length() && i < TEXT_LENGTH_MAX; i++) {
            char c = text.charAt(i);
            clean.append(c >= ' ' && c <= '~' ? c : '?');
        }
        return clean.toString();
    }

    private static int checksumOf(ByteBuffer frame, int end) {
        CRC32C crc = new CRC32C();
        crc.update(frame.duplicate().clear().limit(end));
        return (int) crc.getValue();
    }
}
