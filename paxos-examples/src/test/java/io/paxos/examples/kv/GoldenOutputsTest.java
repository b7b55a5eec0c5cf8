// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.paxos.examples.cli.ParsedOptions;
import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.admin.HttpAnswer;
import io.paxos.transport.netty.internal.report.InfoParser;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Compares what operators and their scripts see with the files in {@code golden/outputs}. Each cluster has one voter,
 * so no output depends on an election. The unusual ids separate its threads from those of other tests.
 *
 * <p>{@code -Doutputs.rewrite=true} rewrites the files and fails once, so that you review them.
 */
class GoldenOutputsTest {
    private static final Path FOLDER = Path.of("src/test/resources/golden/outputs");
    private static final boolean REWRITES = Boolean.getBoolean("outputs.rewrite");
    private static final Pattern STARTED_ON_DEMAND = Pattern.compile("callback|events|resolve|agent-disk|hostlog");

    /** Matches an incarnation, the revision of a layout, and the commands per second of a group. */
    private static final Pattern VARYING = Pattern.compile(
            "\\b[0-9a-f]{16}\\b|(?<=version=)\\d+(?= groups)" + "|(?<=commands_per_s=)\\S+|(?<=- - - \\d{1,9} )\\S+");

    @TempDir
    Path home;

    private final int redisPort = Ports.free();
    private final int adminPort = Ports.free();
    private final Map<String, String> addresses = Map.of(
            "<redis>", "127.0.0.1:" + redisPort,
            "<admin>", "http://127.0.0.1:" + adminPort,
            "<member>", "127.0.0.1:" + Ports.free(),
            "<down>", "127.0.0.1:" + Ports.free());

    @Test
    void everyCommandKeepsItsHelp() throws IOException {
        assertGolden("help.txt", helpOf(Main.commandLine(Map.of())));
        failIfRewritten();
    }

    @ParameterizedTest
    @CsvSource({"node, n71, --learners=n79=<down>", "host, n72, --groups=2 --replicas=1"})
    void aServerKeepsItsNamesAndReplies(String kind, String id, String options) throws Exception {
        Files.writeString(home.resolve("secret"), "the-secret-of-this-test");
        String[] arguments = expand("--cluster-name=golden --id=" + id + " --cluster=" + id + "=<member> --data=~/data"
                + " --port=" + redisPort + " --admin-port=" + adminPort + " --admin-secret-file=~/secret " + options);
        try (KvServer server = ParsedOptions.of(new ServerCommand(), arguments).start()) {
            awaitGolden(kind + "-names.txt", () -> {
                writeToEachGroup(server.address().getPort()); // idle pools have no threads
                return namesOf(id);
            });
            awaitGolden(kind + "-listings.txt", () -> replay(kind + "-listings.txt"));
            assertGolden(kind + "-changes.txt", replay(kind + "-changes.txt"));
        }
        failIfRewritten();
    }

    private static void writeToEachGroup(int port) {
        for (String request : List.of("SET a 1", "SET b 1")) {
            KvCluster.await(request, () -> RespProbe.ask(port, request).startsWith("+OK"));
        }
    }

    private static Stream<String> helpOf(CommandLine command) {
        return Stream.concat(
                ("$ " + command.getCommandSpec().qualifiedName() + " --help\n"
                                + command.getUsageMessage(CommandLine.Help.Ansi.OFF))
                        .lines(),
                command.getSubcommands().values().stream().flatMap(GoldenOutputsTest::helpOf));
    }

    private Stream<String> namesOf(String id) throws JMException {
        List<String> names = new ArrayList<>();
        InfoParser.fields(RespProbe.ask(redisPort, "INFO"))
                .forEach((name, value) -> names.add("info " + name + " "
                        + String.join(",", InfoParser.parts(value).keySet())));
        HttpAnswer.get(adminPort, "/metrics")
                .body()
                .lines()
                .filter(line -> !line.matches("(#|jvm_|process_).*")) // The JVM decides which of its series exist.
                .forEach(line -> names.add("metric " + line.replaceAll("=\"[^\"]*\"| \\S+$", "")));
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        for (ObjectName bean : beans.queryNames(new ObjectName("io.paxos:*"), null)) {
            if (bean.toString().contains(id)) {
                names.add("jmx " + bean);
                Stream.of(beans.getMBeanInfo(bean).getAttributes())
                        .forEach(each -> names.add("jmx-attribute " + each.getName() + " " + each.getType()));
            }
        }
        Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name ->
                        name.contains(id) && !STARTED_ON_DEMAND.matcher(name).find())
                .forEach(name -> names.add("thread " + name.replaceAll("(-\\d+)+$", "-*")));
        return names.stream().distinct().sorted();
    }

    /** Runs the requests of a file. {@code $} begins a command line, and {@code >} a Redis command. */
    private Stream<String> replay(String file) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(FOLDER.resolve(file))) {
            if (line.startsWith("$ ")) {
                CommandRun run = CommandRun.of(expand(line.substring(2)));
                lines.add(line);
                run.out().lines().forEach(text -> lines.add("out: " + text));
                run.err()
                        .lines()
                        .filter(text -> !text.startsWith("waiting: "))
                        .forEach(text -> lines.add("err: " + text));
                lines.add("exit: " + run.exitCode());
            } else if (line.startsWith("> ")) {
                try (RespSocket client = new RespSocket(redisPort)) {
                    lines.addAll(List.of(line, client.ask(String.join(" ", expand(line.substring(2))))));
                }
            }
        }
        return lines.stream().map(this::normalize);
    }

    private String[] expand(String arguments) {
        return Stream.of(Pattern.compile("<\\w+>")
                        .matcher(arguments)
                        .replaceAll(name -> addresses.get(name.group()))
                        .split(" "))
                .map(word -> word.replace("~", home.toString()))
                .toArray(String[]::new);
    }

    private String normalize(String line) {
        String text = line.replace(home.toString(), "~").replace('\\', '/').replace(LibraryVersion.TEXT, "<version>");
        for (Map.Entry<String, String> address : addresses.entrySet()) {
            text = text.replace(address.getValue(), address.getKey());
        }
        return VARYING.matcher(text.replaceAll(" +", " ")).replaceAll("*");
    }

    /** A server publishes its status periodically, so it may lag behind its first write. */
    private static void awaitGolden(String file, Callable<Stream<String>> output) throws Exception {
        long deadlineNanos = System.nanoTime() + KvHosts.TIMEOUT.toNanos() / (REWRITES ? 20 : 1);
        String actual = textOf(output.call());
        while (!actual.equals(read(file)) && System.nanoTime() - deadlineNanos < 0) {
            KvCluster.pause(100);
            actual = textOf(output.call());
        }
        assertGolden(file, actual.lines());
    }

    private static void assertGolden(String file, Stream<String> lines) throws IOException {
        String actual = textOf(lines);
        if (REWRITES) {
            Files.writeString(FOLDER.resolve(file), actual);
        }
        assertIterableEquals(
                read(file).lines().toList(),
                actual.lines().toList(),
                file + "; -Doutputs.rewrite=true accepts a change");
    }

    private static void failIfRewritten() {
        assertFalse(REWRITES, "the files were rewritten; review the difference");
    }

    private static String read(String file) throws IOException {
        return textOf(Files.readAllLines(FOLDER.resolve(file)).stream());
    }

    private static String textOf(Stream<String> lines) {
        return lines.map(String::stripTrailing).collect(Collectors.joining("\n", "", "\n"));
    }
}
