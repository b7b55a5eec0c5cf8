// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.Snapshot;
import io.paxos.simulation.Workload;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Checks that a state machine's {@code restore} reproduces the captured state, whatever the instance held before. Each
 * row below is one instance. The last four restore the snapshot that the original captured after command k.
 *
 * <pre>
 *   original   commands 1..k ── capture ── k+1..n ── write the capture, and a snapshot of the end
 *   fresh                       restore ── k+1..n: the same results, digests and final snapshot
 *   older      1..k/2           restore ── k+1..n: the same
 *   newer      1..n             restore ── k+1..n: the same
 *   other      other commands   restore ── k+1..n: the same
 * </pre>
 *
 * <p>If the machine supports {@code prepareRestore}, the check repeats all rows with that method. The instance must
 * then keep its prior state until the returned action runs.
 */
public final class RestoreCheck {

    private static final int COMMANDS = 200;
    private static final int READS_MAX = 20;

    /** The numbers of commands after which a snapshot is captured. */
    private static final int[] SNAPSHOT_POINTS = {0, 1, 7, 100};

    /** The state of an instance before it restores the snapshot. */
    private enum PriorState {
        FRESH("a fresh instance"),
        OLDER("an instance with an older state"),
        NEWER("an instance with a newer state"),
        OTHER("an instance with another state");

        private final String description;

        PriorState(String description) {
            this.description = description;
        }
    }

    private record Scenario(int snapshotPoint, PriorState prior) {}

    private final CheckSubject<?> subject;
    private final List<ScriptedCommand> commands;
    private final List<ScriptedCommand> reads;
    private final List<ScriptedCommand> otherCommands;

    /** Whether the instances use {@code prepareRestore} instead of {@code restore}. */
    private final boolean prepares;

    private RestoreCheck(CheckSubject<?> subject, Workload<?, ?, ?> workload, boolean prepares) {
        this.prepares = prepares;
        this.subject = subject;
        CommandScript<?> script = CommandScript.draw(subject, workload, subject.seed(), 1, COMMANDS);
        this.commands = script.validCommands();
        this.reads = script.firstReads(READS_MAX);
        this.otherCommands = CommandScript.draw(subject, workload, subject.seed() + 1, COMMANDS + 1, COMMANDS)
                .validCommands();
    }

    public static void run(CheckSubject<?> subject, Workload<?, ?, ?> workload) {
        if (!subject.newMachine().takesSnapshots()) {
            return;
        }
        new RestoreCheck(subject, workload, false).restoreAll();
        GuardedMachine fresh = subject.newMachine();
        if (fresh.prepareRestore(new ByteArrayInputStream(fresh.snapshotBytes()), "for the initial state") != null) {
            new RestoreCheck(subject, workload, true).restoreAll();
        }
    }

    private void restoreAll() {
        // Fresh instances go first, because a failure there has the fewest possible causes.
        for (PriorState prior : PriorState.values()) {
            for (int snapshotPoint : SNAPSHOT_POINTS) {
                restoreAt(Math.min(snapshotPoint, commands.size()), prior);
            }
        }
    }

    private void restoreAt(int snapshotPoint, PriorState prior) {
        List<ScriptedCommand> remaining = commands.subList(snapshotPoint, commands.size());
        GuardedMachine original = subject.machineAfter(commands.subList(0, snapshotPoint));
        Snapshot captured = original.capture();
        byte[] writtenAtOnce = original.snapshotBytes();
        byte[] digestAtSnapshot = original.digest();
        List<byte[]> answersAtSnapshot =
                reads.stream().map(original::queryOrPlaceholder).toList();
        List<byte[]> results = remaining.stream().map(original::apply).toList();
        byte[] snapshot = original.write(captured);
        if (subject.equalSnapshots() && !Arrays.equals(writtenAtOnce, snapshot)) {
            throw failure(
                    snapshotPoint,
                    "a snapshot that is written after further commands differs from one that is written at once",
                    writtenAtOnce,
                    snapshot,
                    "look for state that the capture shares with apply, and for hash order in writeTo");
        }

        GuardedMachine restored = restore(snapshot, snapshotPoint, prior);
        var scenario = new Scenario(snapshotPoint, prior);
        requireEqual(scenario, "digest right after the restore", digestAtSnapshot, restored.digest());
        if (subject.equalSnapshots()) {
            requireEqual(scenario, "snapshot taken right after the restore", snapshot, restored.snapshotBytes());
        }
        for (int i = 0; i < reads.size(); i++) {
            String output = "answer of query to " + reads.get(i).input();
            requireEqual(scenario, output, answersAtSnapshot.get(i), restored.queryOrPlaceholder(reads.get(i)));
        }
        for (int i = 0; i < remaining.size(); i++) {
            ScriptedCommand command = remaining.get(i);
            String output = "result of command " + command.number() + ", " + command.input() + ",";
            requireEqual(scenario, output, results.get(i), restored.apply(command));
        }
        requireEqual(scenario, "digest at the end", original.digest(), restored.digest());
        if (subject.equalSnapshots()) {
            requireEqual(scenario, "snapshot at the end", original.snapshotBytes(), restored.snapshotBytes());
        }
    }

    private GuardedMachine restore(byte[] snapshot, int snapshotPoint, PriorState prior) {
        GuardedMachine machine = subject.machineAfter(
                switch (prior) {
                    case FRESH -> List.of();
                    case OLDER -> commands.subList(0, snapshotPoint / 2);
                    case NEWER -> commands;
                    case OTHER -> otherCommands;
                });
        String circumstances = "when " + prior.description + " restored a snapshot of " + snapshotPoint + " commands";
        int unreadBytes = prepares
                ? restoreInTwoSteps(machine, snapshot, circumstances)
                : machine.restore(snapshot, circumstances);
        if (unreadBytes > 0) {
            throw subject.failure(
                    method() + " left " + unreadBytes + " of " + snapshot.length + " bytes unread " + circumstances,
                    method() + " must read everything that writeTo wrote");
        }
        return machine;
    }

    /** Returns the number of bytes that the machine left unread. */
    private int restoreInTwoSteps(GuardedMachine machine, byte[] snapshot, String circumstances) {
        List<byte[]> before = observe(machine);
        ByteArrayInputStream bytes = new ByteArrayInputStream(snapshot);
        Runnable replace = machine.prepareRestore(bytes, circumstances);
        if (!Arrays.deepEquals(before.toArray(), observe(machine).toArray())) {
            throw subject.failure(
                    "prepareRestore changed the current state " + circumstances,
                    "only the returned action may change it, because the transfer can still fail");
        }
        if (replace == null) {
            return machine.restore(snapshot, circumstances);
        }
        replace.run();
        return bytes.available();
    }

    /** Returns all outputs that show the state without changing it. */
    private List<byte[]> observe(GuardedMachine machine) {
        List<byte[]> outputs = new ArrayList<>();
        outputs.add(machine.digest());
        reads.forEach(read -> outputs.add(machine.queryOrPlaceholder(read)));
        if (subject.equalSnapshots()) {
            outputs.add(machine.snapshotBytes());
        }
        return outputs;
    }

    private String method() {
        return prepares ? "prepareRestore" : "restore";
    }

    private void requireEqual(Scenario scenario, String output, byte[] expected, byte[] actual) {
        if (!Arrays.equals(expected, actual)) {
            throw failure(
                    scenario.snapshotPoint,
                    "restored into " + scenario.prior.description + ", the " + output
                            + " differs from that of the original",
                    expected,
                    actual,
                    scenario.prior == PriorState.FRESH && !prepares
                            ? "look for fields that the snapshot omits, and for hash order in writeTo"
                            : "look for what " + method() + " does not replace");
        }
    }

    private AssertionError failure(int snapshotPoint, String finding, byte[] expected, byte[] actual, String advice) {
        return subject.failure(
                "not restorable: a snapshot after " + snapshotPoint + " commands: " + finding + ": "
                        + RecordedBytes.difference(expected, actual),
                advice);
    }
}
