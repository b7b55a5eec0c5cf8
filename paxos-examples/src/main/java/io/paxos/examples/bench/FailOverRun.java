// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import static io.paxos.examples.bench.report.Figure.grouped;
import static io.paxos.examples.bench.report.Figure.plain;

import io.paxos.examples.bench.load.ClosedLoop;
import io.paxos.examples.bench.load.LoadCounters;
import io.paxos.examples.bench.load.LoadPlace;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.load.Loop;
import io.paxos.examples.bench.load.RemoteTarget;
import io.paxos.examples.bench.load.Target;
import io.paxos.examples.bench.report.Medians;
import io.paxos.examples.bench.report.TsvFile;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Kills the leader repeatedly under a light load, and measures how long the client receives no answer. Each killed node
 * restarts and catches up before the next kill.
 */
record FailOverRun(BenchOptions options, Leftovers leftovers, Progress progress, TsvFile tsv) {

    static final List<String> HEADER = List.of("kill", "leader", "successor", "first_answer_ms");

    /**
     * The pause before each kill. It is not a multiple of the heartbeat interval, so the kills happen at different
     * points between two heartbeats.
     */
    private static final long PAUSE_BEFORE_KILL_MILLIS = 1_037;

    private static final long TIMEOUT_SECONDS = 60;
    private static final double NANOS_PER_MILLI = 1e6;

    List<FailOver> run() throws IOException, InterruptedException {
        tsv.writeRow(HEADER);
        LoadPlan plan = LoadPlan.of(options);
        LoadSpec spec = plan.loads().get(0);
        progress.begin("starting " + options.nodes() + " nodes");
        List<FailOver> kills = new ArrayList<>();
        try (Cluster cluster = Cluster.start(new Cluster.Settings(options, plan), leftovers)) {
            try (LoadSource source = new LoadSource(cluster, LoadPlace.CLIENT)) {
                new WarmUp(source, progress).run(plan, "");
            }
            Gaps gaps = new Gaps();
            try (PaxosClient client = cluster.connect()) {
                Loop loop =
                        new ClosedLoop(recordingAnswers(new RemoteTarget(client), gaps), spec, new LoadCounters(false));
                loop.start();
                try {
                    for (int i = 1; i <= options.kills(); i++) {
                        kills.add(kill(i, cluster, gaps));
                    }
                } finally {
                    loop.stop();
                }
            }
            progress.printLine(cluster.awaitConvergence());
        }
        return kills;
    }

    private FailOver kill(int number, Cluster cluster, Gaps gaps) throws IOException, InterruptedException {
        cluster.awaitLeader();
        Thread.sleep(PAUSE_BEFORE_KILL_MILLIS);
        int leader = cluster.awaitLeader();
        NodeProcess victim = cluster.node(leader);
        progress.update("kill " + number + " of " + options.kills() + ": " + victim.id);
        gaps.startObservation(System.nanoTime());
        victim.kill();
        long seconds =
                TIMEOUT_SECONDS + 2 * options.protocol().electionTimeoutMax().toSeconds();
        long pollsLeft = TimeUnit.SECONDS.toMillis(seconds);
        while (!gaps.isOutageOver(System.nanoTime())) {
            if (pollsLeft-- == 0) {
                throw new IOException("kill " + number + ": no steady answers " + seconds + " s after the leader "
                        + victim.id + " was killed");
            }
            Thread.sleep(1);
        }
        double millis = gaps.outageNanos() / NANOS_PER_MILLI;
        victim.awaitExit();
        victim.start();
        String successor = cluster.node(cluster.awaitLeader()).id;

        tsv.writeRow(List.of("" + number, victim.id, successor, plain(millis, 1)));
        progress.printLine("kill " + number + ": " + victim.id + " led, then " + successor + "; first answer after "
                + plain(millis, 0) + " ms");
        return new FailOver(number, victim.id, successor, millis);
    }

    /** Returns the median and the worst failover time as text. */
    static List<String> summary(List<FailOver> kills) {
        double median = Medians.of(kills, FailOver::outageMillis);
        double worst = kills.stream().mapToDouble(FailOver::outageMillis).max().orElse(Double.NaN);
        return List.of("fail-over, " + kills.size() + (kills.size() == 1 ? " kill" : " kills")
                + ": from kill -9 of the leader to the first answer, median "
                + grouped(median, 0) + " ms, worst " + grouped(worst, 0)
                + " ms");
    }

    private static Target recordingAnswers(Target target, Gaps gaps) {
        return new Target() {
            @Override
            public void write(byte[] command, Completion completion) {
                target.write(command, failure -> complete(failure, completion));
            }

            @Override
            public void read(Completion completion) {
                target.read(failure -> complete(failure, completion));
            }

            private void complete(@Nullable Object failure, Completion completion) {
                if (failure == null) {
                    gaps.onAnswer(System.nanoTime());
                }
                completion.complete(failure);
            }
        };
    }
}
