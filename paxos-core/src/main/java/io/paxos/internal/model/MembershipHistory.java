// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The latest chosen membership and, while a change of voters is in progress, the previous one.
 *
 * <p>A change is a command in the log. If it is chosen in slot <i>i</i>, the new voters decide all slots from
 * <i>i</i> + α on. Every node derives the same history from the log, with {@link #after}.
 *
 * <p>Here α is {@link Membership#alpha()}: the number of slots that a leader may propose beyond the commit index.
 *
 * @param featureLevel 1 once the first request for a change has enabled membership changes, otherwise 0. Releases that
 *     do not support them refuse level 1
 * @param lastChangeSlot the slot of the last command that changed this history, or 0. Of two histories, the one with
 *     the higher slot is newer
 * @param current the latest chosen membership
 * @param effectiveFrom the first slot that {@code current} governs
 * @param previous the membership of the earlier slots; null once the change is complete
 */
public record MembershipHistory(
        int featureLevel,
        long lastChangeSlot,
        Membership current,
        long effectiveFrom,
        @Nullable Membership previous) {
    /** The feature level that allows membership changes. */
    public static final int FEATURE_LEVEL = 1;

    private static final int FIXED_BYTES = 2 + 8 + 8 + 4;

    public MembershipHistory {
        AllowedRange.require("feature level", featureLevel, 0, 0xFFFF);
        Slots.requirePrefix(lastChangeSlot);
        Slots.requireSlot(effectiveFrom);
    }

    /** Returns the history of a cluster that has never changed its members. */
    public static MembershipHistory founded(Membership founding) {
        return new MembershipHistory(0, 0, founding, 1, null);
    }

    /**
     * Returns the membership that governs the slot. The answer is reliable up to α slots beyond the log that this
     * history covers. A change that is not yet known could govern later slots.
     *
     * <p>The history holds at most two memberships, and returns the older one for all earlier slots. So equal answers
     * for two slots do not prove that the same voters governed the slots in between.
     */
    public Membership forSlot(long slot) {
        return previous != null && slot < effectiveFrom ? previous : current;
    }

    /** Whether the feature level allows membership changes. */
    public boolean allowsChanges() {
        return featureLevel >= FEATURE_LEVEL;
    }

    /** Whether the last change is complete, so that the cluster does not need the previous voters. */
    public boolean isComplete() {
        return previous == null;
    }

    /** Whether the member is a voter of the current or the previous membership. */
    public boolean hasVoter(MemberId member) {
        return current.isVoter(member) || (previous != null && previous.isVoter(member));
    }

    /** Whether the node is a learner, or a voter of either membership. */
    public boolean hasNode(NodeId node) {
        return voterNodes().contains(node) || current.isLearner(node);
    }

    /** Returns the nodes of the current and the previous voters, in ascending order. */
    public List<NodeId> voterNodes() {
        SortedSet<NodeId> nodes = new TreeSet<>();
        current.voters().forEach(voter -> nodes.add(voter.node()));
        if (previous != null) {
            previous.voters().forEach(voter -> nodes.add(voter.node()));
        }
        return List.copyOf(nodes);
    }

    /**
     * Returns the history once the command is chosen in the slot. Returns this same object if the command has no
     * effect.
     *
     * <p>A restarted node may process a part of the log again. Slots up to {@code lastChangeSlot} then have no effect.
     * Otherwise a change that was ignored the first time could take effect the second time.
     *
     * @throws CorruptValueException if the payload of a membership command is malformed
     */
    public MembershipHistory after(long slot, Command command) {
        if (slot <= lastChangeSlot) {
            return this;
        }
        return switch (command.kind()) {
            case FEATURE_LEVEL -> afterLevel(slot, MembershipCommands.levelOf(command));
            case MEMBERSHIP -> afterChange(slot, MembershipCommands.membershipOf(command));
            case MEMBERSHIP_COMPLETE -> afterCompletion(slot, MembershipCommands.versionOf(command));
            case COMMAND,
                    NO_OP,
                    SESSION_OPEN,
                    SESSION_CLOSE,
                    TICK,
                    NODE_ADDRESS,
                    RANGE_STEP,
                    TRANSACTION,
                    EXCHANGE,
                    AGREED_RELEASE,
                    SKIP -> this;
        };
    }

    private MembershipHistory afterLevel(long slot, int level) {
        return level == featureLevel + 1 ? new MembershipHistory(level, slot, current, effectiveFrom, previous) : this;
    }

    private MembershipHistory afterChange(long slot, Membership next) {
        if (!allowsChanges() || !isComplete() || !next.succeeds(current)) {
            return this;
        }
        return next.votesLike(current)
                ? new MembershipHistory(featureLevel, slot, next, slot + 1, null)
                : new MembershipHistory(featureLevel, slot, next, slot + current.alpha(), current);
    }

    private MembershipHistory afterCompletion(long slot, long version) {
        boolean completes = previous != null && version == current.version() && slot >= effectiveFrom;
        return completes ? new MembershipHistory(featureLevel, slot, current, effectiveFrom, null) : this;
    }

    /**
     * Encodes the history, big-endian. {@link MembershipCodec} defines the layout of a membership.
     *
     * <pre>
     * featureLevel u16 | effectiveFrom u64 | lastChangeSlot u64 | current | previous length u32, or 0 | previous
     * </pre>
     */
    public byte[] encode() {
        int previousBytes = previous == null ? 0 : MembershipCodec.encodedLength(previous);
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + MembershipCodec.encodedLength(current) + previousBytes);
        out.putShort((short) featureLevel).putLong(effectiveFrom).putLong(lastChangeSlot);
        MembershipCodec.encode(current, out);
        out.putInt(previousBytes);
        if (previous != null) {
            MembershipCodec.encode(previous, out);
        }
        return out.array();
    }

    /**
     * Reads a history at the buffer's position and advances the position. More bytes may follow.
     *
     * @throws CorruptValueException if the bytes are malformed; the position is unchanged
     */
    public static MembershipHistory decode(ByteBuffer in) {
        return MembershipCodec.read("membership history", in, slice -> {
            int level = Short.toUnsignedInt(slice.getShort());
            long effectiveFrom = slice.getLong();
            long lastChangeSlot = slice.getLong();
            Membership current = MembershipCodec.decode(slice);
            int previousBytes = slice.getInt();
            Membership previous = previousBytes == 0 ? null : MembershipCodec.decode(slice);
            if (previous != null && previousBytes != MembershipCodec.encodedLength(previous)) {
                throw new CorruptValueException("previous membership: the length " + previousBytes + " is wrong");
            }
            return new MembershipHistory(level, lastChangeSlot, current, effectiveFrom, previous);
        });
    }
}
