// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.internal.simulation.report.Recording;
import io.paxos.internal.simulation.report.RunReport;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code simulate}: runs clusters in virtual time. The help text lists the exit codes. */
@Command(
        name = "simulate",
        sortOptions = false,
        description = {
            "Runs clusters in virtual time under faults, and checks their safety and liveness.",
            "One seed prints its figures and its verdict. Many seeds search for a failure.",
            "--protocol and --regions compare variants of Paxos under equal conditions."
        },
        footer = {"", "Exit code: 0 passed; 1 violation or unwritable report; 2 invalid flags; 3 undecided."})
public final class SimulateCommand extends Subcommand implements Callable<Integer> {

    private static final int THREADS_MAX = 256;

    @Option(names = "--seed", paramLabel = "SEED")
    private @Nullable Long seed;

    @Option(names = "--seeds", paramLabel = "COUNT")
    private @Nullable Long seeds;

    @Option(names = "--from", paramLabel = "SEED")
    private @Nullable Long from;

    @Option(names = "--threads", paramLabel = "N")
    private @Nullable Integer threads;

    @Mixin
    private RunOptions run = new RunOptions();

    @Mixin
    private ComparisonFlags comparison = new ComparisonFlags();

    @Option(names = "--report", paramLabel = "FILE")
    private @Nullable Path report;

    @Option(names = "--events", paramLabel = "N", defaultValue = "" + Recording.EVENTS_MAX_DEFAULT)
    private int events;

    @Option(names = "--part", paramLabel = "PART")
    private @Nullable String part;

    @Override
    public Integer call() throws InterruptedException {
        // Hides the expected warnings about incomplete journal writes after simulated crashes. The property must be set
        // before the first logger exists.
        System.setProperty("paxos.log.level", "ERROR");
        OptionRange.require("--events", events, 1, 1_000_000);
        Output output = new Output(out(), err(), report, events, checkedPart());
        run.warnOfUnusedFlags(output.err());
        try {
            Finding finding = seeds == null ? runOne(output) : runMany(output, seeds);
            return finding.exitCode;
        } catch (UncheckedIOException e) {
            err().println("paxos-kv simulate: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private Finding runOne(Output output) {
        checkFlag(from == null, "--from: only with --seeds");
        checkFlag(threads == null, "--threads: only with --seeds");
        if (comparison.isRequested()) {
            return compare(output, seed == null ? 1 : seed, 1);
        }
        return new OneSeed(run, run.simulation(), run.toOptions(), output).run(seed == null ? 1 : seed);
    }

    private Finding runMany(Output output, long count) throws InterruptedException {
        checkFlag(seed == null, "--seed and --seeds: use only one of them");

        OptionRange.require("--seeds", count, 1, Long.MAX_VALUE / 2);
        long firstSeed = from == null ? 1 : from;
        OptionRange.require("--from", firstSeed, Long.MIN_VALUE / 2, Long.MAX_VALUE / 2);
        if (comparison.isRequested()) {
            return compare(output, firstSeed, count);
        }
        int workers =
                threads == null ? Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors()) : threads;
        OptionRange.require("--threads", workers, 1, THREADS_MAX);
        return new ManySeeds(run, run.simulation(), run.toOptions(), output, firstSeed, count, workers).run();
    }

    private Finding compare(Output output, long firstSeed, long count) {
        for (String flag :
                List.of("--workload", "--keys", "--check-steps", "--events", "--part", "--threads", "--hosts")) {
            boolean isGiven = spec.commandLine().getParseResult().hasMatchedOption(flag);
            checkFlag(!isGiven, flag + ": not with --protocol or --regions");
        }
        return new ComparedSeeds(comparison, run, output).run(firstSeed, count);
    }

    private RunReport.@Nullable Part checkedPart() {
        if (part == null) {
            return null;
        }
        return switch (part) {
            case "beginning" -> RunReport.Part.BEGINNING;
            case "end" -> RunReport.Part.END;
            default -> throw new BadFlagException("--part: '" + part + "' is none of beginning, end");
        };
    }
}
