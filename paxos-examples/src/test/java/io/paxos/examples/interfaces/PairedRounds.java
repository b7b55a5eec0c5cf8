// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import io.paxos.build.RoundTable;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Measures a case and its floor in alternating rounds. The rounds that count begin once the JIT compilers are quiet,
 * because each new load makes them work again.
 */
final class PairedRounds {
    /** The compilers are quiet while they use less than this share of the machine. */
    private static final double QUIET_PERCENT = 3;

    private static final int QUIET_PAIRS = 2;

    /** One round of a load. */
    interface Load {
        /** Runs for about this long, and returns the operations per second. */
        double perSecond(Duration length) throws Exception;
    }

    private record Pair(double rate, double floor, double compilerPercent) {}

    private final int rounds;
    private final Duration length;
    private final Duration warmUpMax;
    private final RoundTable table = new RoundTable();
    private final List<String> names = new ArrayList<>();

    PairedRounds(int rounds, Duration length, Duration warmUpMax) {
        this.rounds = rounds;
        this.length = length;
        this.warmUpMax = warmUpMax;
    }

    /** Returns a load that runs a {@link ClosedLoad} in each round. */
    static Load closed(Supplier<ClosedLoad> starter) {
        return length -> {
            ClosedLoad load = starter.get();
            Thread.sleep(length);
            load.stop();
            load.awaitEnd();
            return load.perSecond();
        };
    }

    void compare(String name, Load subject, Load floor) throws Exception {
        long warmUpEndNanos = System.nanoTime() + warmUpMax.toNanos();
        for (int quiet = 0; quiet < QUIET_PAIRS && System.nanoTime() < warmUpEndNanos; ) {
            quiet = measure(subject, floor).compilerPercent() < QUIET_PERCENT ? quiet + 1 : 0;
        }
        names.add(name);
        for (int round = 0; round < rounds; round++) {
            Pair pair = measure(subject, floor);
            table.add(
                    name,
                    Map.of(
                            "rate", pair.rate(),
                            "floor", pair.floor(),
                            "ratio", pair.rate() / pair.floor(),
                            "jit_percent", pair.compilerPercent()));
        }
    }

    private Pair measure(Load subject, Load floor) throws Exception {
        CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        long compilerMillis = compilers.getTotalCompilationTime();
        long begunNanos = System.nanoTime();
        double rate = subject.perSecond(length);
        double floorRate = floor.perSecond(length);
        double machineMillis =
                (System.nanoTime() - begunNanos) / 1e6 * Runtime.getRuntime().availableProcessors();
        return new Pair(rate, floorRate, 100 * (compilers.getTotalCompilationTime() - compilerMillis) / machineMillis);
    }

    /** Prints the medians, and then the cases by their distance from the floor. */
    void print() {
        table.printMedians("rate", "floor", "ratio", "jit_percent");
        System.out.println("\nThe largest gap first:");
        names.stream()
                .sorted(Comparator.comparingDouble(name -> table.median(name, "ratio")))
                .forEach(name -> System.out.printf(Locale.ROOT, "%5.2f  %s%n", table.median(name, "ratio"), name));
    }
}
