// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/**
 * Runs {@link BusyRounds} or {@link IdleRounds} for this library, and optionally for a second system. Each has three
 * server processes and one client process on 127.0.0.1. It needs Linux. Without arguments, it lists its options.
 */
public final class GroupComparison {
    private GroupComparison() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        GroupComparisonOptions options = new GroupComparisonOptions();
        CommandLine parser = new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true);
        try {
            parser.parseArgs(arguments);
            if (options.jraft != null && (options.otherJar != null || options.isOtherUnshared)) {
                throw new CommandLine.ParameterException(parser, "a run compares two systems; omit --jraft");
            }
        } catch (CommandLine.ParameterException mistake) {
            System.err.println(mistake.getMessage());
            parser.usage(System.err);
            System.exit(2);
        }
        List<Testbed> testbeds = startTestbeds(options);
        if (options.isBusy()) {
            new BusyRounds(options).run(testbeds);
        } else {
            new IdleRounds(options).run(testbeds);
        }
        System.out.println("VERIFIED: every replica applied every acknowledged command, once, in the same order");
    }

    private static List<Testbed> startTestbeds(GroupComparisonOptions options) throws IOException {
        Path home = Files.createTempDirectory(Files.createDirectories(options.directory), "groups");
        System.out.println("Data and logs are in " + home + ", on "
                + Files.getFileStore(home).type());
        Testbed paxos = new Testbed(
                home.resolve("paxos"),
                commandOf(options, System.getProperty("java.class.path"), "PaxosSystem"),
                groups -> new ClusterShape(groups, options.port, options.heartbeatMillis));
        if (options.otherJar != null || options.isOtherUnshared) {
            return List.of(paxos, startOther(options, home));
        }
        if (options.jraft == null) {
            return List.of(paxos);
        }
        Testbed jraft = new Testbed(
                home.resolve("jraft"),
                commandOf(
                        options,
                        options.jraft.resolve("classes").toRealPath() + ":" + options.jraft + "/*",
                        "JraftSystem"),
                groups -> new ClusterShape(groups, options.port + 20, options.jraftHeartbeatMillis));
        return List.of(paxos, jraft);
    }

    private static Testbed startOther(GroupComparisonOptions options, Path home) throws IOException {
        String jar = options.otherJar == null ? "" : options.otherJar.toRealPath() + ":";
        List<String> command = commandOf(options, jar + System.getProperty("java.class.path"), "PaxosSystem");
        command.add(1, "-D" + PaxosReplicas.UNSHARED_PROPERTY + "=" + options.isOtherUnshared);
        return new Testbed(
                home.resolve("other"),
                command,
                groups -> new ClusterShape(groups, options.port + 20, options.heartbeatMillis));
    }

    private static List<String> commandOf(GroupComparisonOptions options, String classPath, String mainClass) {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(options.jvm);
        // SOFAJRaft reads private fields in these packages.
        command.add("--add-opens=java.base/java.lang=ALL-UNNAMED");
        command.add("--add-opens=java.base/java.util=ALL-UNNAMED");
        command.add("-Dlogback.configurationFile=logback.xml"); // instead of the tests' configuration
        command.addAll(List.of("-cp", classPath, GroupComparison.class.getPackageName() + "." + mainClass));
        return command;
    }
}
