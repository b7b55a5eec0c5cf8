// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.KeyedStateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the {@code check} of a {@link io.paxos.TransactionalStateMachine}. Its verdict must stay true while a
 * transaction locks only the hash slots of its keys.
 *
 * <p>A command is checked only after it was applied once, because a store's check runs a migration that is due.
 */
public record VerdictCheck(CheckSubject<?> subject, CommandScript<?> script) {

    /** Each part needs an instance of its own. */
    private static final int PARTS_MAX = 8;

    private static final int COMMANDS_PER_SNAPSHOT = 10;

    /** Returns the transactions to check after a command: itself, an older one, and both. */
    private static List<List<ScriptedCommand>> probesAfter(List<ScriptedCommand> commands, int index) {
        ScriptedCommand latest = commands.get(index);
        ScriptedCommand older = commands.get(index / 2);
        return List.of(List.of(latest), List.of(older), List.of(older, latest));
    }

    /** Compares an instance that runs checks with one that runs none. */
    void requireNoEffect() {
        GuardedMachine machine = subject.newMachine();
        boolean comparesSnapshots = subject.equalSnapshots() && machine.takesSnapshots();
        MachineOutputs outputs = new MachineOutputs();
        List<ScriptedCommand> commands = script.validCommands();
        for (int i = 0; i < commands.size(); i++) {
            outputs.apply(machine, commands.get(i));
            boolean withSnapshot = comparesSnapshots && i % COMMANDS_PER_SNAPSHOT == 0;
            byte[][] before = machine.observeState(withSnapshot);
            probesAfter(commands, i).forEach(machine::check);
            if (!Arrays.deepEquals(before, machine.observeState(withSnapshot))) {
                throw changesState(
                        "the digest or the snapshot differs after the checks that follow " + commands.get(i));
            }
        }
        String difference = script.outputs().differenceInBehavior(outputs);
        if (difference != null) {
            throw changesState("two instances, of which only one ran checks, " + difference);
        }
    }

    private AssertionError changesState(String evidence) {
        return subject.failure(
                "check changes the state: " + evidence,
                "try the commands on a copy, or undo them, because the transaction may still be aborted");
    }

    /**
     * Divides the hash slots into parts. An instance with only the commands of one part must give the same verdicts as
     * one with all. The latter also knows a later agreed time, so a check that reads a stored time differs too.
     */
    public void requireIndependence() {
        if (!(subject.create() instanceof KeyedStateMachine keyed)) {
            return; // Each transaction locks the whole group.
        }
        Map<Integer, Integer> partByHashSlot = new HashMap<>();
        Map<Integer, List<ScriptedCommand>> parts = new TreeMap<>();
        List<ScriptedCommand> all = new ArrayList<>();
        List<Integer> partOfEach = new ArrayList<>();
        for (ScriptedCommand command : script.validCommands()) {
            int hashSlot = SplitCheck.hashSlotOf(command, "keys", keyed::keys);
            if (hashSlot >= 0) {
                partByHashSlot.putIfAbsent(hashSlot, partByHashSlot.size() % PARTS_MAX);
                all.add(command);
                partOfEach.add(partByHashSlot.get(hashSlot));
            }
        }
        if (partByHashSlot.size() < 2) {
            subject.warn(
                    "the keys that check reads are not checked, because the commands use fewer than two hash slots",
                    "let the workload use several keys, and let keys return them");
            return;
        }
        GuardedMachine whole = subject.newMachine();
        Map<Integer, GuardedMachine> machines = new HashMap<>();
        for (int i = 0; i < all.size(); i++) {
            ScriptedCommand command = all.get(i);
            List<ScriptedCommand> applied = parts.computeIfAbsent(partOfEach.get(i), part -> new ArrayList<>());
            GuardedMachine alone = machines.computeIfAbsent(partOfEach.get(i), part -> subject.newMachine());
            if (!applied.isEmpty()) {
                probesAfter(applied, applied.size() - 1).forEach(probe -> requireEqual(whole, alone, probe, command));
            }
            whole.apply(command);
            alone.apply(command);
            applied.add(command);
        }
    }

    private void requireEqual(
            GuardedMachine whole, GuardedMachine alone, List<ScriptedCommand> probe, ScriptedCommand next) {
        String withOthers = whole.checkAt(next.number(), probe);
        String withoutOthers = alone.checkAt(next.number(), probe);
        if (!withOthers.equals(withoutOthers)) {
            throw subject.failure(
                    "check reads the time or an undeclared key: before command " + next.number() + ", it " + withOthers
                            + " for " + probe + ", but without the commands of other hash slots it " + withoutOthers,
                    "a transaction locks only the hash slots of its keys, so check may read no other state, and no"
                            + " time that apply has stored; take the time from CheckContext");
        }
    }
}
