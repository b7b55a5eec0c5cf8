// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.report.ResultPage;
import io.paxos.examples.bench.report.ResultTable;
import io.paxos.examples.bench.report.TsvFile;
import io.paxos.examples.cli.Subcommand;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code bench}: measures the library, and for comparison this machine's disk and network ({@link RawLimits}). The exit
 * code is 0 for success, 1 for a failure, and 2 for invalid flags.
 */
@Command(
        name = "bench",
        subcommands = BenchNode.class,
        synopsisSubcommandLabel = "",
        sortOptions = false,
        description = {
            "Measures a cluster of processes on this machine, and the machine's raw limits.",
            "Prints a table, and writes a TSV file and an HTML page. docs/reference/benchmarks.md states their limits."
        },
        footer = {
            "",
            "Columns:",
            "  ops/s       answered operations per second",
            "  p50 to max  latency in microseconds",
            "  leader, follower, client, all",
            "              CPU time per operation in microseconds, with compiler and garbage collector",
            "  written x   bytes that the device wrote per payload byte and replica, for all programs",
            "  RSS         the leader's memory in MiB",
            "  x limit     median latency with one operation in flight, as a multiple of the lower bound",
            "  per force   commands answered in the time of one raw fsync",
            "",
            "The lower bound is two round trips and one forced write, which each run measures without the",
            "library. Load inside the leader saves a round trip, and a read saves the write.",
            "",
            "Examples:",
            "  paxos-kv bench --size 256 --outstanding 1,256 --data /var/tmp",
            "  paxos-kv bench --size 256 --outstanding 1,256 --member-tls both --rounds 3",
            "  paxos-kv bench --kills 20",
            "  paxos-kv bench --soak 30"
        })
public final class BenchCommand extends Subcommand implements Callable<Integer> {

    /** Maximum duration of one measurement of {@link RawLimits}. */
    private static final long RAW_SPAN_MILLIS_MAX = 1_000;

    // These three values only serve to estimate the duration of a run.
    private static final double RAW_SPAN_COUNT = 8.5;
    private static final long CLUSTER_START_MILLIS = 4_000;
    private static final long MILLIS_PER_KILL = 5_000;
    private static final int EXIT_CODE_INTERRUPTED = 130;

    @Mixin
    private BenchFlags flags = new BenchFlags();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchOptions options = flags.check();
        // Hides the expected warnings about killed leaders. Set this property before the first logger is created.
        System.setProperty("paxos.log.level", "ERROR");
        Progress progress = new Progress(err(), Progress.errorStreamIsTerminal());
        Path data = options.data() == null ? Path.of(System.getProperty("java.io.tmpdir")) : options.data();
        Leftovers leftovers = new Leftovers(data);
        try (leftovers;
                TsvFile tsv = new TsvFile(Path.of(options.outputPrefix() + ".tsv"))) {
            try {
                run(options, leftovers, progress, tsv);
            } finally {
                tsv.deleteIfWithoutResults();
            }
            return CommandLine.ExitCode.OK;
        } catch (IOException | RuntimeException e) {
            if (leftovers.isInterrupted()) {
                return EXIT_CODE_INTERRUPTED;
            }
            leftovers.deleteCreatedParents();
            if (e instanceof FileSystemException) {
                throw new IOException(e.toString(), e); // its own message is only the name of the file
            }
            throw e;
        } finally {
            progress.clear();
        }
    }

    private void run(BenchOptions options, Leftovers leftovers, Progress progress, TsvFile tsv)
            throws IOException, InterruptedException {
        LoadPlan plan = LoadPlan.of(options);
        long rawSpanMillis = Math.min(RAW_SPAN_MILLIS_MAX, TimeUnit.SECONDS.toMillis(options.seconds()) / 4);
        progress.printLine(announcement(options, plan, rawSpanMillis));
        List<String> facts = new ArrayList<>(options.facts());
        facts.addAll(Machine.facts(leftovers.home));
        progress.begin("raw limits");
        RawLimits raw = RawLimits.measure(leftovers.home, options.nodes(), rawSpanMillis);
        for (String line : facts) {
            tsv.writeComment(line);
        }
        for (String line : ResultTable.describeLimits(raw)) {
            tsv.writeComment(line.strip());
        }
        ResultPage page = new ResultPage(facts, raw);
        List<String> lines;
        if (options.kills() > 0) {
            List<FailOver> kills = new FailOverRun(options, leftovers, progress, tsv).run();
            lines = FailOverRun.summary(kills);
            page.setKillResults(kills, lines);
        } else if (options.soakMinutes() > 0) {
            List<SoakMinute> minutes = new SoakRun(options, leftovers, progress, tsv).run();
            lines = SoakRun.summary(minutes);
            page.setSoakResults(minutes, lines);
        } else {
            List<Measurement> measurements = new PlanRun(options, plan, leftovers, raw, progress, tsv).run();
            lines = ResultTable.lines(measurements, options.nodes(), raw);
            page.setLoadResults(measurements, options.nodes());
        }
        Path html = Path.of(options.outputPrefix() + ".html");

        progress.clear();
        facts.forEach(out()::println);
        out().println();
        lines.forEach(out()::println);
        out().println();
        try {
            Files.writeString(html, page.html());
        } catch (IOException e) {
            throw new IOException("--out: " + html + " cannot be written: " + e, e);
        }
        out().println("written: " + tsv.file() + ", " + html);
    }

    /** Describes the planned run and its maximum duration. */
    static String announcement(BenchOptions options, LoadPlan plan, long rawSpanMillis) {
        long millis = Math.round(RAW_SPAN_COUNT * rawSpanMillis)
                + CLUSTER_START_MILLIS * options.rounds() * options.clustersPerRound();
        String summary;
        if (options.kills() > 0) {
            millis += plan.warmUpMillis() + options.kills() * MILLIS_PER_KILL;
            summary = options.kills() + (options.kills() == 1 ? " kill" : " kills") + " of the leader";
        } else if (options.soakMinutes() > 0) {
            millis += plan.warmUpMillis() + TimeUnit.MINUTES.toMillis(options.soakMinutes());
            summary = "steady load for " + options.soakMinutes() + " min";
        } else {
            millis += plan.millisMax() * options.clustersPerRound();
            int loads = plan.loads().size() * Math.max(1, plan.prefills().size()) * options.clustersPerRound();
            summary = loads + (loads == 1 ? " load of " : " loads of ") + options.seconds() + " s"
                    + (plan.rounds() == 1 ? "" : " in " + plan.rounds() + " rounds");
        }
        String prefill = plan.prefillMax() == 0
                ? ""
                : ", and the time to write " + plan.prefillMax() + " commands" + (plan.rounds() == 1 ? "" : " a round");
        return summary + ", after a warm-up of at most " + options.warmUpSeconds() + " s: " + formatDuration(millis)
                + " at most" + prefill;
    }

    private static String formatDuration(long millis) {
        long seconds = (millis + 999) / 1_000;
        return seconds < 60 ? seconds + " s" : seconds / 60 + " min " + seconds % 60 + " s";
    }
}
