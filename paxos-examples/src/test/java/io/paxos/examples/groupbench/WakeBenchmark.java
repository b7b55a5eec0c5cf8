// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.paxos.PaxosHost;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Writes once to each unused group, while three other groups are busy. Compares dormant groups with sleeping ones.
 * Three hosts run in this process.
 *
 * <pre>
 * seconds       until all writes have succeeded
 * cpu_s         processor time of the process meanwhile
 * own_cpu_s     the same, without what the process needs for the busy groups alone in that time
 * busy_p50_ms   the median latency of the busy groups meanwhile. Each gets a write every 20 ms, also while one waits
 * </pre>
 */
public final class WakeBenchmark {
    private static final int BUSY_GROUPS = 3;
    private static final int IDLE_SECONDS = 5;
    private static final int FIRST_PORT = 24_701;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final byte[] COMMAND = new byte[16];

    private final List<PaxosHost<PaxosDigestMachine>> hosts = new ArrayList<>();
    private final int groups;

    /** Guarded by itself. */
    private final List<Long> busyNanos = new ArrayList<>();

    /** The processors that the process uses with the busy groups alone. */
    private double idleLoad;

    private WakeBenchmark(int groups) {
        this.groups = groups;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length != 3 || Integer.parseInt(arguments[1]) < 32) {
            System.err.println("Usage: WakeBenchmark NEW_DIR GROUPS ROUNDS, with at least 32 groups");
            System.exit(2);
        }
        Path home = Files.createDirectory(Path.of(arguments[0]));
        new WakeBenchmark(Integer.parseInt(arguments[1])).run(home, Integer.parseInt(arguments[2]));
    }

    private void run(Path home, int rounds) throws InterruptedException {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            IntStream.rangeClosed(1, 3).forEach(number -> hosts.add(start(home, number)));
            hosts.forEach(host -> host.awaitReady(TIMEOUT));
            for (int group = 1; group <= BUSY_GROUPS; group++) {
                int busy = group;
                var _ = timer.scheduleAtFixedRate(() -> writeToBusy(busy), 7L * group, 20, TimeUnit.MILLISECONDS);
            }
            System.out.println("warm-up " + writeToEach().toMap());
            ComparedRounds table = new ComparedRounds();
            for (int round = 0; round < rounds; round++) {
                while (hosts.stream().anyMatch(host -> host.runningGroups().size() > BUSY_GROUPS)) {
                    TimeUnit.SECONDS.sleep(1);
                }
                measureIdleLoad();
                Measures dormant = writeToEach();
                TimeUnit.SECONDS.sleep(2);
                if (hosts.get(0).runningGroups().size() < groups) {
                    System.out.println("Some groups are dormant again, so the machine is too slow for the comparison");
                }
                Measures sleeping = writeToEach();
                Measures ratios = new Measures();
                dormant.toMap().forEach((name, value) -> ratios.add(name, value / sleeping.get(name)));
                table.add("dormant", dormant);
                table.add("sleeping", sleeping);
                table.add("dormant/sleeping", ratios);
            }
            table.printMedians("seconds", "cpu_s", "own_cpu_s", "busy_p50_ms");
        } finally {
            timer.shutdown();
            hosts.parallelStream().forEach(PaxosHost::close);
        }
    }

    private PaxosHost<PaxosDigestMachine> start(Path home, int number) {
        var transport = NettyTransport.builder().bind("127.0.0.1", FIRST_PORT + number);
        IntStream.rangeClosed(1, 3).forEach(peer -> transport.peer(new NodeId(peer), "127.0.0.1", FIRST_PORT + peer));
        return PaxosHost.builder(group -> new PaxosDigestMachine())
                .cluster("bench")
                .node("n" + number)
                .hosts("n1", "n2", "n3")
                .groups(groups)
                .directory(home.resolve("n" + number))
                .formatIfEmpty(true)
                .dormantAtFounding(true)
                .dormantAfter(Duration.ofMillis(10_000 + 70L * groups)) // It outlasts both measurements.
                .transport(transport.build())
                .start();
    }

    private void measureIdleLoad() throws InterruptedException {
        Duration before = cpuTime();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        idleLoad = cpuTime().minus(before).toMillis() / 1e3 / IDLE_SECONDS;
    }

    private void writeToBusy(int group) {
        long beganNanos = System.nanoTime();
        var _ = hosts.get(1).log(group).submit(COMMAND, TIMEOUT).whenComplete((result, failed) -> {
            synchronized (busyNanos) {
                busyNanos.add(System.nanoTime() - beganNanos);
            }
        });
    }

    private Measures writeToEach() {
        synchronized (busyNanos) {
            busyNanos.clear();
        }
        long beganNanos = System.nanoTime();
        Duration cpuBefore = cpuTime();
        IntStream.rangeClosed(BUSY_GROUPS + 1, groups)
                .mapToObj(group -> hosts.get(0).log(group).submit(COMMAND, TIMEOUT))
                .toList()
                .forEach(CompletableFuture::join);
        long nanos = System.nanoTime() - beganNanos;
        double cpuSeconds = cpuTime().minus(cpuBefore).toMillis() / 1e3;
        Measures row = new Measures()
                .add("seconds", nanos / 1e9)
                .add("cpu_s", cpuSeconds)
                .add("own_cpu_s", cpuSeconds - idleLoad * nanos / 1e9);
        synchronized (busyNanos) {
            busyNanos.sort(null);
            return row.add("busy_p50_ms", (busyNanos.isEmpty() ? nanos : busyNanos.get(busyNanos.size() / 2)) / 1e6);
        }
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
