// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.RunningServers;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures reads on a follower under 1,000 writes per second, and the pause of writes when that reader stops. Three
 * nodes run in this process, on the ports 7201 to 7203. Add the delay between them from outside.
 *
 * <p>Usage: {@code paxos-examples/benchmark LocalReadBenchmark NEW_DIR SECONDS_PER_ROW}.
 */
final class LocalReadBenchmark {

    private static final String PEERS = "n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203";
    private static final Codecs<String, Long, String, Long> CODECS = Codecs.of(Codec.STRING, Codec.LONG);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int WRITTEN_KEYS = 10;

    private LocalReadBenchmark() {}

    public static void main(String[] arguments) {
        long seconds = Long.parseLong(arguments[1]);
        List<PaxosNode> nodes = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3")) {
            nodes.add(start(name, Path.of(arguments[0], name)));
        }
        PaxosNode leader = nodes.get(0);
        PaxosNode reader = nodes.get(2);
        while (!leader.isLeader()) {
            LockSupport.parkNanos(100_000_000);
        }
        AtomicLong writes = new AtomicLong();
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        var _ = writer.scheduleAtFixedRate(
                () -> {
                    var unusedResult = CODECS.on(leader).submit("key" + writes.incrementAndGet() % WRITTEN_KEYS);
                },
                0,
                1,
                TimeUnit.MILLISECONDS);

        measure("warm-up", seconds, () -> query(reader, ReadLevel.LEASED, "other"));
        measure("linearizable read", seconds, () -> query(reader, ReadLevel.LINEARIZABLE, "other"));
        measure("leased read of another key", seconds, () -> query(reader, ReadLevel.LEASED, "other"));
        measure("leased read of a written key", seconds, () -> query(reader, ReadLevel.LEASED, "key1"));
        measure("write", seconds, () -> CODECS.on(leader).submit("key1").join());
        RunningServers.of(reader).configuration().transport().close();
        measure(
                "write after the reader's end",
                2,
                () -> CODECS.on(leader).submit("key1").join());
        writer.shutdown();
        nodes.forEach(PaxosNode::close);
    }

    private static PaxosNode start(String name, Path directory) {
        return PaxosNode.builder()
                .cluster("reads")
                .node(name)
                .voters("n1", "n2", "n3")
                .directory(directory)
                .formatIfEmpty(true)
                .preferredLeaders("n1")
                .preferredLeaderWait(Duration.ofSeconds(1))
                .leasedReads(100_000)
                .localReaders("n3")
                .transport(NettyTransport.builder().peers(PEERS).build())
                .stateMachine(
                        ValueMachine.of(CODECS, 0L, Codec.LONG, (count, key) -> new Transition<>(count + 1, count))
                                .withQueries((count, key) -> count)
                                .perKey(key -> key, key -> key))
                .start();
    }

    private static void query(PaxosNode node, ReadLevel level, String key) {
        node.query(level, Codec.STRING.encode(key), TIMEOUT).join();
    }

    private static void measure(String label, long seconds, Runnable call) {
        List<Long> nanos = new ArrayList<>();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (long began = System.nanoTime(); began < end; began = System.nanoTime()) {
            call.run();
            nanos.add(System.nanoTime() - began);
            LockSupport.parkNanos(2_000_000);
        }
        double[] millis = nanos.stream().mapToDouble(each -> each / 1e6).toArray();
        Arrays.sort(millis);
        System.out.printf(
                "%-30s %5d calls: median %.1f ms, p99 %.1f ms, slowest %.1f ms%n",
                label,
                millis.length,
                millis[millis.length / 2],
                millis[millis.length * 99 / 100],
                millis[millis.length - 1]);
    }
}
