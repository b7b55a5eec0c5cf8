// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Everything that one state machine instance returned for a {@link CommandScript}, in order. */
final class MachineOutputs implements Serializable {

    private static final long serialVersionUID = 1L;
    private static final int COMMANDS_PER_SNAPSHOT = 100;

    /** The method that produced an output. */
    enum Source {
        APPLY("the result of the last one"),
        DIGEST("the digest after the last one"),
        QUERY("the answer of query to the last one"),
        SNAPSHOT("the snapshot after the last one");

        private final String description;

        Source(String description) {
            this.description = description;
        }
    }

    private record Returned(Source source, int commandNumber, String input, ByteSummary bytes)
            implements Serializable {}

    private final ArrayList<Returned> outputs = new ArrayList<>();

    /** Applies the valid commands, and calls no method other than {@code apply} and {@code digest}. */
    static MachineOutputs ofCommands(GuardedMachine machine, List<ScriptedCommand> commands) {
        MachineOutputs recorded = new MachineOutputs();
        commands.stream().filter(ScriptedCommand::isValid).forEach(command -> recorded.apply(machine, command));
        return recorded;
    }

    /** Applies the valid commands, and also records queries and snapshots. */
    static MachineOutputs ofAllMethods(GuardedMachine machine, List<ScriptedCommand> commands) {
        MachineOutputs recorded = new MachineOutputs();
        boolean takesSnapshots = machine.takesSnapshots();
        for (ScriptedCommand command : commands) {
            if (command.isValid()) {
                recorded.apply(machine, command);
            }
            if (command.isRead()) {
                recorded.add(Source.QUERY, command, ByteSummary.of(machine.queryOrPlaceholder(command)));
            }
            if (takesSnapshots && command.number() % COMMANDS_PER_SNAPSHOT == 0) {
                recorded.add(Source.SNAPSHOT, command, ByteSummary.of(machine.snapshotBytes()));
            }
        }
        return recorded;
    }

    /** Applies a command, records its result and the digest, and returns the result. */
    byte[] apply(GuardedMachine machine, ScriptedCommand command) {
        byte[] result = machine.apply(command);
        add(Source.APPLY, command, ByteSummary.of(result));
        add(Source.DIGEST, command, ByteSummary.of(machine.digest()));
        return result;
    }

    private void add(Source source, ScriptedCommand command, ByteSummary bytes) {
        outputs.add(new Returned(source, command.number(), command.input(), bytes));
    }

    /** Like {@link #difference}, for everything except snapshots. */
    @Nullable
    String differenceInBehavior(MachineOutputs other) {
        return difference(other, Source.APPLY, Source.DIGEST, Source.QUERY);
    }

    /**
     * Describes the first difference in the outputs of the given methods.
     *
     * @return the end of a sentence, which the caller appends to words such as "two instances"; null if the outputs are
     *     equal
     */
    @Nullable
    String difference(MachineOutputs other, Source... sources) {
        List<Returned> own = outputsFrom(List.of(sources));
        List<Returned> others = other.outputsFrom(List.of(sources));
        if (own.size() != others.size()) {
            return "produced " + own.size() + " and " + others.size() + " outputs for the same commands";
        }
        for (int i = 0; i < own.size(); i++) {
            Returned ownOutput = own.get(i);
            if (!ownOutput.bytes.equals(others.get(i).bytes)) {
                return "were given the same " + ownOutput.commandNumber + " commands, and "
                        + ownOutput.source.description + ", " + ownOutput.input + ", differs: " + ownOutput.bytes
                        + " and " + others.get(i).bytes;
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
