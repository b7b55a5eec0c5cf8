// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.NodeListener;
import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.examples.bench.load.LoadRun;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.load.LoadWatcher;
import io.paxos.examples.bench.load.LocalTarget;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.DaemonThread;
import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code bench node}: one measured node, controlled by {@link NodeProcess}. Its in-flight limits are raised to fit the
 * requested load.
 *
 * <p>It answers each input line with one line, and exits at the end of its input. The prefix {@link #LINE_PREFIX}
 * distinguishes its lines from the JVM's log.
 * <pre>
 *   status       →  LEADING READY COUNT DIGEST
 *   heap         →  BYTES     in use after a full garbage collection
 *   compiled     →  MILLIS    of JIT compilation
 *   load SPEC    →  "load-begun", "load-so-far OPERATIONS NANOS" …, "load-ended", then RESULT
 * </pre>
 */
@Command(name = "node", hidden = true, description = "One node of a bench; started by bench itself.")
final class BenchNode implements Callable<Integer> {

    static final String LINE_PREFIX = "bench: ";
    static final String STATUS = "status";
    static final String HEAP = "heap";
    static final String COMPILATION_TIME = "compiled";
    static final String LOAD = "load";
    static final String LOAD_BEGUN = "load-begun";
    static final String LOAD_PROGRESS = "load-so-far";
    static final String LOAD_ENDED = "load-ended";

    static final String CLUSTER = "bench";

    private static final boolean HAS_MANAGEMENT =
            ModuleLayer.boot().findModule("java.management").isPresent();

    @Option(names = "--id", required = true)
    private String id = "";

    @Option(names = "--cluster", required = true)
    private String cluster = "";

    @Option(names = "--data", required = true)
    private Path data = Path.of("");

    @Option(names = "--port", required = true)
    private int port;

    @Option(names = "--snapshot-every", required = true)
    private long snapshotEvery;

    @Option(names = "--in-flight", required = true)
    private int inFlight;

    @Option(names = "--in-flight-bytes", required = true)
    private int inFlightBytes;

    @Option(names = "--cluster-secret-file")
    private @Nullable Path secretFile;

    @Option(names = "--tuning")
    private Tuning tuning = Tuning.TUNED;

    @Mixin
    private ProtocolOptions protocol = new ProtocolOptions();

    private final DigestMachine machine = new DigestMachine(() -> tuning == Tuning.TUNED);

    @Override
    public Integer call() throws IOException {
        NodeId self = NodeId.parse(id);
        ClusterOption members = ClusterOption.parse(cluster);
        NettyTransport transport = transport(self, members);
        try (PaxosNode node = start(self, members, transport);
                NettyClientEndpoint endpoint = serve(node, transport)) {
            assert endpoint.localAddress().getPort() == port;
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                answer(node, line);
            }
        }
        return 0;
    }

    private NettyClientEndpoint serve(PaxosNode node, NettyTransport transport) throws IOException {
        var builder = NettyClientEndpoint.on("127.0.0.1", port)
                .gateway(node.clients())
                .commandsMax(Math.max(4_096, inFlight))
                .commandBytesMax(Math.max(16 << 20, inFlightBytes))
                .readsMax(Math.max(1_024, inFlight));
        return (tuning == Tuning.TUNED ? builder.eventLoopGroup(transport.eventLoopGroup()) : builder).start();
    }

    private NettyTransport transport(NodeId self, ClusterOption members) {
        checkArgument(members.addresses().containsKey(self), "id: " + self + " is not in " + members);
        var builder = NettyTransport.builder().peers(members.toString());
        // The explicit mode ignores a secret in the environment, which would falsify the plain measurement.
        return (secretFile == null ? builder.tlsMode(TlsMode.OFF) : builder.secretFile(secretFile)).build();
    }

    private PaxosNode start(NodeId self, ClusterOption members, NettyTransport transport) {
        var builder = protocol.applyTo(PaxosNode.builder())
                .cluster(CLUSTER)
                .node(self)
                .voters(members.voters())
                .directory(data)
                .formatIfEmpty(true)
                .transport(transport)
                .stateMachine(machine)
                .snapshotEveryBytes(snapshotEvery)
                .submittedCommandsMax(Math.max(16_384, inFlight))
                .submittedBytesMax(Math.max(16 << 20, inFlightBytes))
                .leaderPendingBytesMax(Math.max(32 << 20, 2L * inFlightBytes))
                .listener(new NodeListener() {
                    @Override
                    public void failed(String reason, @Nullable Throwable cause) {
                        System.err.println(self + " failed: " + reason);
                        Runtime.getRuntime().halt(1);
                    }
                });
        return (tuning == Tuning.TUNED ? builder.completeInline() : builder).start();
    }

    private void answer(PaxosNode node, String line) {
        String[] words = line.split(" ", 2);
        switch (words[0]) {
            case STATUS -> printLine(status(node.status()).encode());
            case HEAP -> printLine(Long.toString(usedAfterFullCollection()));
            case COMPILATION_TIME -> printLine(Long.toString(compilationMillis()));
            case LOAD -> new DaemonThread(() -> runLoad(node, words[1]), "bench-load").start();
            default ->
                throw new IllegalArgumentException("'" + line + "' is none of status, heap, compiled, load SPEC");
        }
    }

    private NodeProcess.Status status(NodeStatus status) {
        DigestMachine.State state = machine.state();
        return new NodeProcess.Status(
                status.role() == NodeStatus.Role.LEADING, status.isReady(), state.count(), state.digest());
    }

    private static long usedAfterFullCollection() {
        System.gc();
        if (!HAS_MANAGEMENT) {
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }
        long used = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
            used += usage == null ? 0 : usage.getUsed();
        }
        return used;
    }

    /** Returns this JVM's compilation time in milliseconds, or 0 if it is unavailable. */
    static long compilationMillis() {
        CompilationMXBean compilers = HAS_MANAGEMENT ? ManagementFactory.getCompilationMXBean() : null;
        return compilers != null && compilers.isCompilationTimeMonitoringSupported()
                ? compilers.getTotalCompilationTime()
                : 0;
    }

    private void runLoad(PaxosNode node, String spec) {
        try {
            LoadWatcher reporter = new LoadWatcher() {
                @Override
                public void onMeasurementStart() {
                    printLine(LOAD_BEGUN);
                }

                @Override
                public void onProgress(long operations, long nanos) {
                    printLine(LOAD_PROGRESS + " " + operations + " " + nanos);
                }

                @Override
                public void onMeasurementEnd() {
                    printLine(LOAD_ENDED);
                }
            };
            printLine(LoadRun.run(new LocalTarget(node, machine), LoadSpec.parse(spec), reporter)
                    .encode());
        } catch (InterruptedException | RuntimeException e) {
            System.err.println(id + " cannot generate the load: " + e);
            Runtime.getRuntime().halt(1);
        }
    }

    /** Writes a whole line. The main thread and the load thread both call it. */
    private static void printLine(String line) {
        System.out.println(LINE_PREFIX + line);
    }
}
