// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.paxos.build.Prerequisites;
import io.paxos.examples.kv.Tools;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies both manifests to a real control plane, and plays the manual's procedures under load. It prints how long each
 * step takes, but asserts no time. See {@link KubernetesPlay}.
 */
@Tag("slow")
class KubernetesIT {
    private static final List<String> ISOLATED =
            List.of("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc");
    private static final String PROBE = "ip link add pods type bridge; ip link add pod type veth;"
            + " setpriv --no-new-privs chroot --userspec=10001:10001 / true";
    private static final int LOG_LINES_MAX = 60;

    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(strings = {"shop", "memory"})
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theClusterSurvivesAnUpdateAndEachFailureOfThePage(String application) throws Exception {
        play(application, "short");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "memory", "disk"})
    @Tag("thorough")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theClusterAlsoSurvivesADrainAndChangesItsSize(String application) throws Exception {
        play(application, "full");
    }

    private void play(String application, String length) throws IOException, InterruptedException {
        Tools.Run probe = Tools.run(isolated("sh", "-ec", PROBE).toArray(String[]::new));
        if (!probe.isFine()) {
            abort("it needs root, iproute2 and Linux namespaces: " + probe.output());
        }
        String jar = System.getProperty("kv.jar", "");
        if (jar.isEmpty()) {
            Prerequisites.missing("the property kv.jar is not set; run the test with mvn verify");
        }
        if (!Files.isExecutable(ControlPlane.PROGRAMS.resolve("kube-apiserver"))) {
            Prerequisites.missing("the control plane of Kubernetes is not installed; run .ci/install");
        }
        Path output = home.resolve("play.log");
        Process play = new ProcessBuilder(isolated(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        KubernetesPlay.class.getName(),
                        home.toString(),
                        Path.of(jar).toAbsolutePath().toString(),
                        application,
                        length))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(play.waitFor(19, TimeUnit.MINUTES), this::logs);
        } finally {
            play.destroyForcibly().waitFor();
        }
        assertEquals(0, play.exitValue(), this::logs);
        System.out.print("KubernetesIT, " + application + ":\n" + Files.readString(output));
    }

    private static List<String> isolated(String... command) {
        List<String> all = new ArrayList<>(ISOLATED);
        all.addAll(List.of(command));
        return all;
    }

    private String logs() {
        var text = new StringBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(home, "*.log")) {
            for (Path file : files) {
                List<String> lines = Files.readAllLines(file);
                text.append(file.getFileName()).append(":\n");
                lines.stream()
                        .skip(Math.max(0, lines.size() - LOG_LINES_MAX))
                        .forEach(line -> text.append(line + "\n"));
            }
        } catch (IOException failed) {
            text.append(failed);
        }
        return text.toString();
    }
}
