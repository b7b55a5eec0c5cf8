// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.demo;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.validateFlags;

import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.examples.cli.Shell;
import io.paxos.examples.kv.KvStoreOptions;
import io.paxos.examples.kv.Main;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.examples.login.SecretText;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.report.InfoParser;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code demo} command runs a local cluster with one process per node. If a node exits, the demo prints a shell
 * command that restarts the node. The nodes stop with the demo.
 */
@Command(
        name = "demo",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false,
        description =
                "Starts a cluster of real processes on this machine and suggests commands to try. Ctrl-C stops it.")
public final class DemoCommand implements Callable<Integer> {

    private static final int PEER_PORT_OFFSET = 100;
    private static final int ADMIN_PORT_OFFSET = 1_000;
    private static final int READY_TIMEOUT_SECONDS = 60;

    /** With more hosts than replicas, no host has all keys, and clients are redirected. */
    private static final int HOSTS_DEFAULT = 4;

    private static final String SECRET_FILE = "demo.secret";

    /**
     * How long the demo waits for its own shutdown before it reports that a node has exited. Ctrl-C signals the nodes
     * too, so a node can exit before the demo's shutdown hook runs.
     */
    private static final int SIGNAL_DELAY_MILLIS_MAX = 2_000;

    private final Shell shell = Shell.ofThisPlatform();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final LinkedBlockingQueue<DemoNode> exitedNodes = new LinkedBlockingQueue<>();

    /** The port of each node's status page. Empty if the pages are disabled. */
    private final Map<NodeId, Integer> adminPorts = new TreeMap<>();

    @Option(names = "--dir", paramLabel = "DIR")
    private @Nullable Path dir;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes, 1..7 (default: those with data in DIR, or else ${DEFAULT-VALUE}, or "
                    + HOSTS_DEFAULT + " with --groups).")
    private int nodes;

    @Option(names = "--groups", paramLabel = "N")
    private @Nullable Integer groups;

    @Option(names = "--base-port", paramLabel = "PORT", defaultValue = "7001")
    private int basePort;

    @Option(names = "--admin-port", paramLabel = "PORT")
    private @Nullable Integer adminPort;

    @Option(
            names = "--tls",
            description = "Connect the nodes with mutual TLS, by the secret in DIR/" + SECRET_FILE + ".")
    private boolean tls;

    @Option(names = "--store", paramLabel = "KIND")
    private KvStoreOptions.@Nullable Medium store;

    @Mixin
    private ProtocolOptions protocol = new ProtocolOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        OptionRange.require("--nodes", nodes, 1, ClusterOption.MEMBERS_MAX);
        if (groups != null) {
            OptionRange.require("--groups", groups, 1, PlacementSettings.GROUPS_MAX);
            nodes = spec.commandLine().getParseResult().hasMatchedOption("--nodes") ? nodes : HOSTS_DEFAULT;
            checkFlag(!protocol.hasQuorums(), "--quorums is for one log; omit it with --groups");
        }
        DemoDirectory home = DemoDirectory.open(dir);
        try {
            ClusterOption cluster = cluster(chooseNodes(home));
            choosePorts(cluster.voters());
            run(home.path(), prepareNodes(cluster, home.path()));
        } finally {
            home.created().deleteEmpty();
        }
        return CommandLine.ExitCode.OK;
    }

    private void run(Path home, List<DemoNode> members) throws IOException, InterruptedException, OperatorException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> onShutdown(home, members), "demo-shutdown"));
        try {
            print("Starting %s ...%n", nodes == 1 ? "1 node" : nodes + " nodes");
            for (DemoNode member : members) {
                member.start(exitedNodes::add);
            }
            String leader = awaitLeader(members);
            if (leader != null) {
                printInstructions(home, members, leader);
                reportExits();
            }
        } finally {
            stopping.countDown();
        }
    }

    private void onShutdown(Path home, List<DemoNode> members) {
        boolean interrupted = stopping.getCount() > 0;
        stopping.countDown();
        DemoNode.stopAll(members);
        if (interrupted) {
            print("%nStopped the demo. Its data and logs stay in %s%n", home);
        }
    }

    private void reportExits() throws InterruptedException {
        for (int running = nodes; running > 0; running--) {
            DemoNode member = exitedNodes.take();
            if (stopsWithDemo(member)) {
                return;
            }
            String restart = member.shellCommand(shell);
            print("%n%s%n%s%n  %s%n", member.describeExit(), shell.introduceRestart(restart), restart);
        }
        print("%nAll nodes that this demo started have exited.%n");
    }

    private boolean stopsWithDemo(DemoNode member) throws InterruptedException {
        return stopping.await(member.wasKilled() ? 0 : SIGNAL_DELAY_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    /** Returns the nodes to start, and checks the options that depend on them. */
    private List<NodeId> chooseNodes(DemoDirectory home) throws OperatorException {
        List<NodeId> ids = home.nodesWithData();
        if (ids.isEmpty() || spec.commandLine().getParseResult().hasMatchedOption("--nodes")) {
            ids = IntStream.rangeClosed(1, nodes).mapToObj(NodeId::new).toList();
            home.requireNodes(ids);
        }
        nodes = ids.size();
        int firstPortMax = DemoPorts.PORT_MAX - ids.get(nodes - 1).number() + 1;
        OptionRange.requireIfSet("--admin-port", adminPort, 0, firstPortMax);
        OptionRange.require("--base-port", basePort, 1, firstPortMax - PEER_PORT_OFFSET);
        validateFlags(() -> protocol.validate(nodes));
        return ids;
    }

    /** Fails if a port of an option is in use. A default port for a status page is replaced instead. */
    private void choosePorts(List<NodeId> ids) throws IOException, OperatorException {
        DemoPorts ports = new DemoPorts();
        for (NodeId id : ids) {
            ports.require("--base-port", portOf(id));
            ports.require("--base-port", portOf(id) + PEER_PORT_OFFSET);
        }
        for (NodeId id : ids) {
            if (adminPort == null) {
                adminPorts.put(id, ports.prefer(portOf(id) + ADMIN_PORT_OFFSET));
            } else if (adminPort != 0) {
                adminPorts.put(id, ports.require("--admin-port", adminPort + id.number() - 1));
            }
        }
    }

    private int portOf(NodeId id) {
        return basePort + id.number() - 1;
    }

    private ClusterOption cluster(List<NodeId> ids) {
        Map<NodeId, Address> addresses = new TreeMap<>();
        for (NodeId id : ids) {
            addresses.put(id, new Address("127.0.0.1", portOf(id) + PEER_PORT_OFFSET));
        }
        return new ClusterOption(addresses, Set.of());
    }

    private List<DemoNode> prepareNodes(ClusterOption cluster, Path home) throws IOException {
        Path secret = home.resolve(SECRET_FILE);
        tls |= Files.exists(secret); // Nodes that have used the secret refuse to start without it.
        if (tls && !Files.exists(secret)) {
            SecretText.create(secret, ClusterSecret.generate() + "\n", "start only one demo in this directory");
        }
        List<DemoNode> members = new ArrayList<>();
        for (NodeId id : cluster.voters()) {
            List<String> options = new ArrayList<>(protocol.arguments());
            if (tls) {
                options.addAll(List.of("--cluster-secret-file", secret.toString()));
            }
            if (groups != null) {
                options.addAll(List.of("--groups", groups.toString(), "--replicas", nodes < 3 ? "1" : "3"));
            }
            if (store != null) {
                options.addAll(List.of("--store", store.toString()));
            }
            if (adminPorts.containsKey(id)) {
                options.addAll(List.of("--admin-port", String.valueOf(adminPorts.get(id))));
            }
            members.add(new DemoNode(id.toString(), cluster, options, home, portOf(id)));
        }
        return members;
    }

    /** Waits until every member answers a read. Returns the leader, or null if the demo stops first. */
    private @Nullable String awaitLeader(List<DemoNode> members) throws InterruptedException, OperatorException {
        long seconds = READY_TIMEOUT_SECONDS + 2 * protocol.electionTimeoutMax().toSeconds();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        String leader = "";
        for (DemoNode member : members) {
            while (!member.probe()) {
                DemoNode dead = exitedNodes.poll(50, TimeUnit.MILLISECONDS);
                if (dead != null) {
                    if (stopsWithDemo(dead)) {
                        return null;
                    }
                    throw new OperatorException(dead.describeStartFailure());
                }
                if (System.nanoTime() > deadline) {
                    throw new OperatorException(
                            member.id + " does not answer after " + seconds + " s; its log is " + member.log);
                }
            }
            if (!member.isRemoved()) {
                leader = InfoParser.field(RespProbe.ask(member.clientPort, "INFO"), "leader");
            }
        }
        return leader;
    }

    private void printInstructions(Path home, List<DemoNode> members, String leader) {
        print(
                "%s running. Data and logs are in %s and stay there.%n",
                nodes == 1 ? "1 node is" : nodes + " nodes are", home);
        if (tls) {
            print("The nodes use mutual TLS, with the secret in %s. Clients may use plain TCP.%n", SECRET_FILE);
        }
        print("%n");
        DemoNode example = groups == null ? suggestForOneLog(members, leader) : suggestForGroups(members);
        if (example == null) {
            return;
        }
        Integer pagePort = adminPorts.get(NodeId.parse(example.id));
        if (pagePort != null) {
            print("%nThe status page of %s is at http://127.0.0.1:%d/%n", example.id, pagePort);
        }
        print("%nCtrl-C stops the nodes.%n");
    }

    /** Lists the hosts and suggests commands. Returns the host that they use, or null if all are removed. */
    private @Nullable DemoNode suggestForGroups(List<DemoNode> members) {
        for (DemoNode member : members) {
            String role = member.isRemoved() ? "removed" : member.describeGroups();
            print("  %s  pid %-8d redis-cli -c -p %d   %s%n", member.id, member.pid(), member.clientPort, role);
        }
        List<DemoNode> hosts =
                members.stream().filter(member -> !member.isRemoved()).toList();
        if (hosts.isEmpty()) {
            return null;
        }
        Optional<DemoNode> redirecting = hosts.stream()
                .filter(host ->
                        RespProbe.ask(host.clientPort, "EXISTS greeting").startsWith("-MOVED"))
                .findFirst();
        DemoNode example = redirecting.orElse(hosts.get(0));
        int port = example.clientPort;
        print("%nTry, in another terminal:%n");
        suggest("redis-cli -c -p " + port + " set greeting hello", "-c follows redirects");
        if (redirecting.isPresent()) {
            suggest("redis-cli -p " + port + " get greeting", "MOVED: this key is not on " + example.id);
        }
        suggest("redis-cli -p " + port + " cluster nodes", "the hash slots of each host");
        if (hosts.size() > 2) {
            DemoNode other = hosts.get((hosts.indexOf(example) + 1) % hosts.size());
            suggest(shell.kill(other.pid()), "the groups of " + other.id + " elect new leaders");
        }
        print("  redis-cli -c -p %d get greeting%n", port);
        return example;
    }

    private void suggest(String command, String effect) {
        print("  %s%n", shell.explain(command, groups == null ? 36 : 40, effect));
    }

    /** Lists the nodes and suggests commands. Returns the node that they use, or null if all are removed. */
    private @Nullable DemoNode suggestForOneLog(List<DemoNode> members, String leader) {
        for (DemoNode member : members) {
            String role = member.id.equals(leader) ? "   leader" : member.isRemoved() ? "   removed" : "";
            print("  %s  pid %-8d redis-cli -p %d%s%n", member.id, member.pid(), member.clientPort, role);
        }
        // The suggested commands use followers, so that they still work after the leader is killed.
        List<DemoNode> followersFirst = new ArrayList<>(members);
        followersFirst.removeIf(DemoNode::isRemoved);
        if (followersFirst.isEmpty()) {
            return null;
        }
        followersFirst.sort(Comparator.comparing((DemoNode member) -> member.id.equals(leader)));
        print("%nTry, in another terminal:%n");
        int firstPort = followersFirst.get(0).clientPort;
        int secondPort = followersFirst.get(Math.min(1, followersFirst.size() - 1)).clientPort;
        print("  redis-cli -p %d set greeting hello%n", firstPort);
        print("  redis-cli -p %d get greeting%n", secondPort);
        if (protocol.survivesOneFailure(nodes) && followersFirst.size() > 2) {
            long leaderPid = followersFirst.get(followersFirst.size() - 1).pid();
            suggest(shell.kill(leaderPid), "the leader; the others elect a new one");
            print("  redis-cli -p %d get greeting%n", firstPort);
        }
        suggest("redis-cli -p " + firstPort + " info", "role, leader, slots and peers of a node");
        if (tls) {
            suggest("redis-cli -p " + firstPort + " info | " + shell.filter("tls"), "the TLS state of each peer");
        }
        return followersFirst.get(0);
    }

    /** Formats independently of the user's locale, because users paste the output into a shell. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a new dependency
    private void print(String format, Object... arguments) {
        spec.commandLine().getOut().printf(Locale.ROOT, format, arguments).flush();
    }
}
