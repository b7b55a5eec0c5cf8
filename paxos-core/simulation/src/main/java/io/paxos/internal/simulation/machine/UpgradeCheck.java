// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static io.paxos.internal.simulation.machine.UpgradeMistake.EARLY_FORMAT;
import static io.paxos.internal.simulation.machine.UpgradeMistake.FAILS_AFTER_RISE;
import static io.paxos.internal.simulation.machine.UpgradeMistake.LOST_STATE;
import static io.paxos.internal.simulation.machine.UpgradeMistake.NEW_EFFECT;
import static io.paxos.internal.simulation.machine.UpgradeMistake.STALE_STATE;
import static io.paxos.internal.simulation.machine.UpgradeMistake.UNDECLARED_COMMAND;
import static io.paxos.internal.simulation.machine.UpgradeMistake.UNREADABLE_COMMAND;
import static io.paxos.internal.simulation.machine.UpgradeMistake.UNREADABLE_STATE;
import static io.paxos.internal.simulation.machine.UpgradeMistake.WRONG_NUMBER;

import io.paxos.internal.simulation.machine.RecordedStep.Output;
import io.paxos.simulation.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Plays every history that a replica can have in a rolling upgrade, and requires the same outputs from all. Crashes,
 * transfers and rollbacks only decide which code applies a command, and which code reads a snapshot.
 *
 * <pre>
 *                the agreed release is the old one          │ it has risen
 *   old          old code ────── snapshot ──────────────────┤
 *   replayed     new code ────── snapshot ──────────────────┼── new and old commands ──
 *   upgraded                     the old's, in new code ────┼──────────────────────────
 *   rolled back                  the replayed's, in old code┤
 *   restarted                               the replayed's, in new code ───────────────
 * </pre>
 *
 * <p>The first pass has only old commands. The second adds the commands of the new code that an old node would get. A
 * file cannot run old code, so it has neither that pass nor a rollback. The new code must then write the recorded
 * snapshots, and {@link UnrecordedCommands} judges its commands.
 */
public final class UpgradeCheck {

    private final CheckSubject<?> subject;
    private final CommandScript<?> script;
    private final @Nullable CheckSubject<?> previous;
    private final GuardedMachine validator;
    private final List<RecordedStep> replayed = new ArrayList<>();
    private Recording old;
    private boolean isSecondPass;
    private boolean hasWarned;

    /**
     * @param script the commands of the new code
     * @param previous the old code, or null if there is only its recording
     */
    public UpgradeCheck(
            CheckSubject<?> subject, CommandScript<?> script, Recording old, @Nullable CheckSubject<?> previous) {
        this.subject = subject;
        this.script = script;
        this.old = old;
        this.previous = previous;
        this.validator = subject.newMachine();
    }

    /** Runs the check, with the workload that has generated the script. */
    public void run(Workload<?, ?, ?> workload) {
        if (validator.release() < old.release()) {
            throw failure(WRONG_NUMBER, "release " + validator.release() + " follows release " + old.release());
        }
        requireAtMost(validator.release(), script.commands(), "no node accepts ");
        requireAtMost(old.release(), old.commands(), "during the upgrade, new nodes refuse the old ");
        play();
        List<ScriptedCommand> early = script.validCommands().stream()
                .filter(command -> validator.requiredRelease(command) <= old.release())
                .map(command -> new ScriptedCommand(command.number(), command.input(), command.bytes(), true, false))
                .toList();
        CheckSubject<?> oldCode = previous;
        if (oldCode == null) {
            new UnrecordedCommands(subject, workload, old, validator).check(early);
        } else {
            isSecondPass = true;
            old = guard(UNDECLARED_COMMAND, "the old code", () -> Recording.of(oldCode, withOldCommands(early)));
            play();
        }
    }

    private void requireAtMost(int release, List<ScriptedCommand> commands, String consequence) {
        for (ScriptedCommand command : commands) {
            int required = validator.accepts(command.bytes()) ? validator.requiredRelease(command) : 0;
            if (required > Math.max(1, release)) {
                throw failure(WRONG_NUMBER, consequence + command + ", because it needs release " + required);
            }
        }
    }

    /** Lets old clients send every second command. */
    private List<ScriptedCommand> withOldCommands(List<ScriptedCommand> commands) {
        List<ScriptedCommand> others = old.commands();
        return IntStream.range(0, CommandScript.COMMANDS)
                .boxed()
                .flatMap(i ->
                        (i % 2 == 0 ? commands : others).stream().skip(i / 2).limit(1))
                .filter(command -> !command.isValid() || validator.accepts(command.bytes()))
                .toList();
    }

    private void play() {
        replayed.clear();
        GuardedMachine machine = subject.newMachine();
        machine.agreeOn(old.release());
        boolean ignoresSqlErrors = validator.release() == old.release();
        for (RecordedStep recorded : old.steps()) {
            RecordedStep step = replay(machine, recorded.command(), recorded.hasSnapshot(), UNREADABLE_COMMAND);
            EnumSet.range(Output.RESULT, Output.ANSWER).forEach(output -> compare(output, recorded, step, NEW_EFFECT));
            if (validator.release() == old.release()) { // Members compare their digests only then.
                compare(Output.DIGEST, recorded, step, WRONG_NUMBER);
            }
            ignoresSqlErrors |= machine.hasSqlError();
        }
        machine.agreeOn(validator.release());
        List<ScriptedCommand> later = withOldCommands(script.commands());
        for (int i = 1; i <= later.size(); i++) {
            ScriptedCommand command = later.get(i - 1)
                    .at(replayed.get(replayed.size() - 1).command().number() + 1);
            replay(machine, command, i == later.size() / 2 || i == later.size(), FAILS_AFTER_RISE);
            if (machine.hasSqlError() && !ignoresSqlErrors) {
                throw failure(
                        FAILS_AFTER_RISE, "onDataError got an error of a migration or a statement for " + command);
            }
        }
        for (int i = 0; i < replayed.size(); i++) {
            if (i < old.steps().size() && old.steps().get(i).hasSnapshot()) {
                exchangeSnapshots(i);
            }
            if (i >= old.steps().size() - 1 && replayed.get(i).hasSnapshot()) {
                resume(subject, replayed.get(i), i, LOST_STATE, "a restarted node");
            }
        }
        if (!subject.isOnDisk()) {
            rewind(machine);
        }
    }

    /** After a skip, a machine that has passed the rise can restore a snapshot from before it. */
    private void rewind(GuardedMachine used) {
        int index = old.steps().size() - 1;
        if (index >= 0 && replayed.get(index).hasSnapshot()) {
            resume(
                    subject,
                    () -> load(used, replayed.get(index)),
                    index,
                    STALE_STATE,
                    "a node that has rebuilt its state");
        }
    }

    private RecordedStep replay(
            GuardedMachine machine, ScriptedCommand command, boolean saves, UpgradeMistake mistake) {
        RecordedStep step = guard(mistake, "the new code", () -> RecordedStep.run(machine, command, saves));
        replayed.add(step);
        return step;
    }

    /** Tolerates new default values for a lenient codec, unless members compare the bytes or store them as they are. */
    private void compare(Output output, RecordedStep recorded, RecordedStep step, UpgradeMistake mistake) {
        recorded.difference(output, step).ifPresent(difference -> {
            String evidence = "between the old and the new code, " + difference;
            byte[] expected = JsonText.withoutDefaults(recorded.get(output), true);
            if (!Arrays.equals(expected, JsonText.withoutDefaults(step.get(output), true))) {
                throw failure(mistake, evidence);
            } else if (!old.isLenient() || output == Output.EVENTS || validator.release() == old.release()) {
                throw failure(EARLY_FORMAT, evidence);
            } else if (!hasWarned) {
                hasWarned = true;
                EARLY_FORMAT.warn(subject, "only a lenient codec reads the default values: " + evidence);
            }
        });
    }

    private void exchangeSnapshots(int index) {
        if (old.isOnDisk() != subject.isOnDisk()) {
            subject.warn("only one of both releases has a store", "the check passes no state between them");
            return;
        }
        RecordedStep recorded = old.steps().get(index);
        RecordedStep step = replayed.get(index);
        RecordedStep restored =
                guard(UNREADABLE_STATE, "an upgraded node", () -> step.stateOf(load(subject.newMachine(), recorded)));
        // If the restore has lost nothing, a difference from the replayed state stems from the commands.
        boolean isWhole = subject.isOnDisk() || haveSameSnapshot(recorded, restored, true);
        requireSame(subject, step, restored, isWhole ? NEW_EFFECT : UNREADABLE_STATE, "an upgraded node");
        resume(subject, recorded, index, UNREADABLE_STATE, "an upgraded node");
        if (previous != null && step.hasSnapshot()) {
            resume(previous, step, index, EARLY_FORMAT, "a node that was rolled back");
        } else if (subject.equalSnapshots() && !haveSameSnapshot(recorded, step, false)) {
            compare(Output.SNAPSHOT, recorded, step, EARLY_FORMAT);
        }
    }

    /** Gives a snapshot to a new instance. It must continue like the instance of its code that has never restarted. */
    private void resume(CheckSubject<?> code, RecordedStep saved, int index, UpgradeMistake mistake, String node) {
        resume(code, () -> load(code.newMachine(), saved), index, mistake, node);
    }

    @SuppressWarnings("ReferenceEquality") // The argument is one of two fields.
    private void resume(
            CheckSubject<?> code, Supplier<GuardedMachine> loaded, int index, UpgradeMistake mistake, String node) {
        List<RecordedStep> steps = code == subject ? replayed : old.steps();
        GuardedMachine machine = guard(mistake, node, loaded);
        for (int i = index; i < steps.size() && i <= index + CommandScript.COMMANDS / 2; i++) {
            RecordedStep step = steps.get(i);
            machine.agreeOn(i < old.steps().size() ? old.release() : validator.release());
            Supplier<RecordedStep> next = i == index
                    ? () -> step.stateOf(machine)
                    : () -> RecordedStep.run(machine, step.command(), step.hasSnapshot());
            requireSame(code, step, guard(mistake, node, next), mistake, node);
        }
    }

    private GuardedMachine load(GuardedMachine machine, RecordedStep saved) {
        machine.agreeOn(old.release());
        machine.load(saved.get(Output.SNAPSHOT), "for the snapshot after " + saved.command());
        return machine;
    }

    private void requireSame(
            CheckSubject<?> code, RecordedStep expected, RecordedStep actual, UpgradeMistake mistake, String node) {
        for (Output output : actual.outputs().keySet()) {
            if (output != Output.SNAPSHOT || (code.equalSnapshots() && !haveSameSnapshot(expected, actual, true))) {
                expected.difference(output, actual).ifPresent(difference -> {
                    throw failure(mistake, "between a node with the whole log and " + node + ", " + difference);
                });
            }
        }
    }

    private static boolean haveSameSnapshot(RecordedStep first, RecordedStep second, boolean ignoresDefaults) {
        return JsonText.areEqualInAnyOrder(first.get(Output.SNAPSHOT), second.get(Output.SNAPSHOT), ignoresDefaults);
    }

    private <T> T guard(UpgradeMistake mistake, String actor, Supplier<T> call) {
        try {
            return call.get();
        } catch (MachineCallException thrown) {
            throw blame(mistake).failure(subject, "in " + actor + ", " + thrown.getMessage(), thrown.getCause());
        }
    }

    private AssertionError failure(UpgradeMistake mistake, String evidence) {
        return blame(mistake).failure(subject, evidence, null);
    }

    /** The first pass has succeeded before the second, so only the added commands can be at fault there. */
    private UpgradeMistake blame(UpgradeMistake mistake) {
        return isSecondPass ? UNDECLARED_COMMAND : mistake;
    }
}
