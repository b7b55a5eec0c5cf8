// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.simulation.machine.CommandVariants.Substitution;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Checks that {@code validate} is independent of the state, and refuses every command that breaks {@code apply}. */
public final class ValidationCheck {

    private static final int SAMPLES_MAX = 50;
    private static final int OFFSETS_MAX = 32;
    /** Maximum number of runs of the script that leave one kind of value in the state. */
    private static final int ROUNDS_MAX = 6;

    private static final int VARIANT_ONE_IN = 4;

    private final CheckSubject<?> subject;
    private final CommandScript<?> script;
    private final SplittableRandom random;
    /** The kinds of values for which the check has warned of a failing snapshot. */
    private final Set<String> failedSnapshots = new HashSet<>();

    private GuardedMachine machine;
    private int lastCommandNumber;
    /** False if the workload's own queries can throw, or the check has warned of one. */
    private boolean watchesQueries;

    public ValidationCheck(CheckSubject<?> subject, CommandScript<?> script) {
        this.subject = subject;
        this.script = script;
        this.random = new SplittableRandom(subject.seed());
        this.machine = subject.newMachine();
        this.lastCommandNumber = script.commands().size();
    }

    /**
     * Runs the check. A state machine without {@code validate} can be correct if only trusted code submits commands.
     *
     * @param requiresValidate matters only if a malformed command breaks a state machine without {@code validate}: true
     *     fails the check, and false reports a warning
     */
    public void run(boolean requiresValidate) {
        applyScript();
        warnOfRefusedCommands();
        List<ScriptedCommand> samples =
                script.validCommands().stream().limit(SAMPLES_MAX).toList();
        try {
            // Shortened commands go first: unlike random bytes, they cannot contain a huge length or count.
            send("an empty command", new byte[0]);
            samples.forEach(this::sendShortened);
            samples.forEach(this::sendAltered);
            sendExtremeValues();
            leaveExtremeValues();
        } catch (MachineCallException failure) {
            String finding = "a malformed command can stop nodes: " + failure.getMessage();
            String advice = "refuse it in StateMachine.validate (check, if typed), or return an error from apply."
                    + " For a ValueMachine, use withValidation; its exception would only pause the nodes";
            if (requiresValidate || machine.hasValidation()) {
                throw subject.failure(finding, advice, failure.getCause());
            }
            subject.warn(finding, advice);
        }
    }

    private void applyScript() {
        MachineOutputs outputs = new MachineOutputs();
        for (ScriptedCommand command : script.commands()) {
            Throwable refusal = machine.refusalOf(command.bytes());
            if ((refusal == null) != command.isValid()) {
                throw subject.failure(
                        "validate depends on the state: only one of two instances accepts " + command,
                        "validate may read only the command; check the state in apply",
                        refusal);
            }
            if (command.isValid()) {
                outputs.apply(machine, command);
            }
        }
        String difference = script.outputs().differenceInBehavior(outputs);
        if (difference != null) {
            throw subject.failure(
                    "validate changes the state: two instances " + difference,
                    "only the node that receives a command calls validate");
        }
    }

    private void warnOfRefusedCommands() {
        List<ScriptedCommand> refused = script.commands().stream()
                .filter(command -> !command.isValid() && !command.isRead())
                .toList();
        if (!refused.isEmpty()) {
            ScriptedCommand first = refused.get(0);
            subject.warn(
                    "validate refuses " + refused.size() + " of the workload's "
                            + script.commands().size() + " commands: it threw " + machine.refusalOf(first.bytes())
                            + " for " + first,
                    "the check never applies refused commands");
        }
    }

    private void sendShortened(ScriptedCommand sample) {
        for (int length : offsetsIn(sample.bytes())) {
            send("the first " + length + " bytes of " + sample.input(), Arrays.copyOf(sample.bytes(), length));
        }
    }

    private void sendAltered(ScriptedCommand sample) {
        byte[] original = sample.bytes();
        send(sample.input() + " with an extra byte", Arrays.copyOf(original, original.length + 1));
        for (int offset : offsetsIn(original)) {
            byte[] altered = original.clone();
            altered[offset] ^= (byte) random.nextInt(1, 256);
            send(sample.input() + " with byte " + offset + " changed", altered);
        }
        for (int length : new int[] {original.length, random.nextInt(1, 2 * OFFSETS_MAX)}) {
            byte[] noise = new byte[length];
            random.nextBytes(noise);
            send("random bytes", noise);
        }
    }

    /**
     * Runs the script once per kind of value, with variants among its commands. A variant thus meets the state for
     * which its original was generated.
     */
    private void sendExtremeValues() {
        List<ScriptedCommand> commands = script.validCommands();
        List<ScriptedCommand> samples = CommandVariants.samplesOf(commands);
        for (Substitution substitution : CommandVariants.extremeValues()) {
            machine = subject.newMachine();
            lastCommandNumber = 0;
            boolean hasVariants = false;
            for (ScriptedCommand command : commands) {
                if (samples.contains(command)) {
                    hasVariants |= sendVariants(substitution.variantsOf(command));
                }
                send(command.input() + (hasVariants ? " after commands with " + substitution : ""), command.bytes());
            }
            warnOfFailingSnapshot(substitution);
        }
    }

    /**
     * Lets later commands, queries and a snapshot meet the state that a variant has left. Here a variant follows its
     * original, and is the only one, because the original or another variant would overwrite its value.
     */
    private void leaveExtremeValues() {
        watchesQueries = answersAllQueries();
        List<ScriptedCommand> samples = CommandVariants.samplesOf(script.validCommands());
        for (Substitution substitution : CommandVariants.extremeValues()) {
            int places = samples.stream()
                    .mapToInt(sample -> substitution.variantsOf(sample).size())
                    .max()
                    .orElse(0);
            for (int round = 0; round < Math.min(places, ROUNDS_MAX); round++) {
                leaveValues(substitution, samples, round);
            }
        }
    }

    private void leaveValues(Substitution substitution, List<ScriptedCommand> samples, int round) {
        machine = subject.newMachine();
        lastCommandNumber = 0;
        for (ScriptedCommand command : script.commands()) {
            send(command.input() + " after commands with " + substitution, command.bytes());
            if (command.isRead()) {
                warnOfFailingQuery(command, substitution);
            } else if (samples.contains(command) || random.nextInt(VARIANT_ONE_IN) == 0) {
                sendOneVariant(command, substitution, round);
            }
        }
        // The script's last commands may have overwritten every extreme value.
        samples.forEach(sample -> sendOneVariant(sample, substitution, round));
        script.firstReads(SAMPLES_MAX).forEach(read -> warnOfFailingQuery(read, substitution));
        warnOfFailingSnapshot(substitution);
    }

    /** Each round changes another place of the command. */
    private void sendOneVariant(ScriptedCommand command, Substitution substitution, int round) {
        List<ScriptedCommand> variants = substitution.variantsOf(command);
        if (!variants.isEmpty()) {
            ScriptedCommand variant = variants.get((command.number() + round) % variants.size());
            send(variant.input(), variant.bytes());
        }
    }

    private boolean answersAllQueries() {
        if (script.firstReads(1).isEmpty()) {
            return false;
        }
        machine = subject.newMachine();
        lastCommandNumber = 0;
        for (ScriptedCommand command : script.commands()) {
            send(command.input(), command.bytes());
            if (command.isRead() && machine.answerTo(command).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private void warnOfFailingQuery(ScriptedCommand read, Substitution substitution) {
        try {
            if (watchesQueries) {
                var _ = machine.query(read);
            }
        } catch (MachineCallException failure) {
            watchesQueries = false;
            subject.warn(
                    "queries fail after commands with " + substitution + ": " + failure.getMessage(),
                    "refuse such commands in validate, or let the query handle their values");
        }
    }

    private void warnOfFailingSnapshot(Substitution substitution) {
        try {
            if (!failedSnapshots.contains(substitution.description()) && machine.takesSnapshots()) {
                subject.newMachine().restore(machine.snapshotBytes(), "for its own snapshot");
            }
        } catch (MachineCallException failure) {
            failedSnapshots.add(substitution.description());
            subject.warn(
                    "snapshots fail after commands with " + substitution + ": " + failure.getMessage(),
                    "refuse such commands in validate, or let the snapshot hold their values");
        }
    }

    /** Returns whether there were any. */
    private boolean sendVariants(List<ScriptedCommand> variants) {
        // Only the first variant may succeed, for example in opening an account. So each place must come first at
        // times.
        List<ScriptedCommand> rotated = new ArrayList<>(variants);
        Collections.rotate(rotated, random.nextInt());
        for (ScriptedCommand variant : rotated) {
            send(variant.input(), variant.bytes());
            send(variant.input() + ", repeated", variant.bytes()); // a sum overflows at the second maximum
        }
        return !variants.isEmpty();
    }

    /** Returns every offset of a short command. For a long one, it returns the first offsets and random others. */
    private int[] offsetsIn(byte[] command) {
        int[] offsets = new int[Math.min(command.length, OFFSETS_MAX)];
        Arrays.setAll(
                offsets,
                i -> command.length <= OFFSETS_MAX || i < OFFSETS_MAX / 2 ? i : random.nextInt(command.length));
        return offsets;
    }

    private void send(String description, byte[] command) {
        if (machine.refusalOf(command) == null) {
            try {
                machine.apply(new ScriptedCommand(++lastCommandNumber, description, command, true, false));
            } catch (MachineCallException failure) {
                if (!machine.hasUndoneForItsText(failure)) {
                    throw failure;
                }
            }
        }
    }
}
