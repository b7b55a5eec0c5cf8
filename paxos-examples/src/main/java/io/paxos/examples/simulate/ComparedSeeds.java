// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import io.paxos.internal.simulation.comparison.ComparisonResult;
import io.paxos.internal.simulation.comparison.Conflicts;
import io.paxos.internal.simulation.comparison.PaxosVariant;
import io.paxos.internal.simulation.comparison.ProtocolComparison;
import io.paxos.internal.simulation.report.ComparisonReport;
import io.paxos.internal.storage.PathCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Compares protocols with one seed, or searches many seeds for a violation. */
record ComparedSeeds(ComparisonFlags flags, RunOptions options, Output output) {

    /**
     * Runs {@code count} consecutive seeds. Prints the measurements of the first failing seed, or of the only seed if
     * {@code count} is 1.
     */
    Finding run(long firstSeed, long count) {
        ProtocolComparison comparison = flags.toComparison(options);
        List<PaxosVariant> variants = flags.variants(options);
        Conflicts conflicts = flags.conflicts(variants);
        AtomicLong passedSeeds = new AtomicLong();
        return InterruptSummary.during(output.out(), () -> passedSeeds + " of " + count + " seeds passed", () -> {
            for (long offset = 0; offset < count; offset++) {
                long seed = firstSeed + offset;
                List<ComparisonResult> results = variants.stream()
                        .map(variant -> comparison.run(variant, seed, conflicts))
                        .toList();
                ComparisonReport report =
                        new ComparisonReport(comparison, results, flags.replayLine(options, comparison, seed));
                if (count == 1 || !report.isGood()) {
                    print(report, seed);
                    return report.isGood() ? Finding.GOOD : Finding.VIOLATION;
                }
                passedSeeds.incrementAndGet();
            }
            output.out().println("verdict: every property held in " + count + " seeds of " + variants);
            return Finding.GOOD;
        });
    }

    private void print(ComparisonReport report, long seed) {
        report.lines().forEach(output.out()::println);
        if (output.file() != null || !report.isGood()) {
            Path target = output.reportPath(seed);
            report.writeTo(target);
            output.out().println("report:  " + PathCheck.locate(target));
        }
    }
}
