// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Everything that one state machine instance returned for a {@link CommandScript}, in order. */
public final class MachineOutputs implements Serializable {

    private static final long serialVersionUID = 1L;
    private static final int COMMANDS_PER_SNAPSHOT = 100;

    /** Outputs are kept whole until those of their source reach this total. Later ones keep only their first bytes. */
    private static final int KEPT_BYTES_PER_SOURCE_MAX = 8 << 20;

    private static final int KEPT_BYTES_MIN = 4 << 10;

    /** The method that produced an output. */
    public enum Source {
        APPLY("the result of the last one"),
        EVENTS("the list of events and messages of the last one"),
        CHECK("the verdict of check on the last one"),
        DIGEST("the digest after the last one"),
        QUERY("the answer of query to the last one"),
        SNAPSHOT("the snapshot after the last one");

        private final String description;

        Source(String description) {
            this.description = description;
        }
    }

    private record Returned(Source source, int commandNumber, String input, RecordedBytes bytes)
            implements Serializable {}

    private final ArrayList<Returned> outputs = new ArrayList<>();
    private final EnumMap<Source, Integer> keptBytes = new EnumMap<>(Source.class);

    /** Applies the valid commands, and calls no method other than {@code apply} and {@code digest}. */
    static MachineOutputs ofCommands(GuardedMachine machine, List<ScriptedCommand> commands) {
        MachineOutputs recorded = new MachineOutputs();
        commands.stream().filter(ScriptedCommand::isValid).forEach(command -> recorded.apply(machine, command));
        return recorded;
    }

    /** Applies the valid commands, and also records verdicts of checks, queries and snapshots. */
    public static MachineOutputs ofAllMethods(GuardedMachine machine, List<ScriptedCommand> commands) {
        MachineOutputs recorded = new MachineOutputs();
        boolean takesSnapshots = machine.takesSnapshots();
        for (ScriptedCommand command : commands) {
            if (command.isValid()) {
                recorded.apply(machine, command);
                if (machine.isTransactional()) {
                    byte[] verdict = machine.check(List.of(command)).getBytes(StandardCharsets.UTF_8);
                    recorded.add(Source.CHECK, command, verdict);
                }
            }
            if (command.isRead()) {
                recorded.add(Source.QUERY, command, machine.queryOrPlaceholder(command));
            }
            if (takesSnapshots && command.number() % COMMANDS_PER_SNAPSHOT == 0) {
                recorded.add(Source.SNAPSHOT, command, machine.snapshotBytes());
            }
        }
        return recorded;
    }

    /**
     * Applies commands that the workload did not generate, and takes a snapshot at the end. A failure counts as an
     * output, because {@link ValidationCheck} decides whether it is a bug.
     */
    public static MachineOutputs ofVariants(GuardedMachine machine, List<ScriptedCommand> variants) {
        MachineOutputs recorded = new MachineOutputs();
        for (ScriptedCommand variant : variants) {
            if (variant.isValid()) {
                recorded.addOutcome(Source.APPLY, variant, () -> machine.apply(variant));
                recorded.addOutcome(Source.DIGEST, variant, machine::digest);
            }
            if (variant.isRead()) {
                recorded.add(Source.QUERY, variant, machine.queryOrPlaceholder(variant));
            }
        }
        if (!variants.isEmpty()) {
            recorded.addOutcome(Source.SNAPSHOT, variants.get(variants.size() - 1), machine::snapshotBytes);
        }
        return recorded;
    }

    /** Applies a command, records its result, its events and the digest, and returns the result. */
    byte[] apply(GuardedMachine machine, ScriptedCommand command) {
        byte[] result = machine.apply(command);
        add(Source.APPLY, command, result);
        add(Source.EVENTS, command, machine.lastEvents());
        add(Source.DIGEST, command, machine.digest());
        return result;
    }

    private void addOutcome(Source source, ScriptedCommand command, Supplier<byte[]> call) {
        try {
            add(source, command, call.get());
        } catch (MachineCallException failure) {
            add(source, command, "<failed>".getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void add(Source source, ScriptedCommand command, byte[] bytes) {
        int spaceBytes = KEPT_BYTES_PER_SOURCE_MAX - keptBytes.getOrDefault(source, 0);
        RecordedBytes recorded = RecordedBytes.of(bytes, Math.max(KEPT_BYTES_MIN, spaceBytes));
        keptBytes.merge(source, recorded.kept().length, Integer::sum);
        outputs.add(new Returned(source, command.number(), command.input(), recorded));
    }

    /** Like {@link #difference}, for everything except snapshots. */
    public @Nullable String differenceInBehavior(MachineOutputs other) {
        return difference(other, Source.APPLY, Source.EVENTS, Source.DIGEST, Source.CHECK, Source.QUERY);
    }

    /**
     * Describes the first difference in the outputs of the given methods.
     *
     * @return the end of a sentence, which the caller appends to words such as "two instances"; null if the outputs are
     *     equal
     */
    public @Nullable String difference(MachineOutputs other, Source... sources) {
        return difference(other, RecordedBytes::hasSameBytes, sources);
    }

    /** Like {@link #difference}, but ignores outputs that have the same bytes in another order. */
    public @Nullable String differenceBeyondOrder(MachineOutputs other, Source source) {
        return difference(other, RecordedBytes::hasSameBytesInAnyOrder, source);
    }

    private @Nullable String difference(
            MachineOutputs other, BiPredicate<RecordedBytes, RecordedBytes> areEqual, Source... sources) {
        List<Returned> own = outputsFrom(List.of(sources));
        List<Returned> others = other.outputsFrom(List.of(sources));
        if (own.size() != others.size()) {
            return "produced " + own.size() + " and " + others.size() + " outputs for the same commands";
        }
        for (int i = 0; i < own.size(); i++) {
            Returned ownOutput = own.get(i);
            if (!areEqual.test(ownOutput.bytes, others.get(i).bytes)) {
                return "were given the same " + ownOutput.commandNumber + " commands, and "
                        + ownOutput.source.description + ", " + ownOutput.input + ", differs: "
                        + ownOutput.bytes.difference(others.get(i).bytes);
            }
        }
        return null;
    }

    private List<Returned> outputsFrom(List<Source> sources) {
        return outputs.stream()
                .filter(output -> sources.contains(output.source))
                .toList();
    }
}
