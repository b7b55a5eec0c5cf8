// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.demo;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.Shell;
import io.paxos.examples.cli.ThisProgram;
import io.paxos.examples.kv.OptionVariables;
import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.model.ClusterId;
import io.paxos.transport.netty.internal.report.InfoParser;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node of the demo: a child process with a data directory and a log file. */
final class DemoNode {

    /** The options that the manual recommends for a fast start and failover. A JVM that lacks one ignores it. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:FreqInlineSize=50",
            "-XX:InlineSmallCode=500",
            "-XX:MaxInlineLevel=6",
            "-XX:+UseTransparentHugePages");

    static final ClusterId CLUSTER_NAME = new ClusterId("demo");

    private static final long STOP_TIMEOUT_SECONDS = 5;
    private static final int SIGKILL_EXIT_CODE = 128 + 9;

    final String id;
    final int clientPort;
    final Path log;
    private final List<String> command;
    private volatile @Nullable Process process;
    private boolean removed;

    /** Prepares a node with its data in {@code home/id}. */
    DemoNode(String id, ClusterOption cluster, List<String> options, Path home, int clientPort) throws IOException {
        this.id = id;
        this.clientPort = clientPort;
        this.log = home.resolve(id + ".log");
        this.command = ThisProgram.command(JVM_OPTIONS);
        command.addAll(List.of("server", "--id", id, "--cluster", cluster.toString()));
        command.addAll(List.of("--cluster-name", CLUSTER_NAME.name()));
        command.addAll(List.of("--data", home.resolve(id).toString(), "--port", Integer.toString(clientPort)));
        command.addAll(options);
    }

    /**
     * Starts the process.
     *
     * @param onExit called on another thread when the process exits
     */
    void start(Consumer<DemoNode> onExit) throws IOException {
        List<String> childCommand = new ArrayList<>(command);
        // The node watches the demo's process, so that the node stops even if the demo is killed.
        childCommand.addAll(
                List.of("--parent", Long.toString(ProcessHandle.current().pid())));
        ProcessBuilder builder = new ProcessBuilder(childCommand);
        builder.environment().keySet().removeIf(name -> name.startsWith(OptionVariables.PREFIX));
        builder.environment().keySet().removeAll(Set.of(SecretSource.VARIABLE, SecretSource.FILE_VARIABLE));
        Process child = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .redirectInput(ProcessBuilder.Redirect.DISCARD.file()) // the null device
                .start();
        process = child;
        var _ = child.onExit().thenRun(() -> onExit.accept(this));
    }

    /** Asks all running nodes to stop, and kills those that exceed the time limit. */
    static void stopAll(List<DemoNode> nodes) {
        List<Process> running =
                nodes.stream().flatMap(node -> Stream.ofNullable(node.process)).toList();
        running.forEach(Process::destroy);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_TIMEOUT_SECONDS);
        for (Process process : running) {
            try {
                if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    process.destroyForcibly();
                }
            } catch (InterruptedException e) {
                process.destroyForcibly();
            }
        }
    }

    long pid() {
        return requireProcess().pid();
    }

    private Process requireProcess() {
        return checkPresent(process, id + " is not started");
    }

    /** Queries the node. Returns true if the node either serves reads or was removed from the cluster. */
    boolean probe() {
        String info = RespProbe.ask(clientPort, "INFO");
        removed = InfoParser.field(info, "role").equals("removed");
        boolean awaitsGroups = InfoParser.field(info, "redis_mode").equals("cluster")
                && !(InfoParser.field(info, "ready").equals("yes")
                        && InfoParser.field(info, "groups_without_leader").equals("0"));
        return removed
                || (!info.isEmpty()
                        && !awaitsGroups
                        && RespProbe.ask(clientPort, "DBSIZE").startsWith(":"));
    }

    /** Queries a host for its share of the groups. */
    String describeGroups() {
        String info = RespProbe.ask(clientPort, "INFO");
        return "holds " + InfoParser.field(info, "groups_hosted") + " of " + InfoParser.field(info, "groups")
                + " groups, leads " + InfoParser.field(info, "groups_led");
    }

    /** Returns whether the last {@link #probe} found the node removed. */
    boolean isRemoved() {
        return removed;
    }

    boolean wasKilled() {
        return requireProcess().exitValue() == SIGKILL_EXIT_CODE;
    }

    String describeExit() {
        int code = requireProcess().exitValue();
        String how = wasKilled() ? "was killed" : "exited with code " + code + ", see " + log;
        return id + " (pid " + pid() + ") " + how + ".";
    }

    /** Quotes the last line of the node's log. */
    String describeStartFailure() {
        String lastLine = "";
        try {
            for (String line : Files.readAllLines(log, StandardCharsets.UTF_8)) {
                boolean isStackFrame = line.startsWith("\t");
                lastLine = line.isBlank() || isStackFrame ? lastLine : line;
            }
        } catch (IOException e) {
            lastLine = "its log " + log + " cannot be read: " + e;
        }
        return id + " did not start: " + lastLine;
    }

    /** Returns a shell command that restarts the node. */
    String shellCommand(Shell shell) {
        return shell.join(command);
    }
}
