// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.session.client.CommandOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Checks the {@link KeyedCommand}s of all groups together. A key's count shows which commands precede a command or a
 * read, so these checks amount to linearizability by key.
 *
 * <ul>
 *   <li>{@code OneHistoryPerKey}: all replicas of all groups apply the same command as the n-th of a key.
 *   <li>{@code ExactlyOnce}: no command takes effect twice, or although it was refused.
 *   <li>{@code SendersKeepOrder}: a sender's commands for one key take effect in the order of their submission.
 *   <li>{@code NothingGoesBack}: the positions and agreed times of a key never fall.
 *   <li>{@code ReadsAreNotOld}: a read includes all commands that were acknowledged before it began.
 * </ul>
 */
final class KeyHistories {

    private record Applied(KeyedCommand command, ClusterId group, Position position, long agreedTimeMillis) {}

    private final BiConsumer<String, String> violations;
    private final List<List<Applied>> histories = new ArrayList<>();
    private final Map<Integer, Integer> countsByCommand = new TreeMap<>();
    private final BitSet refused = new BitSet();
    private final int[] acknowledged = new int[KeyedCommand.KEYS];

    /** @param violations receives the property and the explanation */
    KeyHistories(BiConsumer<String, String> violations) {
        this.violations = violations;
        IntStream.range(0, KeyedCommand.KEYS).forEach(key -> histories.add(new ArrayList<>()));
    }

    void onApplied(ClusterId group, KeyedCommand command, int countBefore, Entry entry) {
        List<Applied> history = histories.get(command.key());
        var applied = new Applied(command, group, entry.position(), entry.agreedTimeMillis());
        if (countBefore < history.size()) {
            if (!history.get(countBefore).equals(applied)) {
                violations.accept("OneHistoryPerKey", applied + " has the count of " + history.get(countBefore));
            }
            return;
        }
        if (countsByCommand.put(command.number(), countBefore + 1) != null || refused.get(command.number())) {
            violations.accept("ExactlyOnce", applied + " had taken effect, or was refused");
        }
        for (Applied earlier : history) {
            if (earlier.command.sender() == command.sender() && earlier.command.number() > command.number()) {
                violations.accept("SendersKeepOrder", applied + " follows " + earlier);
            }
            if (earlier.position.compareTo(applied.position) >= 0
                    || earlier.agreedTimeMillis > applied.agreedTimeMillis) {
                violations.accept("NothingGoesBack", applied + " follows " + earlier);
            }
        }
        history.add(applied);
    }

    void onOutcome(KeyedCommand command, CommandOutcome outcome) {
        Integer count = countsByCommand.get(command.number());
        if (outcome instanceof CommandOutcome.Refused) {
            refused.set(command.number());
            if (count != null) {
                violations.accept("ExactlyOnce", command + " has taken effect, but ends with " + outcome);
            }
        } else if (outcome instanceof CommandOutcome.Applied || outcome instanceof CommandOutcome.ResultGone) {
            if (count == null
                    || (outcome instanceof CommandOutcome.Applied applied
                            && ByteBuffer.wrap(applied.result()).getInt() != count)) {
                violations.accept("ExactlyOnce", command + " ends with " + outcome + ", but its count is " + count);
            } else {
                acknowledged[command.key()] = Math.max(acknowledged[command.key()], count);
            }
        }
    }

    /** Returns the check for the answer of a linearizable read that begins now. */
    IntConsumer beginRead(int key, ClusterId group) {
        int countMin = acknowledged[key];
        return count -> {
            if (count < countMin) {
                violations.accept(
                        "ReadsAreNotOld",
                        group + " answers " + count + " for key " + key + ", after " + countMin + " was acknowledged");
            }
        };
    }

    boolean hasApplied(KeyedCommand command) {
        return countsByCommand.containsKey(command.number());
    }

    int countOf(int key) {
        return histories.get(key).size();
    }
}
