// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCodec;
import io.paxos.internal.model.PieceMemory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Reads the fields that a {@link FieldWriter} wrote. Checks every count and length against the remaining bytes before
 * it allocates.
 *
 * <p>Malformed input causes a {@link MalformedFrameException}, a {@link CorruptValueException}, a
 * {@link BufferUnderflowException} or a record's {@link IllegalArgumentException}. {@link FrameFormat} converts them
 * all to the first.
 */
final class FieldSource {

    private static final int RANGE_BYTES = 8 + 8;
    private static final int CLAIM_BYTES = 4 + 1 + 8 + 8 + MembershipCodec.MEMBER_BYTES + 8;
    private static final int PROPOSAL_BYTES = 8 + 8 + MembershipCodec.MEMBER_BYTES + 4 + 4;
    private static final int ADDRESS_BYTES_MIN = MembershipCodec.MEMBER_BYTES + 8 + 1;

    private final ByteBuffer fields;
    private final IntFunction<PieceMemory> lender;
    private final int valuesEnd;
    private int nextValueOffset;

    /**
     * @param fields a big-endian buffer whose position and limit enclose the fields
     * @param valuesStart the index in the same buffer, at or after its limit, where the value bytes begin
     * @param valuesEnd the index where they end
     * @param lender returns the memory for a value of a given length, or null for the heap
     */
    FieldSource(ByteBuffer fields, int valuesStart, int valuesEnd, IntFunction<PieceMemory> lender) {
        this.lender = lender;
        this.fields = fields;
        this.nextValueOffset = valuesStart;
        this.valuesEnd = valuesEnd;
    }

    int getByte() {
        return Byte.toUnsignedInt(fields.get());
    }

    int getInt() {
        return fields.getInt();
    }

    long getLong() {
        return fields.getLong();
    }

    boolean getBoolean() {
        int code = getByte();
        if (code > 1) {
            throw new MalformedFrameException("flag: " + code + " is neither 0 nor 1");
        }
        return code == 1;
    }

    /** Reads a byte, and returns the constant that has it as its code. */
    <T> T getCoded(String name, T[] constants, ToIntFunction<T> codeOf) {
        int code = getByte();
        for (T constant : constants) {
            if (codeOf.applyAsInt(constant) == code) {
                return constant;
            }
        }
        throw new MalformedFrameException(name + ": " + code + " is unknown to this version");
    }

    OptionalLong getHash() {
        boolean present = getBoolean();
        long hash = getLong();
        if (!present && hash != 0) {
            throw new MalformedFrameException("hash: an absent hash must be 0, but is " + hash);
        }
        return present ? OptionalLong.of(hash) : OptionalLong.empty();
    }

    FoundingId getFoundingId() {
        return new FoundingId(getLong(), getLong());
    }

    Founding getFounding() {
        return MembershipCodec.decodeFounding(fields);
    }

    Membership getMembership() {
        return MembershipCodec.decode(fields);
    }

    NodeId getNode() {
        return new NodeId(getInt());
    }

    MemberId getMember() {
        return new MemberId(new NodeId(getInt()), new Incarnation(getLong()));
    }

    Ballot getBallot() {
        long round = getLong();
        MemberId owner = getMember();
        return round == 0 && owner.isNone() ? Ballot.NONE : new Ballot(round, owner);
    }

    SlotRange getRange() {
        return new SlotRange(getLong(), getLong());
    }

    Command getCommand() {
        return Batch.decodeCommand(fields);
    }

    SnapshotId getSnapshotId() {
        return new SnapshotId(getLong(), getLong(), getInt());
    }

    Value getValue() {
        int length = getInt();
        int checksum = getInt();
        if (length < 0 || length > valuesEnd - nextValueOffset) {
            throw new MalformedFrameException(
                    "value length: " + length + " with " + (valuesEnd - nextValueOffset) + " value bytes remaining");
        }
        int offset = nextValueOffset;
        nextValueOffset += length;
        PieceMemory memory = lender.apply(length);
        if (memory != null) {
            memory.bytes().put(0, fields.duplicate().limit(valuesEnd), offset, length);
            return Value.borrow(memory).requireChecksum(checksum);
        }
        byte[] bytes = new byte[length];
        int fieldsEnd = fields.limit();
        fields.limit(valuesEnd).get(offset, bytes).limit(fieldsEnd);
        return Value.verified(bytes, checksum);
    }

    Proposal getProposal() {
        return new Proposal(getLong(), getBallot(), getValue());
    }

    List<Proposal> getProposals() {
        return getList("proposals", PROPOSAL_BYTES, this::getProposal);
    }

    List<NodeId> getNodes() {
        return getList("nodes", Integer.BYTES, this::getNode);
    }

    List<SlotRange> getRanges() {
        return getList("slot ranges", RANGE_BYTES, this::getRange);
    }

    List<Skip> getSkips() {
        return getList(
                "skips",
                Long.BYTES + 2 * Integer.BYTES,
                () -> new Skip(
                        new Position(getLong(), getInt()),
                        getInt(),
                        StandardCharsets.UTF_8.decode(getValue().buffer()).toString()));
    }

    List<Command> getCommands() {
        return getList("commands", Command.OVERHEAD_BYTES, this::getCommand);
    }

    List<MemberAddress> getAddresses() {
        return getList("addresses", ADDRESS_BYTES_MIN, () -> new MemberAddress(getMember(), getLong(), getText()));
    }

    /** The names must ascend, so that a message has only one encoding. */
    Map<String, String> getSettings() {
        TreeMap<String, String> values = new TreeMap<>();
        for (Map.Entry<String, String> each : getList("settings", 2, () -> Map.entry(getText(), getText()))) {
            if (values.ceilingKey(each.getKey()) != null) {
                throw new MalformedFrameException("settings: the names do not ascend");
            }
            values.put(each.getKey(), each.getValue());
        }
        return values;
    }

    Message.Beat.Count getCount() {
        return new Message.Beat.Count(getLong(), getLong(), getLong());
    }

    List<Claim.OfGroup> getClaims() {
        return getList("claims", CLAIM_BYTES, () -> new Claim.OfGroup(getInt(), getClaim()));
    }

    private Claim getClaim() {
        Claim.State state = getCoded("claim state", Claim.State.values(), each -> each.code);
        return new Claim(state, new Incarnation(getLong()), getBallot(), getLong());
    }

    private String getText() {
        byte[] text = new byte[getByte()];
        fields.get(text);
        return new String(text, StandardCharsets.US_ASCII);
    }

    /** Reads a count and then the items, each of at least {@code itemBytesMin} bytes. */
    private <T> List<T> getList(String itemName, int itemBytesMin, Supplier<T> item) {
        int count = getInt();
        if (count < 0 || (long) count * itemBytesMin > fields.remaining()) {
            throw new MalformedFrameException(
                    "number of " + itemName + ": " + count + " with " + fields.remaining() + " bytes remaining");
        }
        List<T> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(item.get());
        }
        return items;
    }

    boolean hasRemaining() {
        return fields.hasRemaining();
    }

    /** Checks that nothing was left over. */
    void requireExhausted() {
        if (fields.hasRemaining() || nextValueOffset < valuesEnd) {
            throw new MalformedFrameException("frame: " + fields.remaining() + " bytes of fields and "
                    + (valuesEnd - nextValueOffset) + " bytes of values left over");
        }
    }
}
