// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.wallclock.RealTime;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The optional settings of a {@link StateMachineCheck}. Only a fresh copy is modified, before a new check gets it. */
final class CheckSettings<M> implements Cloneable {
    Function<? super M, byte[]> digest = machine -> new byte[0];
    SimulationOptions options = SimulationOptions.DEFAULT;
    long firstSeed = 1;
    int seedCount = 100;

    @Nullable
    Path reportDirectory;

    boolean requiresEqualSnapshots = true;
    boolean usesOtherJvms = true;
    // Not a logger: many tests have no logging backend, and the warning would be lost.
    Consumer<String> warnings = warning -> System.err.println("StateMachineCheck warning: " + warning);
    Consumer<String> progress = line -> System.err.println("StateMachineCheck: " + line);
    long searchMillisMax = 10_000;
    RealTime clock = RealTime.SYSTEM;

    @SuppressWarnings("unchecked") // A clone has the type of its original.
    CheckSettings<M> copy() {
        try {
            return (CheckSettings<M>) clone();
        } catch (CloneNotSupportedException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
