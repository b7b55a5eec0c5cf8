// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.KeyedDiskStateMachine;
import io.paxos.KeyedStateMachine;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@code keys} and {@code retain} of a {@link KeyedStateMachine}, for both parts of several splits.
 *
 * <pre>
 *   whole    all commands with keys
 *   part     only those inside the range         the same results as the whole, or keys omits a key
 *   split    all commands with keys ── retain    the same state as the part, or retain is wrong
 * </pre>
 */
public final class SplitCheck {
    private static final int NO_KEYS = -1;
    private static final int SEVERAL_HASH_SLOTS = -2;
    private static final int SPLITS = 3;
    private static final String KEYS_ADVICE = "keys must return each key that a command reads or writes; if they have"
            + " different hash slots, give them a common tag, as in {ann}:cart";

    private final CheckSubject<?> subject;
    private final KeyedStateMachine keyed;
    private final List<ScriptedCommand> commands = new ArrayList<>();
    private final List<ScriptedCommand> reads;

    /** The hash slot of each command in {@link #commands}, by its number. */
    private final Map<Integer, Integer> hashSlots = new HashMap<>();

    public static void run(CheckSubject<?> subject, CommandScript<?> script) {
        StateMachine machine = subject.create();
        Class<?> needed = subject.isOnDisk() ? KeyedDiskStateMachine.class : KeyedStateMachine.class;
        if (!needed.isInstance(machine)) {
            throw subject.failure("the state machine cannot be split", "implement " + needed.getSimpleName());
        }
        HashSlotRange half = new SplitCheck(subject, script, (KeyedStateMachine) machine).checkRanges();
        if (half != null && subject.isOnDisk()) {
            new ForkCheck(subject, new ExpectedOutputs(subject, script)).run(half);
        }
    }

    private SplitCheck(CheckSubject<?> subject, CommandScript<?> script, KeyedStateMachine keyed) {
        this.subject = subject;
        this.keyed = keyed;
        this.reads = script.commands().stream().filter(ScriptedCommand::isRead).toList();
        boolean hasWarned = false;
        for (ScriptedCommand command : script.validCommands()) {
            int hashSlot = hashSlotOf(command, "keys", keyed::keys);
            if (hashSlot != SEVERAL_HASH_SLOTS) {
                commands.add(command);
                hashSlots.put(command.number(), hashSlot);
            } else if (!hasWarned) {
                hasWarned = true;
                subject.warn(
                        "a group refuses " + command + ", because its keys have different hash slots",
                        "give them a common tag, as in {ann}:cart");
            }
        }
    }

    /** Returns the common hash slot of the keys, or a negative number if there is none. */
    static int hashSlotOf(ScriptedCommand command, String method, Function<byte[], List<byte[]>> keys) {
        byte[] bytes = command.bytes().clone();
        var named = MachineCallException.guard(method, () -> "for " + command, () -> List.copyOf(keys.apply(bytes)));
        int[] distinct = named.stream().mapToInt(HashSlots::of).distinct().toArray();
        return distinct.length == 0 ? NO_KEYS : distinct.length == 1 ? distinct[0] : SEVERAL_HASH_SLOTS;
    }

    private int hashSlotOf(ScriptedCommand command) {
        return Objects.requireNonNull(hashSlots.get(command.number()));
    }

    /** Returns a range that holds about half of the used hash slots, or null if the check could not run. */
    private @Nullable HashSlotRange checkRanges() {
        int[] used = commands.stream()
                .mapToInt(this::hashSlotOf)
                .filter(hashSlot -> hashSlot >= 0)
                .distinct()
                .sorted()
                .toArray();
        if (used.length < 2) {
            subject.warn(
                    "splits are not checked, because the keys of all commands have " + used.length + " hash slots",
                    "let the workload use several keys, and let keys return them");
            return null;
        }
        if (!subject.isOnDisk() && !subject.newMachine().takesSnapshots()) {
            throw subject.failure("the state machine cannot be split without snapshots", "implement them");
        }
        List<HashSlotRange> ranges = new ArrayList<>();
        for (int i = 1; i <= SPLITS; i++) {
            int boundary = used[Math.max(1, used.length * i / (SPLITS + 1))];
            ranges.add(new HashSlotRange(0, boundary));
            ranges.add(new HashSlotRange(boundary, HashSlots.COUNT - boundary));
        }
        List<HashSlotRange> distinct = ranges.stream().distinct().toList();
        // Each step relies on the earlier ones to name the right cause.
        Map<Integer, byte[]> results = resultsOf(select(command -> hashSlotOf(command) != NO_KEYS));
        distinct.forEach(range -> checkIndependence(range, results));
        distinct.forEach(this::checkWrites);
        distinct.forEach(this::checkRetain);
        return new HashSlotRange(0, used[used.length / 2]);
    }

    // ---- keys ----

    private void checkIndependence(HashSlotRange range, Map<Integer, byte[]> whole) {
        GuardedMachine part = subject.newMachine();
        for (ScriptedCommand command : inside(range)) {
            byte[] expected = Objects.requireNonNull(whole.get(command.number()));
            byte[] actual = outputOf(part, command);
            if (!Arrays.equals(expected, actual)) {
                int other = firstWhere(command.number(), last -> {
                    List<ScriptedCommand> mixed = select(each -> each.number() <= command.number()
                            && (range.contains(hashSlotOf(each))
                                    || (hashSlotOf(each) != NO_KEYS && each.number() <= last)));
                    return Arrays.equals(expected, resultsOf(mixed).get(command.number()));
                });
                throw subject.failure(
                        "keys omits a key: the result or the events of " + command + ", depend on " + numbered(other)
                                + ", although their keys have different hash slots: "
                                + RecordedBytes.difference(expected, actual),
                        KEYS_ADVICE);
            }
        }
    }

    /** After a split, the commands that a group accepts must leave nothing that another {@code retain} would drop. */
    private void checkWrites(HashSlotRange range) {
        IntPredicate leavesOtherState = last -> {
            GuardedMachine part = subject.machineAfter(select(command -> command.number() <= last
                    && (hashSlotOf(command) == NO_KEYS || range.contains(hashSlotOf(command)))));
            byte[][] before = part.observeState(subject.equalSnapshots());
            part.retain(range);
            return !Arrays.deepEquals(before, part.observeState(subject.equalSnapshots()));
        };
        if (leavesOtherState.test(CommandScript.COMMANDS)) {
            throw subject.failure(
                    "keys omits a key, or retain drops too much: retain of the hash slots " + range
                            + " drops state that " + numbered(firstWhere(CommandScript.COMMANDS, leavesOtherState))
                            + ", has written, although no key of that command is outside them",
                    "keys must return each key that a command writes, and retain must keep the state of those keys");
        }
    }

    /** Returns a number for which the condition holds, but not for the one before. It must hold for the last. */
    private static int firstWhere(int last, IntPredicate condition) {
        int low = 0;
        int high = last;
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (condition.test(middle)) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return high;
    }

    // ---- retain ----

    private void checkRetain(HashSlotRange range) {
        List<ScriptedCommand> inside = inside(range);
        int last = inside.get(inside.size() - 1).number(); // Both instances then have the same agreed time.
        GuardedMachine part = subject.machineAfter(inside);
        GuardedMachine split =
                subject.machineAfter(select(command -> command.number() <= last && hashSlotOf(command) != NO_KEYS));
        retainDuringCapture(split, range);
        byte[] expectedDigest = part.digest();
        byte[] actualDigest = split.digest();
        compareAnswers(range, part, split);
        compareResults(range, part, split);
        if (!Arrays.equals(expectedDigest, actualDigest)) {
            throw subject.failure(
                    "the digest is stale after retain of the hash slots " + range + ": it differs from that of an"
                            + " instance with only their commands, up to " + numbered(last) + ": "
                            + RecordedBytes.difference(expectedDigest, actualDigest),
                    "retain must update the digest at once; if it does, look for dropped or kept state that no result"
                            + " shows");
        }
    }

    /** The host may still write the child's snapshot when the parent retains its range. */
    private void retainDuringCapture(GuardedMachine machine, HashSlotRange range) {
        if (!subject.equalSnapshots()) {
            machine.retain(range);
            return;
        }
        byte[] writtenAtOnce = machine.snapshotBytes();
        Snapshot captured = machine.capture();
        machine.retain(range);
        if (!Arrays.equals(writtenAtOnce, machine.write(captured))) {
            throw subject.failure(
                    "retain changes a snapshot that was captured earlier",
                    "look for state that the capture shares with retain");
        }
    }

    private void compareAnswers(HashSlotRange range, GuardedMachine part, GuardedMachine split) {
        for (ScriptedCommand read : reads) {
            int hashSlot = hashSlotOf(read, "queryKeys", keyed::queryKeys);
            if (hashSlot != SEVERAL_HASH_SLOTS) {
                boolean isOutside = hashSlot != NO_KEYS && !range.contains(hashSlot);
                byte[] actual = isOutside ? orNull(() -> split.query(read)) : split.queryOrPlaceholder(read);
                if (actual != null) {
                    requireEqual(range, hashSlot, "answer to " + read, part.queryOrPlaceholder(read), actual);
                }
            }
        }
    }

    /** Repeats the commands: those inside the range, then those without keys, and then those outside. */
    private void compareResults(HashSlotRange range, GuardedMachine part, GuardedMachine split) {
        List<ScriptedCommand> probes = new ArrayList<>(inside(range));
        probes.addAll(select(command -> hashSlotOf(command) == NO_KEYS));
        int accepted = probes.size();
        probes.addAll(select(command -> hashSlotOf(command) != NO_KEYS && !range.contains(hashSlotOf(command))));
        for (int i = 0; i < probes.size(); i++) {
            ScriptedCommand command = probes.get(i);
            var again = new ScriptedCommand(
                    CommandScript.COMMANDS + 1 + i, command.input(), command.bytes(), true, command.isRead());
            byte[] actual = i < accepted ? outputOf(split, again) : orNull(() -> outputOf(split, again));
            if (actual == null) {
                return; // No group applies a command outside its range, so the machine may throw.
            }
            String output = "result of a repetition of " + command;
            requireEqual(range, hashSlotOf(command), output, outputOf(part, again), actual);
        }
    }

    private void requireEqual(HashSlotRange range, int hashSlot, String output, byte[] expected, byte[] actual) {
        if (!Arrays.equals(expected, actual)) {
            boolean isInside = range.contains(hashSlot);
            throw subject.failure(
                    (isInside ? "retain drops too much, or keys omits a key" : "retain keeps too much")
                            + ": after retain of the hash slots " + range + ", the " + output
                            + ", differs from that of an instance with only their commands: "
                            + RecordedBytes.difference(expected, actual),
                    "retain must forget exactly the keys for which range.containsKey is false, also in totals, indexes"
                            + " and caches");
        }
    }

    private static byte @Nullable [] orNull(Supplier<byte[]> call) {
        try {
            return call.get();
        } catch (MachineCallException refused) {
            return null;
        }
    }

    // ---- running commands ----

    private List<ScriptedCommand> select(Predicate<ScriptedCommand> condition) {
        return commands.stream().filter(condition).toList();
    }

    private List<ScriptedCommand> inside(HashSlotRange range) {
        return select(command -> range.contains(hashSlotOf(command)));
    }

    private String numbered(int number) {
        return select(command -> command.number() == number).stream()
                .map(ScriptedCommand::toString)
                .findFirst()
                .orElse("the initial state");
    }

    private Map<Integer, byte[]> resultsOf(List<ScriptedCommand> applied) {
        GuardedMachine machine = subject.newMachine();
        Map<Integer, byte[]> results = new HashMap<>();
        applied.forEach(command -> results.put(command.number(), outputOf(machine, command)));
        return results;
    }

    /** Applies a command, and returns its result, followed by its events. */
    private static byte[] outputOf(GuardedMachine machine, ScriptedCommand command) {
        byte[] result = machine.apply(command);
        return FieldBuffer.empty().putRaw(result).putRaw(machine.lastEvents()).toArray();
    }
}
