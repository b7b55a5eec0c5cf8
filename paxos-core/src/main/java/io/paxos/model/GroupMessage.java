// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import io.paxos.internal.model.BytesPreview;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A command that a state machine {@linkplain Entry#send sends} to a key or a group. Immutable. The factories copy the
 * arrays.
 *
 * <pre>{@code
 * entry.send(GroupMessage.of(deposit("bob", 5)).ifRefused(deposit("ann", 5)));
 * }</pre>
 */
public final class GroupMessage {
    /** Maximum size of the command and its {@link #ifRefused} command together: 256 KiB. */
    public static final int BYTES_MAX = 256 << 10;

    private final int group;
    private final byte @Nullable [] key;
    private final byte[] command;
    private final byte @Nullable [] refund;

    private GroupMessage(int group, byte @Nullable [] key, byte[] command, byte @Nullable [] refund) {
        this.group = group;
        this.key = key;
        this.command = command;
        this.refund = refund;
    }

    /**
     * Addresses the group that owns the command's keys, as the sender's {@code KeyedStateMachine} names them. A command
     * without keys is refused.
     */
    public static GroupMessage of(byte[] command) {
        return new GroupMessage(0, null, command.clone(), null);
    }

    /** Addresses the group that owns the key when the message arrives. */
    public static GroupMessage toKey(byte[] key, byte[] command) {
        return new GroupMessage(0, key.clone(), command.clone(), null);
    }

    /** Addresses a group by its number. If that group does not exist, the message is refused. */
    public static GroupMessage toGroup(int group, byte[] command) {
        return new GroupMessage(group < 1 ? -1 : group, null, command.clone(), null);
    }

    /**
     * Returns this message with the command that returns to the sender if the message is refused. That command takes
     * effect exactly once, in the group that owns its keys. Without keys, or if the sender has no hash slots, it takes
     * effect in the sender's group. Neither {@code validate} nor {@code check} can refuse it, and it must not refuse
     * itself.
     */
    public GroupMessage ifRefused(byte[] command) {
        return new GroupMessage(group, key, this.command, command.clone());
    }

    /** Returns the addressed group, or empty if a key selects it. */
    public OptionalInt group() {
        return group == 0 ? OptionalInt.empty() : OptionalInt.of(group);
    }

    /** Returns a copy of the key that was given to {@link #toKey}. */
    public Optional<byte[]> key() {
        return Optional.ofNullable(key).map(byte[]::clone);
    }

    /** Returns a copy of the command. */
    public byte[] command() {
        return command.clone();
    }

    /** Returns a copy of the command that was given to {@link #ifRefused}. */
    public Optional<byte[]> commandIfRefused() {
        return Optional.ofNullable(refund).map(byte[]::clone);
    }

    /** Returns the size that counts against {@link #BYTES_MAX}. */
    public long bytes() {
        return (long) command.length + (refund == null ? 0 : refund.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupMessage that
                && group == that.group
                && Arrays.equals(key, that.key)
                && Arrays.equals(command, that.command)
                && Arrays.equals(refund, that.refund);
    }

    @Override
    public int hashCode() {
        return 31 * group + Arrays.hashCode(command);
    }

    @Override
    public String toString() {
        String target = group != 0 ? "group " + group : key != null ? "key " + BytesPreview.of(key) : "its keys";
        return "GroupMessage[to " + target + ", command=" + BytesPreview.of(command) + "]";
    }
}
