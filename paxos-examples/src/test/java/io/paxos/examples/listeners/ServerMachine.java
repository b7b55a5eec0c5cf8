// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.listeners;

import io.paxos.examples.kv.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A network namespace with a cable to that of the caller, who must be root in private namespaces. */
final class ServerMachine {
    static final String ADDRESS = "10.77.0.2";
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final Path home;
    private final Path jar;

    ServerMachine(Path home, Path jar) {
        this.home = home;
        this.jar = jar;
        Tools.must("mount", "-t", "tmpfs", "tmpfs", "/run"); // keeps the name of the namespace private
        for (String command : List.of(
                "netns add server",
                "link add near type veth peer name far netns server",
                "address add 10.77.0.1/24 dev near",
                "link set near up",
                "link set lo up",
                "-n server address add " + ADDRESS + "/24 dev far",
                "-n server link set far up",
                "-n server link set lo up")) {
            Tools.must(("ip " + command).split(" ", -1));
        }
    }

    /** Starts {@code paxos-kv} in the home directory. Spaces separate the arguments. */
    Process start(String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", "server", JAVA));
        command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-jar", jar.toString()));
        command.addAll(List.of(arguments.split(" ", -1)));
        return new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("server.log").toFile())
                .start();
    }

    /** Returns the output of the latest process. */
    String log() throws IOException {
        return Files.readString(home.resolve("server.log"));
    }

    /** Returns each socket of TCP or UDP that listens, as {@code loopback:PORT} or {@code reachable:PORT}. */
    Set<String> listeningSockets() {
        return Tools.run("ss", "--net", "server", "--no-header", "--listening", "--tcp", "--udp", "--numeric")
                .output()
                .lines()
                .map(line -> line.split("\\s+", -1)[4])
                .map(local -> (local.contains("127.0.0.1") ? "loopback" : "reachable")
                        + local.substring(local.lastIndexOf(':')))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
