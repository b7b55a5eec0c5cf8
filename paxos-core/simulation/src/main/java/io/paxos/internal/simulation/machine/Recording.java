// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.simulation.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The behavior of one release of a state machine, which a later release must repeat. {@link RecordingFile} stores it.
 *
 * @param isLenient whether {@code validate} accepts a JSON command with an unknown property of 0. Null would prove
 *     too little, because {@code Codec.json} accepts no other default value
 */
public record Recording(int release, boolean isOnDisk, boolean isLenient, List<RecordedStep> steps) {

    private static final int EVEN_STEPS = 250;
    private static final int VARIANTS_MAX = 100;

    /** Records the workload's commands, and then variants that clients could also have sent. */
    public static Recording of(CheckSubject<?> subject, Workload<?, ?, ?> workload) {
        List<ScriptedCommand> commands = CommandScript.draw(subject, workload).commands();
        GuardedMachine validator = subject.newMachine();
        Stream<ScriptedCommand> variants = CommandVariants.withZeroAndMinusOne(commands)
                .filter(variant -> validator.accepts(variant.bytes()))
                .filter(variant ->
                        Arrays.equals(variant.bytes(), GeneratedWorkload.reencode(workload, variant.bytes())))
                .limit(VARIANTS_MAX);
        try {
            return of(subject, Stream.concat(commands.stream(), variants).toList());
        } catch (MachineCallException ofVariant) { // ValidationCheck reports that. No usable log has such a command.
            return of(subject, commands);
        }
    }

    /** Records these commands. Later ones are ever further apart, up to a week, so that deadlines pass. */
    static Recording of(CheckSubject<?> subject, List<ScriptedCommand> commands) {
        GuardedMachine machine = subject.newMachine();
        List<RecordedStep> steps = new ArrayList<>();
        int slot = 0;
        for (int i = 1; i <= commands.size(); i++) {
            slot += 1 << (Math.max(0, i - EVEN_STEPS) / 18);
            steps.add(RecordedStep.run(
                    machine, commands.get(i - 1).at(slot), i == 5 || i == 100 || i == commands.size()));
        }
        boolean isLenient = commands.stream()
                .map(command -> JsonText.of(command.bytes()))
                .filter(text -> text.contains("{\"") && machine.hasValidation())
                .limit(1)
                .map(text -> JsonText.bytesOf(text.replaceFirst("\\{", "{\"unknownProperty\":0,")))
                .anyMatch(machine::accepts);
        return new Recording(machine.release(), subject.isOnDisk(), isLenient, steps);
    }

    /** Returns the commands that have entered the log. */
    List<ScriptedCommand> commands() {
        return steps.stream()
                .map(RecordedStep::command)
                .filter(ScriptedCommand::isValid)
                .toList();
    }
}
