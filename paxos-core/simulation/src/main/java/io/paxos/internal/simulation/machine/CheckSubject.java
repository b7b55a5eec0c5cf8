// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.DiskStateMachine;
import io.paxos.StateMachine;
import io.paxos.internal.base.jvm.UsedMachines;
import io.paxos.internal.simulation.client.AdaptedDiskMachine;
import io.paxos.internal.simulation.client.TemporaryStores;
import io.paxos.simulation.StateMachineCheck;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine under test, with the settings that all parts of {@link StateMachineCheck} share.
 *
 * @param machines creates fresh instances
 * @param digest returns the state of an instance as bytes; empty if the user gave no function
 * @param seed the seed from which the random commands are generated
 * @param requiresEqualSnapshots whether the user expects equal bytes in snapshots of equal states
 * @param warnings receives findings that may be harmless, and the reasons for skipped checks
 * @param progress the progress of the current {@code assert} call
 * @param stores holds the stores of machines on disk
 */
public record CheckSubject<M extends StateMachine>(
        Supplier<M> machines,
        Function<? super M, byte[]> digest,
        long seed,
        boolean requiresEqualSnapshots,
        Consumer<String> warnings,
        CheckProgress progress,
        TemporaryStores stores) {

    public GuardedMachine newMachine() {
        M machine = create();
        return guard(machine, stores.adapt(machine));
    }

    GuardedMachine machineAfter(List<ScriptedCommand> applied) {
        GuardedMachine machine = newMachine();
        applied.forEach(machine::apply);
        return machine;
    }

    /** Creates a machine on disk that commits after each batch of this size. */
    GuardedMachine newMachineWithBatches(int commands) {
        M machine = create();
        return guard(machine, new AdaptedDiskMachine((DiskStateMachine) machine, stores, () -> commands));
    }

    /** Creates a machine on disk whose store is closed. */
    DiskInstance newDiskInstance() {
        M machine = create();
        return new DiskInstance(guard(machine, machine), new GuardedStore((DiskStateMachine) machine, stores));
    }

    M create() {
        M machine = Objects.requireNonNull(machines.get(), "the supplier of state machines returned null");
        UsedMachines.claimForTest(machine, "a check");
        return machine;
    }

    private GuardedMachine guard(M machine, StateMachine adapted) {
        return new GuardedMachine(adapted, () -> digest.apply(machine), progress::reportIfDue);
    }

    /** Returns whether the machine is a {@link DiskStateMachine}. This is known after {@link #newMachine}. */
    public boolean isOnDisk() {
        return stores.hasSeenDiskMachine();
    }

    public boolean equalSnapshots() {
        return requiresEqualSnapshots && !isOnDisk();
    }

    public AssertionError failure(String finding, String advice) {
        return failure(finding, advice, null);
    }

    public AssertionError failure(String finding, String advice, @Nullable Throwable cause) {
        return new AssertionError(message(finding, advice), cause);
    }

    public void warn(String finding, String advice) {
        warnings.accept(message(finding, advice));
    }

    private String message(String finding, String advice) {
        return finding + " | seed " + seed + " | " + advice;
    }
}
