// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.StateMachine;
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
 * @param equalSnapshots whether snapshots of equal states must have equal bytes
 * @param warnings receives findings that may be harmless, and the reasons for skipped checks
 * @param progress the progress of the current {@code assert} call
 */
record CheckSubject<M extends StateMachine>(
        Supplier<M> machines,
        Function<? super M, byte[]> digest,
        long seed,
        boolean equalSnapshots,
        Consumer<String> warnings,
        CheckProgress progress) {

    GuardedMachine newMachine() {
        M machine = Objects.requireNonNull(machines.get(), "the supplier of state machines returned null");
        return new GuardedMachine(machine, () -> digest.apply(machine), progress::reportIfDue);
    }

    AssertionError failure(String finding, String advice) {
        return failure(finding, advice, null);
    }

    AssertionError failure(String finding, String advice, @Nullable Throwable cause) {
        return new AssertionError(message(finding, advice), cause);
    }

    void warn(String finding, String advice) {
        warnings.accept(message(finding, advice));
    }

    private String message(String finding, String advice) {
        return finding + " | seed " + seed + " | " + advice;
    }
}
