// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Checks the {@link KeyedCommand}s of all groups together. A key's count shows which commands precede a command or a
 * read, so these checks amount to linearizability by key.
 *
 * <ul>
 *   <li>{@code OneHistoryPerKey}: all replicas of all groups apply the same command as the n-th of a key.
 *   <li>{@code ExactlyOnce}: no command takes effect twice, or although it was refused.
 *   <li>{@code SendersKeepOrder}: a sender's commands for one key take effect in the order of their submission.
 *   <li>{@code NothingGoesBack}: the positions and the times of a key never fall.
 *   <li>{@code ReadsAreNotOld}: a read includes all commands that were acknowledged before it began.
 *   <li>{@code EffectsFollowCauses}: a deposit has a higher commit time than its payment. So has a command than the
 *       results that its host had before.
 *   <li>{@code ChecksStayTrue}: no balance falls below zero, and a command gets the inputs that a check has read.
 *   <li>{@code StrictlySerializable}: the {@link SerialOrder} has no cycle.
 *   <li>{@code RestoreKeepsKeys}: a restored key has at least the commands that its source certainly had.
 * </ul>
 */
public final class KeyHistories {

    private record Applied(
            KeyedCommand command, ClusterId group, Position position, long agreedTimeMillis, long commitMicros) {}

    private record Inputs(Position position, SessionId session, long agreedTimeMillis, Instant commitTime) {
        static Inputs of(Entry entry) {
            return new Inputs(entry.position(), entry.session(), entry.agreedTimeMillis(), entry.commitTime());
        }
    }

    private record AncestorCommand(Applied applied, int countBefore) {}

    private final BiConsumer<String, String> violations;
    private final List<List<Applied>> histories = new ArrayList<>();
    private final Map<Integer, Integer> countsByCommand = new TreeMap<>();
    private final Map<Integer, Long> timesByCommand = new TreeMap<>();
    private final Map<Integer, Long> causesByCommand = new TreeMap<>();
    private final Map<Integer, List<Inputs>> checksByCommand = new TreeMap<>();
    private final Map<Integer, Long> slotTimesByCommand = new TreeMap<>();
    private final BitSet refused = new BitSet();
    private final BitSet payments = new BitSet();
    private final BitSet sentNotes = new BitSet();
    private final Map<Integer, Map.Entry<ClusterId, Position>> appliedNotes = new TreeMap<>();
    private final SerialOrder order = new SerialOrder();
    private final boolean hasExchange;
    private int lastNumber;
    private final int[] acknowledged = new int[KeyedCommand.KEYS];

    /** The keys whose count a restore has changed, until their next command reveals it. */
    private final BitSet rewound = new BitSet();

    /** By key, the last number that was given out before its last restore, or 0. */
    private final int[] lastNumberBeforeRestore = new int[KeyedCommand.KEYS];

    /** The commands that restored groups inherited from their ancestors, whose replicas may still replay them. */
    private final List<AncestorCommand> ancestorCommands = new ArrayList<>();

    /** @param violations receives the property and the explanation */
    public KeyHistories(BiConsumer<String, String> violations, boolean hasExchange) {
        this.hasExchange = hasExchange;
        this.violations = violations;
        IntStream.range(0, KeyedCommand.KEYS).forEach(key -> histories.add(new ArrayList<>()));
    }

    /** Returns whether the run has messages and transactions. */
    public boolean hasExchange() {
        return hasExchange;
    }

    /** Returns the first of this many numbers for commands or a read, which begin now. */
    int begin(int numbers) {
        order.onInvoked(lastNumber + 1);
        lastNumber += numbers;
        return lastNumber - numbers + 1;
    }

    /** Takes these keys back, because their group is restored from a source that certainly has this slot. */
    public void rewind(ClusterId group, HashSlotRange hashSlots, long keptSlot) {
        for (int key = 0; key < KeyedCommand.KEYS; key++) {
            if (hashSlots.contains(KeyedCommand.hashSlotOf(key))) {
                List<Applied> history = histories.get(key);
                IntStream.range(0, history.size())
                        .filter(count -> !history.get(count).group.equals(group))
                        .forEach(count -> ancestorCommands.add(new AncestorCommand(history.get(count), count)));
                int kept = (int) history.stream()
                        .takeWhile(each -> keptSlot > 0 && each.position.slot() <= keptSlot)
                        .count();
                acknowledged[key] = rewound.get(key) ? Math.min(kept, acknowledged[key]) : kept;
                rewound.set(key);
                lastNumberBeforeRestore[key] = lastNumber;
            }
        }
    }

    boolean isRewound(int key) {
        return rewound.get(key);
    }

    /** The restore may also have applied commands that no replica had applied before. */
    private void continueAfterRestore(int key, int count, Applied next) {
        rewound.clear(key);
        if (count < acknowledged[key]) {
            violations.accept(
                    "RestoreKeepsKeys", next + " follows " + count + " of " + acknowledged[key] + " commands");
        }
        List<Applied> history = histories.get(key);
        List<Applied> uncertain = history.subList(acknowledged[key], history.size());
        uncertain.forEach(each -> countsByCommand.remove(each.command.number()));
        uncertain.clear();
        var unknown = new KeyedCommand(0, KeyedCommand.UNORDERED, key);
        while (history.size() < count) {
            history.add(new Applied(unknown, next.group, new Position(1, 0), 0, 0));
        }
    }

    void onChecked(KeyedCommand command, Entry entry) {
        checksByCommand
                .computeIfAbsent(command.number(), none -> new ArrayList<>())
                .add(Inputs.of(entry));
    }

    /** Returns the entry as readers get it. It differs only if the command's check has read the time. */
    public Entry withTimesOfSlot(KeyedCommand command, Entry entry, LogApplier log) {
        if (!checksByCommand.containsKey(command.number())) {
            return entry;
        }
        slotTimesByCommand.put(command.number(), log.state().commitMicros());
        return new Entry(entry.position(), log.agreedTimeMillis(), entry.session(), entry.command(), entry.events())
                .withCommitTime(CommitTimes.toInstant(log.state().commitMicros()));
    }

    void onApplied(ClusterId group, KeyedCommand command, int countBefore, Entry entry) {
        List<Inputs> checked = checksByCommand.get(command.number());
        if (checked != null && !checked.contains(Inputs.of(entry))) {
            violations.accept(
                    "ChecksStayTrue", command + " gets " + Inputs.of(entry) + ", but was checked at " + checked);
        }
        if (command.is(KeyedCommand.Kind.READ)) {
            Integer earlier = countsByCommand.put(command.number(), countBefore);
            if ((earlier != null && earlier != countBefore) || refused.get(command.number())) {
                violations.accept("ExactlyOnce", command + " had taken effect, or was refused");
            }
            order.onRead(command.unit(), command.key(), countBefore);
            return;
        }
        List<Applied> history = histories.get(command.key());
        var applied = new Applied(
                command, group, entry.position(), entry.agreedTimeMillis(), CommitTimes.toMicros(entry.commitTime()));
        if (ancestorCommands.contains(new AncestorCommand(applied, countBefore))) {
            return;
        }
        if (rewound.get(command.key())) {
            continueAfterRestore(command.key(), countBefore, applied);
        }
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
            if (command.sender() != KeyedCommand.UNORDERED
                    && earlier.command.sender() == command.sender()
                    && earlier.command.order() > command.order()) {
                violations.accept("SendersKeepOrder", applied + " follows " + earlier);
            }
            if (earlier.position.compareTo(applied.position) >= 0
                    || earlier.agreedTimeMillis > applied.agreedTimeMillis
                    || earlier.commitMicros > applied.commitMicros) {
                violations.accept("NothingGoesBack", applied + " follows " + earlier);
            }
        }
        history.add(applied);
        timesByCommand.put(command.number(), applied.commitMicros);
        long causeMicros = command.is(KeyedCommand.Kind.DEPOSIT)
                ? timesByCommand.getOrDefault(command.number() - 1, 0L)
                : causesByCommand.getOrDefault(command.number(), 0L);
        if (causeMicros > 0 && applied.commitMicros <= causeMicros) {
            violations.accept("EffectsFollowCauses", applied + " has a cause at " + causeMicros);
        }
        order.onAppended(command.unit(), command.key());
    }

    /** Records that a payment has sent its message. */
    void onPaid(KeyedCommand payment) {
        payments.set(payment.number());
        order.addEdge(payment.number(), payment.number() + 1);
        order.addEdge(payment.number(), payment.number() + 2);
    }

    /** Returns a payment that has not resulted in exactly one deposit or refund, or empty. */
    OptionalInt unsettledPayment() {
        return payments.stream()
                .filter(number -> countsByCommand.containsKey(number + 1) == countsByCommand.containsKey(number + 2))
                .findFirst();
    }

    void onNote(ClusterId group, KeyedCommand note, Position position, List<KeyedCommand> sent) {
        var earlier = appliedNotes.put(note.number(), Map.entry(group, position));
        if (earlier != null && !earlier.equals(Map.entry(group, position))) {
            violations.accept("ExactlyOnce", note + " had taken effect at " + earlier);
        }
        sent.forEach(each -> sentNotes.set(each.number()));
    }

    boolean hasNote(int number) {
        return appliedNotes.containsKey(number);
    }

    /** Returns a note that was sent, and has not arrived. */
    OptionalInt missingNote() {
        return sentNotes.stream().filter(number -> !hasNote(number)).findFirst();
    }

    void checkBalance(KeyedCommand command, int balance) {
        if (balance < 0) {
            violations.accept("ChecksStayTrue", command + " results in the balance " + balance);
        }
    }

    /** Call it once, at the end. A run with a restore has no serial order. */
    void checkSerialOrder() {
        boolean hasRestore = Arrays.stream(lastNumberBeforeRestore).anyMatch(number -> number > 0);
        List<Integer> cycle = hasRestore ? List.of() : order.findCycle();
        if (!cycle.isEmpty()) {
            violations.accept(
                    "StrictlySerializable", "each of " + cycle + " precedes the next, and the last the first");
        }
    }

    void onOutcome(KeyedCommand command, CommandOutcome outcome) {
        Integer count = countsByCommand.get(command.number());
        if (outcome instanceof CommandOutcome.Refused) {
            refused.set(command.number());
            if (count != null) {
                violations.accept("ExactlyOnce", command + " has taken effect, but ends with " + outcome);
            }
        } else if ((outcome instanceof CommandOutcome.Applied || outcome instanceof CommandOutcome.ResultGone)
                && command.number() > lastNumberBeforeRestore[command.key()]) {
            if (count == null
                    || (outcome instanceof CommandOutcome.Applied applied
                            && ByteBuffer.wrap(applied.result()).getInt() != count)) {
                violations.accept("ExactlyOnce", command + " ends with " + outcome + ", but its count is " + count);
            } else {
                acknowledged[command.key()] = Math.max(acknowledged[command.key()], count);
                order.onAcknowledged(command.unit());
            }
        }
    }

    /** Returns the check for the answer of a linearizable read that begins now. The answer has counts by key. */
    Consumer<Map<Integer, Integer>> beginRead(ClusterId group) {
        int[] countsMin = acknowledged.clone();
        int unit = begin(1);
        return counts -> {
            counts.forEach((key, count) -> {
                order.onRead(unit, key, count);
                if (count < countsMin[key]) {
                    violations.accept(
                            "ReadsAreNotOld",
                            group + " answers " + count + " for key " + key + ", after " + countsMin[key]
                                    + " was acknowledged");
                }
            });
            order.onAcknowledged(unit);
        };
    }

    boolean hasApplied(KeyedCommand command) {
        return countsByCommand.containsKey(command.number());
    }

    int countOf(int key) {
        return histories.get(key).size();
    }

    /** Requires that the command gets a higher commit time than this one, unless that is 0. */
    void setCause(KeyedCommand command, long micros) {
        causesByCommand.put(command.number(), micros);
    }

    /** Returns the commit time of a command, or 0. */
    long commitMicrosOf(KeyedCommand command) {
        return timesByCommand.getOrDefault(command.number(), 0L);
    }

    /** Returns how many commands of the key have a commit time up to this one. */
    int countAt(int key, long micros) {
        return (int) histories.get(key).stream()
                .filter(each -> slotTimesByCommand.getOrDefault(each.command.number(), each.commitMicros) <= micros)
                .count();
    }

    int acknowledgedCountOf(int key) {
        return acknowledged[key];
    }
}
