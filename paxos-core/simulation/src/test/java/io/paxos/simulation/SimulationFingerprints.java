// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.build.Effort;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import java.io.PrintStream;

/**
 * Prints the fingerprints of the first seeds, to compare two JVMs or two commits.
 *
 * <p>Usage: {@code paxos-examples/benchmark SimulationFingerprints [plain|stores|hosts seeds]}.
 */
final class SimulationFingerprints {

    static final int SEEDS = Effort.of(8, 25);

    private SimulationFingerprints() {}

    /** Returns one line per seed, with the fingerprint of all events and the length and hash of the trace text. */
    static String of(int seeds) {
        return of("plain", seeds);
    }

    private static String of(String kind, int seeds) {
        Simulator<?, ?, ?> simulation = TestRuns.ofKind(kind, SimulationOptions.DEFAULT.withTrace(50, 2_000));
        StringBuilder lines = new StringBuilder();
        for (long seed = 1; seed <= seeds; seed++) {
            RunResult result = simulation.run(seed);
            String text = result.trace().toText();
            lines.append(seed).append(' ').append(result.trace().fingerprint());
            lines.append(' ').append(text.length()).append(' ').append(text.hashCode());
            lines.append(' ').append(result.isGood()).append('\n');
        }
        return lines.toString();
    }

    public static void main(String[] arguments) {
        PrintStream result = System.out;
        // Simulated nodes log their disk faults to the console.
        System.setOut(System.err);
        result.print(arguments.length == 0 ? of(SEEDS) : of(arguments[0], Integer.parseInt(arguments[1])));
    }
}
