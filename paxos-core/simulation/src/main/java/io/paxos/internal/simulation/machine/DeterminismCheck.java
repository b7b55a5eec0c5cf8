// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.simulation.machine.MachineOutputs.Source;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks that instances of a state machine in this JVM return the same outputs for the same commands. */
public final class DeterminismCheck {

    /**
     * The pause between the runs of two instances. It exceeds one tick of a coarse system clock, so an {@code apply}
     * that reads the clock sees different times.
     */
    private static final long DELAY_MILLIS = 20;

    private static final String CAUSES = "look for clocks, randomness, hash order and static state in ";

    private final CheckSubject<?> subject;
    private final CommandScript<?> script;
    private @Nullable MachineOutputs firstOutputs;
    private long firstEndMillis;

    public DeterminismCheck(CheckSubject<?> subject, CommandScript<?> script) {
        this.subject = subject;
        this.script = script;
    }

    public void run() {
        compareResults();
        checkResultsStayUnchanged();
        if (subject.stores().hasSeenTransactionalMachine()) {
            new VerdictCheck(subject, script).requireNoEffect();
        }
        compareQueriesAndSnapshots();
    }

    public void compareResults() {
        // Create both instances before either runs. Otherwise a constructor that resets a static field would hide that
        // the instances share the field.
        List<GuardedMachine> machines = List.of(subject.newMachine(), subject.newMachine());
        delay();
        for (GuardedMachine machine : machines) {
            MachineOutputs later = MachineOutputs.ofCommands(machine, script.commands());
            requireNone(script.outputs().differenceInBehavior(later), CAUSES + "apply");
        }
    }

    /** A node keeps each result to answer retries, so the machine must not reuse the array. */
    private void checkResultsStayUnchanged() {
        GuardedMachine machine = subject.newMachine();
        byte[] previous = new byte[0];
        for (ScriptedCommand command : script.validCommands()) {
            byte[] copy = previous.clone();
            byte[] result = machine.apply(command);
            if (!Arrays.equals(previous, copy)) {
                throw subject.failure(
                        "apply overwrote its previous result during " + command,
                        "return a new array, because the library keeps results");
            }
            previous = result;
        }
    }

    private void compareQueriesAndSnapshots() {
        MachineOutputs first = MachineOutputs.ofAllMethods(subject.newMachine(), script.commands());
        firstOutputs = first;
        firstEndMillis = subject.progress().elapsedMillis();
        delay();
        MachineOutputs second = MachineOutputs.ofAllMethods(subject.newMachine(), script.commands());
        String sideEffect = script.outputs().difference(first, Source.APPLY, Source.EVENTS, Source.DIGEST);
        if (sideEffect != null || first.differenceInBehavior(second) != null) {
            compareResults(); // rules out a clock in apply before query or snapshot is blamed
        }
        requireNone(sideEffect, "only the second instance ran query and snapshot: neither may change the state");
        requireEqual(first, second);
    }

    /** Runs another instance at least a second after {@link #run}, which finds a clock with whole seconds. */
    public void compareInAnotherSecond() {
        subject.progress().sleepUntil(firstEndMillis + 1_000 + DELAY_MILLIS);
        compareResults();
        requireEqual(
                Objects.requireNonNull(firstOutputs),
                MachineOutputs.ofAllMethods(subject.newMachine(), script.commands()));
    }

    private void requireEqual(MachineOutputs first, MachineOutputs second) {
        requireNone(
                first.differenceInBehavior(second),
                CAUSES
                        + (subject.stores().hasSeenTransactionalMachine()
                                ? "apply, check and query"
                                : "apply and query"));
        if (subject.equalSnapshots()) {
            requireNone(
                    first.difference(second, Source.SNAPSHOT),
                    CAUSES + "apply and writeTo; if only the encoding differs, call withSnapshotBytesUnequal()");
        }
    }

    private void requireNone(@Nullable String difference, String advice) {
        if (difference != null) {
            throw subject.failure("not deterministic: two fresh instances " + difference, advice);
        }
    }

    private void delay() {
        subject.progress().sleepUntil(subject.progress().elapsedMillis() + DELAY_MILLIS);
    }
}
