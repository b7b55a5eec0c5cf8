// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates and reads the commands that change a {@link MembershipHistory}. Only a leader creates them. They belong to no
 * session, and each is alone in its batch. The methods that read a command throw {@link CorruptValueException} for a
 * malformed payload.
 */
public final class MembershipCommands {
    private MembershipCommands() {}

    /** Returns the command that raises the cluster's feature level. Membership changes require level 1. */
    public static Command featureLevel(int level) {
        return command(
                Command.Kind.FEATURE_LEVEL,
                ByteBuffer.allocate(Short.BYTES).putShort((short) level).array());
    }

    /** Returns the command that changes the membership. */
    public static Command change(Membership next) {
        ByteBuffer payload = ByteBuffer.allocate(MembershipCodec.encodedLength(next));
        MembershipCodec.encode(next, payload);
        return command(Command.Kind.MEMBERSHIP, payload.array());
    }

    /** Returns the command that completes a membership change. {@code version} identifies the new membership. */
    public static Command complete(long version) {
        return command(
                Command.Kind.MEMBERSHIP_COMPLETE,
                ByteBuffer.allocate(Long.BYTES).putLong(version).array());
    }

    private static Command command(Command.Kind kind, byte[] payload) {
        return new Command(kind, SessionId.NONE, 0, 0, 0, payload);
    }

    /** Whether this is one of the three kinds of membership commands. */
    public static boolean includes(Command.Kind kind) {
        return kind == Command.Kind.FEATURE_LEVEL
                || kind == Command.Kind.MEMBERSHIP
                || kind == Command.Kind.MEMBERSHIP_COMPLETE;
    }

    /** Returns the batch that holds a membership command. */
    public static Batch batchOf(Command command, long agreedTimeMillis) {
        return new Batch(0, agreedTimeMillis, MembershipHistory.FEATURE_LEVEL, List.of(command));
    }

    /**
     * Returns the membership command of an encoded batch, or null. Decodes the batch only if its header has the feature
     * level of membership commands.
     */
    public static @Nullable Command find(Value value) {
        if (Batch.featureLevelOf(value) != MembershipHistory.FEATURE_LEVEL) {
            return null;
        }
        List<Command> commands = Batch.decode(value).commands();
        return commands.size() == 1 && includes(commands.get(0).kind()) ? commands.get(0) : null;
    }

    /** Reads the level of a {@code FEATURE_LEVEL} command. */
    public static int levelOf(Command command) {
        requireLength(command, Short.BYTES);
        return Short.toUnsignedInt(ByteBuffer.wrap(command.payload()).getShort());
    }

    /** Reads the membership of a {@code MEMBERSHIP} command. */
    public static Membership membershipOf(Command command) {
        Membership membership = MembershipCodec.decode(ByteBuffer.wrap(command.payload()));
        requireLength(command, MembershipCodec.encodedLength(membership));
        return membership;
    }

    /** Reads the version of a {@code MEMBERSHIP_COMPLETE} command. */
    public static long versionOf(Command command) {
        requireLength(command, Long.BYTES);
        return ByteBuffer.wrap(command.payload()).getLong();
    }

    private static void requireLength(Command command, int bytes) {
        if (command.payload().length != bytes) {
            throw new CorruptValueException(
                    command.kind() + " command: " + command.payload().length + " bytes, expected " + bytes);
        }
    }
}
