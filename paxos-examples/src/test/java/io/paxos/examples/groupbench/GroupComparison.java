// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/**
 * Runs {@link BusyRounds}, {@link IdleRounds}, {@link DormantRounds}, {@link FoundingRounds} or {@link LogRounds} for
 * this library, and optionally for a second system. {@link PeerRounds} runs six systems. Each has three server
 * processes and one client process on 127.0.0.1. It needs Linux.
 *
 * <p>{@code paxos-examples/benchmark GroupComparison} lists its options.
 */
public final class GroupComparison {
    private GroupComparison() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        GroupComparisonOptions options = new GroupComparisonOptions();
        CommandLine parser = new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true);
        try {
            parser.parseArgs(arguments);
            if (options.mistake() != null) {
                throw new CommandLine.ParameterException(parser, options.mistake());
            }
        } catch (CommandLine.ParameterException mistake) {
            System.err.println(mistake.getMessage());
            parser.usage(System.err);
            System.exit(2);
        }
        List<Testbed> testbeds = startTestbeds(options);
        if (options.isBusy()) {
            new BusyRounds(options).run(testbeds);
        } else if (options.isDormant()) {
            new DormantRounds(options).run(testbeds.get(0));
        } else if (options.activity == GroupComparisonOptions.GroupActivity.FOUNDING) {
            new FoundingRounds(options).run(testbeds);
        } else if (options.comparesPeers()) {
            new PeerRounds(options).run(testbeds);
        } else if (options.isLog()) {
            new LogRounds(options).run(testbeds);
        } else {
            new IdleRounds(options).run(testbeds);
        }
        System.out.println("VERIFIED: every replica applied every acknowledged command, once, in the same order");
    }

    private static List<Testbed> startTestbeds(GroupComparisonOptions options) throws IOException {
        Path home = Files.createTempDirectory(Files.createDirectories(options.directory), "groups");
        System.out.println("Data and logs are in " + home + ", on "
                + Files.getFileStore(home).type());
        Testbed paxos = startOwn(options, home.resolve("paxos"), 0);
        if (options.comparesPeers()) {
            return withAllPeers(options, home, paxos);
        }
        if (options.hasOther()) {
            return List.of(paxos, startOther(options, home));
        }
        if (options.jraft != null) {
            var peer = new Peer("jraft", options.jraft, "JraftSystem", options.jraftHeartbeatMillis);
            return List.of(paxos, startPeer(options, home, peer, 1));
        }
        if (options.jgroups != null) {
            return List.of(
                    paxos, startPeer(options, home, new Peer("jgroups", options.jgroups, "JgroupsSystem", 0), 1));
        }
        return List.of(paxos);
    }

    private static List<Testbed> withAllPeers(GroupComparisonOptions options, Path home, Testbed paxos)
            throws IOException {
        Path built = options.peers;
        int heartbeat = options.jraftHeartbeatMillis;
        return List.of(
                paxos,
                startPeer(options, home, new Peer("ratis", built.resolve("ratis"), "RatisSystem", 0), 1),
                startPeer(options, home, new Peer("jraft", built.resolve("jraft"), "JraftSystem", heartbeat), 2),
                startPeer(options, home, new Peer("aeron", built.resolve("aeron"), "AeronSystem", 0), 3),
                startOwn(options, home.resolve(PeerRounds.LOCAL), 4),
                startPeer(options, home, new Peer("jgroups", built.resolve("jgroups"), "JgroupsSystem", 0), 5));
    }

    private static Testbed startOwn(GroupComparisonOptions options, Path home, int system) throws IOException {
        List<String> command = commandOf(options, System.getProperty("java.class.path"), ownMainClass(options));
        command.add(1, "-D" + PaxosReplicas.BULK_PROPERTY + "=" + options.foundsInBulk);
        if (options.usesSecret) {
            command.add(1, "-D" + PaxosSystem.SECRET_PROPERTY + "=" + ClusterSecret.generate());
        }
        return new Testbed(
                home,
                command,
                groups -> new ClusterShape(groups, options.firstPortOf(system), options.heartbeatMillis));
    }

    private record Peer(String name, Path libraries, String mainClass, int heartbeatMillis) {}

    private static String ownMainClass(GroupComparisonOptions options) {
        return options.isLog() || options.comparesPeers() ? "PaxosLogSystem" : "PaxosSystem";
    }

    private static Testbed startPeer(GroupComparisonOptions options, Path home, Peer peer, int system)
            throws IOException {
        String classPath = peer.libraries.resolve("classes").toRealPath() + ":" + peer.libraries + "/*";
        return new Testbed(
                home.resolve(peer.name),
                commandOf(options, classPath, peer.mainClass),
                groups -> new ClusterShape(groups, options.firstPortOf(system), peer.heartbeatMillis));
    }

    private static Testbed startOther(GroupComparisonOptions options, Path home) throws IOException {
        String jar = options.otherJar == null ? "" : withItsDrivers(options.otherJar.toRealPath());
        List<String> command = commandOf(options, jar + System.getProperty("java.class.path"), ownMainClass(options));
        command.addAll(1, options.otherJvm);
        command.add(1, "-D" + PaxosReplicas.UNSHARED_PROPERTY + "=" + options.isOtherUnshared);
        return new Testbed(
                home.resolve("other"),
                command,
                groups -> new ClusterShape(groups, options.firstPortOf(1), options.heartbeatMillis));
    }

    /** The drivers use internal classes, so those of this build may not fit another one. */
    private static String withItsDrivers(Path jar) {
        return jar + ":" + jar.resolveSibling("test-classes") + ":";
    }

    private static List<String> commandOf(GroupComparisonOptions options, String classPath, String mainClass) {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(options.jvm);
        command.add("-D" + PaxosReplicas.DORMANT_PROPERTY + "=" + options.isDormant());
        // SOFAJRaft and Aeron use the internals of these packages.
        command.add("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
        command.add("--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
        command.add("--add-opens=java.base/java.lang=ALL-UNNAMED");
        command.add("--add-opens=java.base/java.util=ALL-UNNAMED");
        command.add("-Dlogback.configurationFile=logback.xml"); // instead of the tests' configuration
        command.addAll(List.of("-cp", classPath, GroupComparison.class.getPackageName() + "." + mainClass));
        return command;
    }
}
