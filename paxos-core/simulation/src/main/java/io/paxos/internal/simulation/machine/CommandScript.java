// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.simulation.Workload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A fixed sequence of commands that several instances of a state machine receive. A workload can use earlier answers,
 * so one instance applies each command before the next one is generated.
 *
 * @param inputs the workload's inputs
 * @param commands their encodings, in the same order
 * @param outputs the outputs of the instance that applied the commands as they were generated
 */
public record CommandScript<I>(List<I> inputs, List<ScriptedCommand> commands, MachineOutputs outputs) {

    static final int COMMANDS = 500;

    private static final int CLIENTS = 3;

    public static <I> CommandScript<I> draw(CheckSubject<?> subject, Workload<?, I, ?> workload) {
        return draw(subject, workload, subject.seed(), 1, COMMANDS);
    }

    static <I, O> CommandScript<I> draw(
            CheckSubject<?> subject, Workload<?, I, O> workload, long seed, long firstOperation, int count) {
        GuardedMachine validator = subject.newMachine();
        GuardedMachine machine = subject.newMachine();
        machine.checkSteps();
        SplittableRandom random = new SplittableRandom(seed);
        Map<Integer, @Nullable O> lastAnswers = new HashMap<>();
        CommandScript<I> script = new CommandScript<>(new ArrayList<>(), new ArrayList<>(), new MachineOutputs());
        for (int i = 0; i < count; i++) {
            I input = workload.nextInput(random, firstOperation + i, lastAnswers.get(i % CLIENTS));
            byte[] bytes = workload.encode(input).clone();
            ScriptedCommand command = new ScriptedCommand(
                    i + 1, String.valueOf(input), bytes, validator.refusalOf(bytes) == null, workload.isRead(input));
            script.inputs.add(input);
            script.commands.add(command);
            if (command.isValid()) {
                lastAnswers.put(i % CLIENTS, decodeOrNull(workload, input, script.outputs.apply(machine, command)));
            }
        }
        if (script.validCommands().isEmpty()) {
            ScriptedCommand first = script.commands.get(0);
            Throwable refusal = validator.refusalOf(first.bytes());
            throw subject.failure(
                    "validate refuses every command of the workload: it threw " + refusal + " for " + first,
                    "validate must accept well-formed commands, whatever the state is",
                    refusal);
        }
        return script;
    }

    /** Returns null for an answer that the workload cannot decode. {@code ClusterCheck} reports such answers. */
    static <I, O> @Nullable O decodeOrNull(Workload<?, I, O> workload, I input, byte[] result) {
        try {
            return workload.decode(input, result.clone());
        } catch (RuntimeException undecodable) {
            return null;
        }
    }

    List<ScriptedCommand> validCommands() {
        return commands.stream().filter(ScriptedCommand::isValid).toList();
    }

    List<ScriptedCommand> firstReads(int countMax) {
        return commands.stream().filter(ScriptedCommand::isRead).limit(countMax).toList();
    }
}
