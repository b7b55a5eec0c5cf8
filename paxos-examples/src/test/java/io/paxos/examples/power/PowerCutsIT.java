// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.power;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.Prerequisites;
import io.paxos.examples.kv.Tools;
import io.paxos.examples.power.PowerCutPlay.CutScenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts the power of three virtual machines under load, and checks every acknowledged write. Only {@code -Ppower-cuts}
 * runs this class. See docs/reference/power-cuts.md.
 */
@Tag("power")
@Timeout(value = 12, unit = TimeUnit.HOURS) // Each step has its own deadline, and the caller chooses the rounds.
class PowerCutsIT {
    private static final List<String> ISOLATED =
            List.of("unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc");
    private static final Path KERNEL = Path.of("target", "guest-kernel").toAbsolutePath();
    private static final long SEED = Long.getLong("power.seed", new Random().nextLong());
    private static final int ROUNDS = Integer.getInteger("power.rounds", 2);

    @TempDir
    private static Path image;

    /** Keeps the consoles and the disks of a failed test. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path home;

    @BeforeAll
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    static void buildImage() throws IOException, InterruptedException {
        Tools.Run probe = Tools.run(
                isolated("ip", "tuntap", "add", "probe", "mode", "tap").toArray(String[]::new));
        if (!probe.isFine()) {
            Prerequisites.missing("it needs root, iproute2, Linux namespaces and /dev/net/tun: " + probe.output());
        }
        if (!Files.isDirectory(KERNEL)
                || !Tools.run("qemu-system-x86_64", "--version").isFine()) {
            Prerequisites.missing("QEMU or the guests' kernel is not installed; run .ci/install power-cuts");
        }
        String jar = System.getProperty("kv.jar", "");
        if (jar.isEmpty()) {
            Prerequisites.missing("the property kv.jar is not set; run the test with mvn verify -Ppower-cuts");
        }
        List<String> build = List.of(
                "bash",
                "src/test/resources/power-cuts/build-image",
                image.toString(),
                KERNEL.toString(),
                System.getProperty("java.home"),
                Path.of(jar).toAbsolutePath().toString());
        assertEquals(0, run(build), "the exit code of build-image");
    }

    @Test
    void oneLogKeepsEveryAcknowledgedWrite() throws Exception {
        assertOutcome(0, CutScenario.ONE_LOG, "ext4");
    }

    @Test
    void groupsKeepEveryAcknowledgedWrite() throws Exception {
        assertOutcome(0, CutScenario.GROUPS, "xfs");
    }

    @Test
    void membershipChangesKeepEveryAcknowledgedWrite() throws Exception {
        assertOutcome(0, CutScenario.MEMBERSHIP, "ext4");
    }

    @Test
    void serversWithoutForcesLoseAcknowledgedWrites() throws Exception {
        assertOutcome(PowerCutPlay.LOST_WRITES, CutScenario.WITHOUT_FORCES, "ext4");
    }

    private void assertOutcome(int exitCode, CutScenario scenario, String filesystem)
            throws IOException, InterruptedException {
        System.out.println(
                "PowerCutsIT: " + scenario + " on " + filesystem + ", -Dpower.seed=" + SEED + ", files in " + home);
        List<String> play = isolated(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx1g",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                PowerCutPlay.class.getName(),
                scenario.name(),
                image.toString(),
                home.toString(),
                filesystem,
                Long.toString(SEED),
                Integer.toString(ROUNDS));
        assertEquals(exitCode, run(play), "the exit code of the scenario; its consoles and disks are in " + home);
    }

    /** Prints the program's lines while it runs, and returns its exit code. */
    private static int run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread printer = new Thread(() -> process.inputReader().lines().forEach(System.out::println));
        printer.start();
        try {
            int exitCode = process.waitFor();
            printer.join();
            return exitCode;
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static List<String> isolated(String... command) {
        List<String> all = new ArrayList<>(ISOLATED);
        all.addAll(List.of(command));
        return all;
    }
}
