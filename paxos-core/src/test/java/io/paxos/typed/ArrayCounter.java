// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.internal.base.LossyValueException;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.Arrays;

/**
 * A counter in an array, whose step can break the rules. Each command adds 1, and the result is the new count.
 *
 * <table>
 *   <caption>Commands</caption>
 *   <tr><td>copy</td><td>changes a copy</td></tr>
 *   <tr><td>throw</td><td>changes a copy, and throws</td></tr>
 *   <tr><td>modify</td><td>modifies its input</td></tr>
 *   <tr><td>modify and throw</td><td>modifies its input, and throws</td></tr>
 *   <tr><td>modify and emit</td><td>modifies its input, and emits too much</td></tr>
 *   <tr><td>modify and cut</td><td>modifies its input, and emits half an emoji</td></tr>
 * </table>
 */
final class ArrayCounter {
    static final Codecs<String, Long, String, Long> CODECS = Codecs.of(Codec.STRING, Codec.LONG);
    static final Codec<long[]> SMALL = padded(Long.BYTES);
    static final Codec<long[]> LARGE = padded(RecentState.STATE_BYTES_MAX + 1);

    /** Refuses the count 3, as the JSON codec refuses a value that it would not read back. */
    static final Codec<long[]> LOSSY = Codec.of(
            state -> {
                if (state[0] == 3) {
                    throw new LossyValueException("Counter.count is lost", null);
                }
                return SMALL.encode(state);
            },
            SMALL::decode);

    private ArrayCounter() {}

    private static Codec<long[]> padded(int length) {
        return Codec.of(state -> Arrays.copyOf(Codec.LONG.encode(state[0]), length), bytes ->
                new long[] {Codec.LONG.decode(Arrays.copyOf(bytes, Long.BYTES))});
    }

    static Transition<long[], Long> step(long[] state, String command, Entry entry) {
        long[] next = command.startsWith("modify") ? state : state.clone();
        next[0]++;
        if (command.endsWith("throw")) {
            throw new ArithmeticException("a bug");
        } else if (command.endsWith("emit")) {
            entry.emit(new byte[Entry.EVENT_BYTES_MAX]);
        } else if (command.endsWith("cut")) {
            entry.emit(Codec.STRING.encode("\ud83d"));
        }
        return new Transition<>(next, next[0]);
    }

    static ValueMachine<long[], String, Long, String, Long> machine(Codec<long[]> states) {
        return machine(new long[1], states);
    }

    static ValueMachine<long[], String, Long, String, Long> machine(long[] initial, Codec<long[]> states) {
        return ValueMachine.of(CODECS, initial, states, ArrayCounter::step)
                .withQueries((state, query) -> state[0])
                .withTransactions(count -> false);
    }

    static Entry entryOf(String command) {
        return new Entry(new Position(1, 0), 0, new SessionId(1, 1), Codec.STRING.encode(command));
    }
}
