// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A command with all outputs that replicas or their clients can compare. Only a few steps have a snapshot. */
record RecordedStep(ScriptedCommand command, Map<Output, byte[]> outputs) {

    /** The order is part of the format of a {@link RecordingFile}. */
    enum Output {
        RESULT("the result of"),
        EVENTS("the list of events and messages of"),
        VERDICT("the verdict of check on"),
        KEYS("the list of keys of"),
        ANSWER("the answer of query to"),
        DIGEST("the digest after"),
        SNAPSHOT("the snapshot after"),
        STATE("the function of withDigest after");

        private final String description;

        Output(String description) {
            this.description = description;
        }
    }

    /** @param saves whether the outputs include a snapshot, or the files of a store */
    static RecordedStep run(GuardedMachine machine, ScriptedCommand command, boolean saves) {
        Map<Output, byte[]> outputs = new EnumMap<>(Output.class);
        if (command.isValid()) {
            if (machine.isTransactional()) {
                outputs.put(Output.VERDICT, machine.check(List.of(command)).getBytes(StandardCharsets.UTF_8));
            }
            outputs.put(Output.RESULT, machine.apply(command).clone());
            outputs.put(Output.EVENTS, machine.lastEvents());
            machine.keysOf(command).ifPresent(keys -> outputs.put(Output.KEYS, keys));
        }
        if (command.isRead()) {
            machine.answerTo(command).ifPresent(answer -> outputs.put(Output.ANSWER, answer));
        }
        machine.ownDigest().ifPresent(digest -> outputs.put(Output.DIGEST, digest));
        if (saves && machine.canSave()) {
            outputs.put(Output.STATE, machine.digest());
            outputs.put(Output.SNAPSHOT, machine.save());
        }
        return new RecordedStep(command, outputs);
    }

    /** Returns only the outputs that show the present state, as those after this step's command. */
    RecordedStep stateOf(GuardedMachine machine) {
        return run(machine, new ScriptedCommand(command.number(), "", new byte[0], false, false), true);
    }

    boolean hasSnapshot() {
        return outputs.containsKey(Output.SNAPSHOT);
    }

    /** Returns no bytes if the step lacks the output. */
    byte[] get(Output output) {
        return outputs.getOrDefault(output, new byte[0]);
    }

    /** Returns empty if the outputs are equal, or if this step lacks the output. */
    Optional<String> difference(Output output, RecordedStep other) {
        return Optional.ofNullable(outputs.get(output))
                .filter(own -> !Arrays.equals(own, other.get(output)))
                .map(own -> output.description + " " + command + " differs: "
                        + RecordedBytes.difference(own, other.get(output)));
    }
}
