// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outputs of a machine on disk that was never closed, after each number of commands. They identify the state of a
 * reopened store, as far as digests, queries and later results show it.
 */
public final class ExpectedOutputs {

    private static final int READS_MAX = 8;
    private static final int KEPT_BYTES_MAX = 1 << 10;

    /** The number of later commands whose results are compared. */
    private static final int LATER_COMMANDS = 100;

    private final List<ScriptedCommand> commands;
    private final List<ScriptedCommand> reads;
    private final List<RecordedBytes> results = new ArrayList<>();
    private final List<RecordedBytes> digests = new ArrayList<>();
    private final List<List<RecordedBytes>> answers = new ArrayList<>();
    private boolean hasDigest;

    public ExpectedOutputs(CheckSubject<?> subject, CommandScript<?> script) {
        this.commands = script.validCommands();
        this.reads = script.firstReads(READS_MAX);
        DiskInstance reference = subject.newDiskInstance();
        reference.store().openEmpty();
        recordState(reference.machine());
        for (ScriptedCommand command : commands) {
            results.add(keep(reference.machine().apply(command)));
            reference.store().commit(Map.of());
            recordState(reference.machine());
        }
        reference.store().close();
    }

    private void recordState(GuardedMachine machine) {
        byte[] digest = machine.digest();
        hasDigest |= digest.length > 0;
        digests.add(keep(digest));
        answers.add(reads.stream()
                .map(read -> keep(machine.queryOrPlaceholder(read)))
                .toList());
    }

    /** Returns whether the machine or the function of {@code withDigest} has described any state. */
    boolean hasDigest() {
        return hasDigest;
    }

    /** Names the last of this number of commands. */
    String describeCommand(int applied) {
        ScriptedCommand command = commands.get(applied - 1);
        return "command " + command.number() + ", " + command.input();
    }

    int commandCount() {
        return commands.size();
    }

    /** Applies the command that follows this number of others. Describes a wrong output, or returns null. */
    @Nullable
    String applyNext(GuardedMachine machine, int applied) {
        ScriptedCommand command = commands.get(applied);
        String name = describeCommand(applied + 1) + ",";
        String difference = difference("the result of " + name, machine.apply(command), results.get(applied));
        return difference != null
                ? difference
                : difference("the digest after " + name, machine.digest(), digests.get(applied + 1));
    }

    /**
     * Describes how a state differs from the one after this number of commands, or returns null. Applies later
     * commands, and leaves their transaction open.
     */
    @Nullable
    String differenceFromState(GuardedMachine machine, int applied) {
        String difference = difference("the digest", machine.digest(), digests.get(applied));
        for (int i = 0; i < reads.size() && difference == null; i++) {
            difference = difference(
                    "the answer to " + reads.get(i).input(),
                    machine.queryOrPlaceholder(reads.get(i)),
                    answers.get(applied).get(i));
        }
        int end = Math.min(commands.size(), applied + LATER_COMMANDS);
        for (int i = applied; i < end && difference == null; i++) {
            difference = applyNext(machine, i);
        }
        return difference;
    }

    private static @Nullable String difference(String output, byte[] actual, RecordedBytes expected) {
        RecordedBytes kept = keep(actual);
        return kept.hasSameBytes(expected)
                ? null
                : output + " differs from the expected one: " + kept.difference(expected);
    }

    private static RecordedBytes keep(byte[] bytes) {
        return RecordedBytes.of(bytes, KEPT_BYTES_MAX);
    }
}
