// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.paxos.build.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

/** Compares the manifest, the systemd unit and the Dockerfile under {@code docs} with the server. */
class DeploymentFilesTest {

    private static final Path UNIT = Path.of("../docs/paxos-kv.service");

    @Test
    void serverAcceptsTheManifest() throws IOException {
        Manifest manifest = new Manifest();
        ParseResult options = parse(manifest.environment(2, "10.0.0.9"), manifest.command());

        assertEquals("n2", textOf(options, "--id"));
        assertEquals("10.0.0.9:7101", textOf(options, "--advertise"));
        assertEquals("0.0.0.0:" + manifest.port("members"), textOf(options, "--listen"));
        assertEquals(manifest.port("redis"), options.matchedOptionValue("--port", 0));
        assertEquals(manifest.port("admin"), options.matchedOptionValue("--admin-port", 0));
        assertEquals(manifest.mountPath("data") + "/node", textOf(options, "--data"));
        assertEquals(manifest.mountPath("secrets") + "/users.txt", textOf(options, "--users"));
        assertEquals(manifest.mountPath("secrets") + "/cluster.secret", textOf(options, "--cluster-secret-file"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubernetes.yaml", "kubernetes-spring.yaml", "Dockerfile", "paxos-kv.service"})
    void noFileOpensAPort(String file) throws IOException {
        String text = Files.readString(Path.of("../docs", file));

        assertFalse(
                Pattern.compile("(?i)protected.mode|(member|client).tls|tls.?(mode|optional)|open.?to.?all")
                        .matcher(text)
                        .find(),
                text);
    }

    @Test
    void manifestLetsVotersMeetBeforeTheyAreReady() throws IOException {
        Manifest manifest = new Manifest();

        assertEquals("Parallel", manifest.text("StatefulSet/spec/podManagementPolicy"));
        assertEquals(manifest.text("StatefulSet/spec/serviceName"), manifest.text("Service/metadata/name"));
        assertEquals("true", manifest.text("Service/spec/publishNotReadyAddresses"));
        assertEquals("1", manifest.text("StatefulSet/spec/ordinals/start"));
    }

    @Test
    void onlyEvictionsWithinTheBudgetUpdateAPod() throws IOException {
        Manifest manifest = new Manifest();

        assertEquals("OnDelete", manifest.text("StatefulSet/spec/updateStrategy/type"));
        assertEquals("1", manifest.text("PodDisruptionBudget/spec/maxUnavailable"));
        assertEquals(
                manifest.text("StatefulSet/spec/template/metadata/labels"),
                manifest.text("PodDisruptionBudget/spec/selector/matchLabels"));
        assertEquals("/admitted", manifest.text(Manifest.CONTAINER + "readinessProbe/httpGet/path"));
        assertTrue(manifest.text(Manifest.CONTAINER + "image").matches(".+:(?!latest).+"));
        assertEquals("{}", manifest.text(Manifest.POD + "volumes/0/emptyDir"));
    }

    @Test
    void imageHasTheJarAndTheUserOfTheManifest() throws IOException {
        Manifest manifest = new Manifest();
        String image = Files.readString(Path.of("../docs/Dockerfile"));
        List<String> command = manifest.command();

        assertTrue(image.contains('"' + command.get(command.indexOf("-jar") + 1) + '"'), image);
        assertTrue(image.contains("USER " + manifest.text(Manifest.POD + "securityContext/runAsUser") + ":"), image);
    }

    @Test
    void onlyTheImageAndItsManifestUseTheClassArchiveThatItCreates() throws IOException {
        String creation = ClassArchive.creation();
        assertTrue(creation.contains("-XX:ArchiveClassesAtExit=" + ClassArchive.FILE + " "), creation);
        List<String> server =
                List.of(creation.substring(0, creation.indexOf(';')).split(" +", -1));
        String[] arguments =
                server.subList(server.indexOf("server"), server.size()).toArray(String[]::new);
        ParseResult options =
                Main.commandLine(Map.of(), arguments).parseArgs(arguments).subcommand();
        assertTrue(creation.endsWith("rm -rf " + textOf(options, "--data")), creation);

        String use = "-XX:SharedArchiveFile=" + ClassArchive.FILE;
        assertTrue(new Manifest().command().contains(use));
        assertFalse(
                Files.readString(UNIT).contains("SharedArchiveFile"),
                "no step of the unit creates an archive, and a missing one turns class data sharing off");
        assertTrue(Files.readString(Path.of("../docs/Dockerfile")).contains('"' + use + '"'));
    }

    @Test
    void serverAcceptsTheUnitWithItsExample() throws IOException {
        String unit = Files.readString(UNIT).replace("\\\n  ", "");
        Map<String, String> environment = new HashMap<>();
        Pattern.compile("(PAXOS_KV_\\w+)=(.*)")
                .matcher(unit)
                .results()
                .forEach(variable -> environment.put(variable.group(1), variable.group(2)));
        String start = unit.lines()
                .filter(line -> line.startsWith("ExecStart="))
                .findFirst()
                .orElseThrow();

        ParseResult options = parse(environment, List.of(start.split(" ", -1)));
        assertEquals("/var/lib/paxos-kv/data", textOf(options, "--data"));
        assertEquals("/etc/paxos-kv/cluster.secret", textOf(options, "--cluster-secret-file"));
        assertTrue(unit.lines().toList().contains("RestartPreventExitStatus=2 " + LastingFailure.EXIT_CODE));
    }

    @Test
    void imageServesPublishedPortsAndKeepsItsDataInAVolume() throws IOException {
        String image = Files.readString(Path.of("../docs/Dockerfile"));
        Map<String, String> environment = new HashMap<>();
        Pattern.compile("(PAXOS_KV_\\w+)=(\\S+)")
                .matcher(image)
                .results()
                .forEach(variable -> environment.put(variable.group(1), variable.group(2)));
        environment.putAll(Map.of("PAXOS_KV_ID", "n1", "PAXOS_KV_CLUSTER", "n1=a:7101", "PAXOS_KV_PORT", "7001"));
        ParseResult options = parse(environment, List.of("-jar", "paxos-kv.jar", "server"));

        assertEquals("0.0.0.0", textOf(options, "--host"));
        assertEquals("/data/node", textOf(options, "--data"));
        assertTrue(image.lines().toList().contains("VOLUME /data"), image);
    }

    @Test
    void unitLeavesTheHeapToTheEnvironmentFile() throws IOException {
        List<String> settings = Files.readAllLines(UNIT).stream()
                .filter(line -> !line.startsWith("#") && line.contains("-Xmx"))
                .toList();

        assertEquals(List.of("Environment=JDK_JAVA_OPTIONS=-Xmx1g"), settings);
    }

    @Test
    void systemdAcceptsTheUnit() {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/java")), "the unit starts /usr/bin/java, which is missing here");
        if (!Tools.run("systemd-analyze", "--version").isFine()) {
            Prerequisites.missing("systemd-analyze is not installed; run .ci/install");
        }
        Tools.Run run = Tools.run("systemd-analyze", "verify", UNIT.toString());

        // An unknown key is only a warning. Warnings about the machine's own units do not count.
        assertTrue(run.isFine() && !run.output().contains("paxos-kv"), run::toString);
    }

    /** Parses the words after the jar, and asserts that each variable has set an option. */
    private static ParseResult parse(Map<String, String> environment, List<String> command) {
        String[] arguments =
                command.subList(command.indexOf("-jar") + 2, command.size()).toArray(String[]::new);
        ParseResult options =
                Main.commandLine(environment, arguments).parseArgs(arguments).subcommand();
        long variables = environment.entrySet().stream()
                .filter(variable -> variable.getKey().startsWith(OptionVariables.PREFIX))
                .filter(variable ->
                        !OptionVariablesTest.SERVICE_LINKS.entrySet().contains(variable))
                .count();
        assertEquals(variables, options.matchedOptions().size());
        return options;
    }

    private static String textOf(ParseResult options, String option) {
        return options.matchedOption(option).originalStringValues().get(0);
    }
}
