// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.internal.base.EmittedEvents;
import io.paxos.model.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An encoded copy of a recent state of a {@link ValueMachine}, and the commands since. Together they give the state
 * before a failed command, also if its step has modified that state. Used only by the applying thread.
 *
 * <p>The copy is renewed when the commands take as much heap as it does. So a command pays for encoding about its own
 * size, whatever the size of the state. A large state has no copy, and an immutable one needs none.
 */
final class RecentState<S> {
    /** Upper bound of the copy. */
    static final int STATE_BYTES_MAX = 2 << 20;

    /** Bounds the duration of a rebuild. */
    private static final int COMMANDS_MAX = 4_096;

    /** The commands may always take this much heap, so that a tiny state is not encoded for each one. */
    private static final int COMMAND_BYTES_MIN = 4 << 10;

    private static final int ENTRY_BYTES = 160;

    /** Bounds of the number of commands between two attempts to copy a state that is large or cannot be encoded. */
    private static final int PAUSE_COMMANDS_MIN = 16;

    private static final int PAUSE_COMMANDS_MAX = 1 << 20;

    private final StateBytes<S> bytes;
    private final BiFunction<S, Entry, S> step;

    private byte @Nullable [] copy;

    /** The commands since the copy. During a command, the last element is that command. */
    private final List<Entry> commands = new ArrayList<>(0);

    private long commandBytes;
    private int pauseCommands = PAUSE_COMMANDS_MIN;
    private int pausedCommands;

    /** @param step returns the state after an entry */
    RecentState(StateBytes<S> bytes, BiFunction<S, Entry, S> step) {
        this.bytes = bytes;
        this.step = step;
    }

    /** Returns an entry that shares no command and no events with the original. */
    static Entry copyOf(Entry entry) {
        return new Entry(
                entry.position(),
                entry.agreedTimeMillis(),
                entry.session(),
                entry.command().clone(),
                EmittedEvents.at(entry.agreedRelease()),
                entry.commitTime());
    }

    /** Records a command that has not begun. Its decoder and its step may change its bytes. */
    void beforeCommand(S state, Entry entry) {
        if (ImmutableTypes.include(state)) {
            discard();
        } else if (pausedCommands > 0) {
            pausedCommands--;
        } else if (copy == null
                || commandBytes >= Math.max(COMMAND_BYTES_MIN, copy.length)
                || commands.size() >= COMMANDS_MAX) {
            renew(bytes.isSmall(state) ? bytes.encode(state) : null);
        }
        if (copy != null) {
            commands.add(copyOf(entry));
            commandBytes += ENTRY_BYTES + entry.command().length;
        }
    }

    private void renew(byte @Nullable [] encoded) {
        discard();
        if (encoded != null && encoded.length <= STATE_BYTES_MAX) {
            copy = encoded;
            pauseCommands = PAUSE_COMMANDS_MIN;
        } else {
            pausedCommands = pauseCommands;
            pauseCommands = Math.min(2 * pauseCommands, PAUSE_COMMANDS_MAX);
        }
    }

    /** Forgets the copy and the commands. The next command makes a new copy. */
    void discard() {
        copy = null;
        commands.clear();
        commandBytes = 0;
        pausedCommands = 0;
    }

    /** Accepts any modification by the last command, which has failed. A rebuild could not repeat that command. */
    void keepLastCommand() {
        if (copy != null) { // A large state keeps its pause.
            discard();
        }
    }

    /**
     * Returns the state before the last command, which has failed. Returns null if there is no usable copy.
     *
     * @param input the state that the failed step got. It stays in use if its bytes are right, because a decoded state
     *     can have other classes
     */
    @Nullable
    S undoLastCommand(S input) {
        if (copy == null) {
            return null;
        }
        S rebuilt = rebuild(copy);
        if (rebuilt == null) {
            discard();
            return null;
        }
        byte[] encoded = bytes.encode(rebuilt);
        renew(encoded);
        return encoded != null && Arrays.equals(encoded, bytes.encode(input)) ? input : rebuilt;
    }

    private @Nullable S rebuild(byte[] start) {
        S state = bytes.decode(start);
        try {
            for (int i = 0; state != null && i < commands.size() - 1; i++) {
                state = step.apply(state, commands.get(i));
            }
            return state;
        } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError notRepeatable) {
            return null;
        }
    }
}
