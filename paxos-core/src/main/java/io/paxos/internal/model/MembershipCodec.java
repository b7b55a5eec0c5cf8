// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Encodes a {@link Membership} or a {@link Founding} for the wire and for disk. The layout is fixed and big-endian,
 * regardless of the buffer's byte order:
 * <pre>
 * founding    founding.high u64 | founding.low u64 | membership
 * membership  formatLevel u16 | version u64 | alpha u32 | quorums
 *             | voter count u16 | member × count | learner count u16 | learner × count
 * quorums     kind u8 | parameters     1 majority: none     2 flexible sizes: phase1 u16 | phase2 u16
 * member      node u32 | incarnation u64
 * learner     node u32 | 0 u64: the incarnation is not stored
 * </pre>
 *
 * <p>An {@link Incarnation} identifies a node's data directory. Each membership has exactly one encoding. The decoder
 * rejects members that are out of order.
 */
public final class MembershipCodec {

    /** Version of the layout above. */
    public static final int FORMAT_LEVEL = 1;

    /** Bytes of a member id. */
    public static final int MEMBER_BYTES = 4 + 8;

    private static final int FOUNDING_ID_BYTES = 8 + 8;
    private static final int FIXED_BYTES = 2 + 8 + 4 + 1 + 2 + 2;
    private static final int FLEXIBLE_BYTES = 2 + 2;

    private static final byte MAJORITY = 1;
    private static final byte FLEXIBLE_SIZES = 2;

    private MembershipCodec() {}

    /** Bytes that {@link #encode(Founding, ByteBuffer)} writes. */
    public static int encodedLength(Founding founding) {
        return FOUNDING_ID_BYTES + encodedLength(founding.membership());
    }

    /**
     * Writes the founding at the buffer's position and advances the position.
     *
     * @throws BufferOverflowException if it does not fit; nothing is written
     */
    public static void encode(Founding founding, ByteBuffer out) {
        int length = encodedLength(founding);
        ByteBuffer slice = sliceFor(length, out);
        slice.putLong(founding.id().high()).putLong(founding.id().low());
        put(founding.membership(), slice);
        out.position(out.position() + length);
    }

    /**
     * Reads a founding at the buffer's position and advances the position. More bytes may follow.
     *
     * @throws CorruptValueException if the bytes are malformed; the position is unchanged
     */
    public static Founding decodeFounding(ByteBuffer in) {
        return read(
                "founding", in, slice -> new Founding(new FoundingId(slice.getLong(), slice.getLong()), get(slice)));
    }

    /** Bytes that {@link #encode(Membership, ByteBuffer)} writes. */
    public static int encodedLength(Membership membership) {
        int parameters = membership.quorums() instanceof QuorumSystem.FlexibleSizes ? FLEXIBLE_BYTES : 0;
        int members = membership.voters().size() + membership.learners().size();
        return FIXED_BYTES + parameters + members * MEMBER_BYTES;
    }

    /**
     * Writes the membership at the buffer's position and advances the position.
     *
     * @throws BufferOverflowException if it does not fit; nothing is written
     */
    public static void encode(Membership membership, ByteBuffer out) {
        int length = encodedLength(membership);
        put(membership, sliceFor(length, out));
        out.position(out.position() + length);
    }

    /**
     * Reads a membership at the buffer's position and advances the position. More bytes may follow. Allocates at most a
     * few kilobytes for any input.
     *
     * @throws CorruptValueException if the bytes are malformed; the position is unchanged
     */
    public static Membership decode(ByteBuffer in) {
        return read("membership", in, MembershipCodec::get);
    }

    /** Advances the buffer only if the reader succeeds. */
    static <T> T read(String name, ByteBuffer in, Function<ByteBuffer, T> reader) {
        ByteBuffer slice = in.slice();
        try {
            T value = reader.apply(slice);
            in.position(in.position() + slice.position());
            return value;
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            throw new CorruptValueException(name + ": " + malformed);
        }
    }

    private static ByteBuffer sliceFor(int length, ByteBuffer out) {
        if (out.remaining() < length) {
            throw new BufferOverflowException();
        }
        return out.slice();
    }

    private static void put(Membership membership, ByteBuffer out) {
        out.putShort((short) FORMAT_LEVEL).putLong(membership.version()).putInt(membership.alpha());
        putQuorums(membership.quorums(), out);
        putMembers(membership.voters(), out);
        putLearners(membership.learners(), out);
    }

    private static Membership get(ByteBuffer in) {
        int formatLevel = Short.toUnsignedInt(in.getShort());
        if (formatLevel != FORMAT_LEVEL) {
            throw new CorruptValueException("membership format level: " + formatLevel
                    + " is unknown to this version, which knows " + FORMAT_LEVEL);
        }
        long version = in.getLong();
        int alpha = in.getInt();
        QuorumSystem quorums = getQuorums(in);
        List<MemberId> voters = getVoters(in);
        List<NodeId> learners = getLearners(in);
        return new Membership(version, voters, learners, quorums, alpha);
    }

    private static void putQuorums(QuorumSystem quorums, ByteBuffer out) {
        if (quorums instanceof QuorumSystem.Majority) {
            out.put(MAJORITY);
        } else if (quorums instanceof QuorumSystem.FlexibleSizes sizes) {
            out.put(FLEXIBLE_SIZES).putShort((short) sizes.phase1()).putShort((short) sizes.phase2());
        } else {
            throw new IllegalStateException("quorum system " + quorums + " has no binary form");
        }
    }

    private static QuorumSystem getQuorums(ByteBuffer in) {
        byte kind = in.get();
        if (kind == MAJORITY) {
            return new QuorumSystem.Majority();
        }
        if (kind == FLEXIBLE_SIZES) {
            int phase1 = Short.toUnsignedInt(in.getShort());
            return new QuorumSystem.FlexibleSizes(phase1, Short.toUnsignedInt(in.getShort()));
        }
        throw new CorruptValueException(
                "quorum system kind: " + Byte.toUnsignedInt(kind) + " is unknown to this version");
    }

    private static void putMembers(List<MemberId> members, ByteBuffer out) {
        out.putShort((short) members.size());
        for (MemberId member : members) {
            out.putInt(member.node().number()).putLong(member.incarnation().bits());
        }
    }

    private static void putLearners(List<NodeId> learners, ByteBuffer out) {
        out.putShort((short) learners.size());
        for (NodeId learner : learners) {
            out.putInt(learner.number()).putLong(Incarnation.NONE.bits());
        }
    }

    private static List<MemberId> getVoters(ByteBuffer in) {
        int count = getCount("voters", Membership.VOTERS_MAX, in);
        List<MemberId> voters = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            addInOrder("voters", new MemberId(new NodeId(in.getInt()), new Incarnation(in.getLong())), voters);
        }
        return voters;
    }

    private static List<NodeId> getLearners(ByteBuffer in) {
        int count = getCount("learners", Membership.MEMBERS_MAX, in);
        List<NodeId> learners = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            NodeId learner = new NodeId(in.getInt());
            Incarnation incarnation = new Incarnation(in.getLong());
            if (!incarnation.isNone()) {
                throw new CorruptValueException("membership learners: " + learner + " with incarnation " + incarnation
                        + ", where none is allowed");
            }
            addInOrder("learners", learner, learners);
        }
        return learners;
    }

    private static int getCount(String field, int max, ByteBuffer in) {
        int count = Short.toUnsignedInt(in.getShort());
        if (count > max) {
            throw new CorruptValueException(
                    "membership " + field + ": " + count + " is outside the allowed range 0.." + max);
        }
        return count;
    }

    private static <T extends Comparable<T>> void addInOrder(String field, T member, List<T> members) {
        if (!members.isEmpty() && member.compareTo(members.get(members.size() - 1)) <= 0) {
            throw new CorruptValueException("membership " + field + ": " + member + " is out of order");
        }
        members.add(member);
    }
}
