// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.paxos.examples.cli.ParsedOptions;
import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.internal.report.InfoParser;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.condition.OS;

/** A local cluster of three initial voters, and further nodes on request. Closing the cluster stops all nodes. */
public final class KvCluster implements AutoCloseable {

    public static final int NODES = 3;

    /** With an explicit interval, the field {@code snapshot_slot} keeps showing which snapshot a start has read. */
    static final String NO_EARLY_SNAPSHOTS = "--snapshot-every=60000000";

    /** The index of the learner, n4. */
    static final int LEARNER = NODES;

    private static final int NODES_MAX = 6;
    private static final long READY_SECONDS = 120;
    private static final long POLL_MILLIS = 40;

    /** JVM options for short runs on a small machine: a small heap and little JIT compilation. */
    private static final List<String> SMALL = Stream.concat(Stream.of("-Xmx384m"), CurrentServer.SHORT_RUN.stream())
            .toList();

    private final Path home;
    private final List<String> virtualMachine;
    private final int[] clientPorts = freePorts(NODES_MAX);
    private final int[] peerPorts = freePorts(NODES_MAX);
    private final Process[] processes = new Process[NODES_MAX];
    private final AutoCloseable[] embedded = new AutoCloseable[NODES_MAX];
    private boolean hasLearner;
    private Supplier<List<String>> defaultProgram = CurrentServer::program;
    private final int[] remotePorts = freePorts(NODES_MAX);
    private @Nullable CutLinks links;

    /**
     * Creates a cluster without starting it.
     *
     * @param home the directory for the nodes' data and log files
     */
    public KvCluster(Path home) {
        this(home, SMALL);
    }

    /** Creates a cluster whose processes use the given JVM options. */
    KvCluster(Path home, List<String> virtualMachine) {
        this.home = home;
        this.virtualMachine = List.copyOf(virtualMachine);
    }

    /**
     * Routes the traffic between nodes through proxies that can block it. Call this before starting any node. Closing
     * the cluster closes the proxies.
     */
    CutLinks throughLinks() {
        CutLinks through = new CutLinks(Arrays.copyOf(peerPorts, NODES + 1));
        links = through;
        return through;
    }

    /** Returns the node's port for {@code PaxosClient}. The node must be started with {@link #remoteOption}. */
    int remotePort(int node) {
        return remotePorts[node];
    }

    /** Returns the server option that makes the node listen for {@code PaxosClient}. */
    List<String> remoteOption(int node) {
        return List.of("--client-port", Integer.toString(remotePorts[node]));
    }

    private int peerPort(int from, int to) {
        return links == null || from == to ? peerPorts[to] : links.port(from, to);
    }

    /** Starts three voters as processes, and waits until all are ready. */
    static KvCluster start(Path home) {
        return start(home, List.of());
    }

    /** Starts three voters with additional server options. Pass those options again when restarting a node. */
    static KvCluster start(Path home, List<String> more) {
        return start(home, more, 0);
    }

    /** Starts the first {@code embeddedNodes} voters in this JVM and the others as processes, and waits for all. */
    static KvCluster start(Path home, List<String> more, int embeddedNodes) {
        KvCluster cluster = new KvCluster(home);
        try {
            for (int i = embeddedNodes; i < NODES; i++) {
                cluster.start(i, more);
            }
            for (int i = 0; i < embeddedNodes; i++) {
                cluster.embed(i, more);
            }
            for (int i = 0; i < NODES; i++) {
                cluster.awaitReady(i);
            }
            return cluster;
        } catch (RuntimeException | Error failed) {
            cluster.close(); // the caller never receives the cluster, so it cannot close it
            throw failed;
        }
    }

    /** Sets the program of the nodes that start after this call. */
    KvCluster withProgram(List<String> program) {
        defaultProgram = () -> program;
        return this;
    }

    /** Gives the first nodes the member ports that existing data directories name. Call this before starting any. */
    KvCluster withMemberPorts(Ports.Range ports) {
        IntStream.range(0, ports.count()).forEach(node -> peerPorts[node] = ports.first() + node);
        return this;
    }

    /** Adds the learner to the configuration of every node that starts after this call. */
    KvCluster withLearner() {
        hasLearner = true;
        return this;
    }

    void start(int node) {
        start(node, List.of());
    }

    /** Starts a node as a process, with additional server options. */
    void start(int node, List<String> more) {
        start(node, defaultProgram.get(), more);
    }

    /** Starts a node with the given program, such as {@link ReleasedServer#program}. */
    void start(int node, List<String> program, List<String> more) {
        List<String> arguments = new ArrayList<>(serverArguments(node));
        arguments.addAll(more);
        launch(node, java(virtualMachine, program, arguments));
    }

    /** Starts a node as a witness process with a heap of 64 MiB. It has no port for clients. */
    void startWitness(int node, String... more) {
        List<String> arguments = new ArrayList<>(serverArguments(node));
        arguments.set(0, "witness");
        int portOption = arguments.indexOf("--port");
        arguments.subList(portOption, portOption + 2).clear();
        arguments.addAll(List.of(more));
        List<String> options =
                Stream.concat(virtualMachine.stream(), Stream.of("-Xmx64m")).toList();
        launch(node, java(options, defaultProgram.get(), arguments));
    }

    private void launch(int node, List<String> command) {
        try {
            processes[node] = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log(node)))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a node in this JVM, which is much faster. Such a node cannot be killed, and has no log file. */
    public void embed(int node, List<String> more) {
        try {
            embedded[node] = ParsedOptions.of(new ServerCommand(), serverOptions(node, more))
                    .start();
        } catch (IOException | Main.OperatorException e) {
            throw new AssertionError("n" + (node + 1) + " did not start", e);
        }
    }

    /** Starts a node of a release in this JVM. See {@link ReleasedServer#embed}. */
    void embedReleased(int node, List<String> more) {
        embedded[node] = ReleasedServer.embed(serverOptions(node, more));
    }

    private String[] serverOptions(int node, List<String> more) {
        return Stream.concat(serverArguments(node).stream().skip(1), more.stream())
                .toArray(String[]::new);
    }

    /** Returns a node of this build that runs in this JVM. */
    KvServer server(int node) {
        return (KvServer) embedded[node];
    }

    /** Starts the initial voters that are not running, and waits until all are ready. */
    void restartStopped(List<String> more) {
        IntStream.range(0, NODES).filter(node -> !isAlive(node)).forEach(node -> start(node, more));
        IntStream.range(0, NODES).forEach(this::awaitReady);
    }

    /** Returns the address at which the other members reach the node. */
    public String memberAddress(int node) {
        return "127.0.0.1:" + peerPorts[node];
    }

    /** Gives the node another member port for its next start. */
    void move(int node) {
        peerPorts[node] = Ports.free();
    }

    /** Returns the options with which a new node joins the running cluster, followed by {@code more}. */
    public List<String> joinOptions(int node, String... more) {
        return Stream.concat(Stream.of("--join", "--advertise", memberAddress(node)), Stream.of(more))
                .toList();
    }

    /** Runs {@code paxos-kv member} in this JVM, against one node. Spaces separate the arguments. */
    public CommandRun member(int node, String arguments) {
        return CommandRun.of(("member " + arguments + " --server 127.0.0.1:" + port(node)).split(" ", -1));
    }

    public void awaitRole(int node, String role) {
        await("role " + role + " of n" + (node + 1), () -> info(node, "role").equals(role));
    }

    /** Deletes the files of a stopped node. */
    void wipe(int node) throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("n" + (node + 1)))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    List<String> serverArguments(int node) {
        StringBuilder members = new StringBuilder();
        for (int i = 0; i < NODES; i++) {
            members.append(i == 0 ? "" : ",").append('n').append(i + 1);
            members.append("=127.0.0.1:").append(peerPort(node, i));
        }
        List<String> arguments = new ArrayList<>(List.of(
                "server",
                "--id",
                "n" + (node + 1),
                "--cluster",
                members.toString(),
                "--data",
                home.resolve("n" + (node + 1)).toString(),
                "--port",
                Integer.toString(clientPorts[node])));
        if (hasLearner) {
            arguments.addAll(List.of("--learners", "n" + (LEARNER + 1) + "=127.0.0.1:" + peerPorts[LEARNER]));
        }
        return arguments;
    }

    /** The command line of a small JVM that runs {@link Main}. */
    static List<String> java(List<String> arguments) {
        return java(SMALL, CurrentServer.program(), arguments);
    }

    static List<String> java(List<String> virtualMachine, List<String> program, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(virtualMachine);
        command.addAll(program);
        command.addAll(arguments);
        return command;
    }

    public int port(int node) {
        return clientPorts[node];
    }

    /** Stops the node gracefully, and waits until it has ended. */
    public void stop(int node) {
        if (embedded[node] != null) {
            try {
                embedded[node].close();
            } catch (Exception e) {
                throw new AssertionError("n" + (node + 1) + " did not stop", e);
            }
            embedded[node] = null;
            return;
        }
        processes[node].destroy();
        await("end of n" + (node + 1), () -> !isAlive(node));
    }

    /** Sends SIGKILL, and waits until the process has exited. */
    void kill(int node) {
        kill(processes[node]);
    }

    static void kill(Process process) {
        process.destroyForcibly();
        try {
            if (!process.waitFor(READY_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("process " + process.pid() + " survived SIGKILL");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    boolean isAlive(int node) {
        return embedded[node] != null || (processes[node] != null && processes[node].isAlive());
    }

    ProcessHandle handle(int node) {
        return processes[node].toHandle();
    }

    /** Returns the exit code of the node's process, which must have exited. */
    int exitCode(int node) {
        return processes[node].exitValue();
    }

    /** Suspends the node's process with SIGSTOP. */
    void pauseProcess(int node) {
        assumeFalse(OS.WINDOWS.isCurrentOs(), "Windows has no signal that pauses a process");
        Tools.must("kill", "-STOP", Long.toString(processes[node].pid()));
    }

    /** Resumes the node's process with SIGCONT. */
    void goOn(int node) {
        Tools.must("kill", "-CONT", Long.toString(processes[node].pid()));
    }

    /** Waits until the node reports that it is ready. Fails at once if the node has stopped. */
    public void awaitReady(int node) {
        await("n" + (node + 1) + " ready", () -> {
            if (!isAlive(node)) {
                throw new IllegalStateException("n" + (node + 1) + " ended:\n" + logText(node));
            }
            return info(node, "ready").equals("yes");
        });
    }

    /** Waits until a node reports that it leads, and returns its index. */
    public int awaitLeader() {
        int[] leader = {-1};
        await("a leader", () -> {
            for (int i = 0; i < NODES_MAX; i++) {
                if (isAlive(i) && info(i, "role").equals("leading")) {
                    leader[0] = i;
                    return true;
                }
            }
            return false;
        });
        return leader[0];
    }

    /** Transfers leadership to the node. */
    void makeLeader(int node) {
        await("leadership of n" + (node + 1), () -> {
            int leader = awaitLeader();
            if (leader != node) {
                RespProbe.ask(port(leader), "FAILOVER TO n" + (node + 1));
            }
            return leader == node;
        });
    }

    /** Returns a field of {@code INFO}, or an empty string if the node does not answer. */
    String info(int node, String field) {
        try (KvClient client = new KvClient()) {
            return InfoParser.field(client.call(clientPorts[node], "INFO").reply(), field);
        }
    }

    File log(int node) {
        return home.resolve("n" + (node + 1) + ".log").toFile();
    }

    String logText(int node) {
        try {
            return Files.readString(log(node).toPath());
        } catch (IOException e) {
            return e.toString();
        }
    }

    public static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("no " + what + " within " + READY_SECONDS + " s");
            }
            pause(POLL_MILLIS);
        }
    }

    /** Sleeps, for example between two polls of another process. */
    static void pause(long millis) {
        java.util.concurrent.locks.LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    static int[] freePorts(int count) {
        return IntStream.generate(Ports::free).limit(count).toArray();
    }

    /** Kills the remaining processes, stops the embedded nodes, and closes the proxies. */
    @Override
    public void close() {
        for (Process process : processes) {
            if (process != null && process.isAlive()) {
                kill(process);
            }
        }
        IntStream.range(0, NODES_MAX).filter(node -> embedded[node] != null).forEach(this::stop);
        if (links != null) {
            links.close();
        }
    }
}
