// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.Ports;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members of 0.6.0 and of this build update one row in turn, through an upgrade and a rollback. */
@Tag("slow")
@Tag("upgrade")
@Timeout(300)
class TablesUpgradeIT {
    private static final String CURRENT = System.getProperty("java.class.path");
    private static final String TOO_EARLY = "until all members run library 0.7.0 or later, the field secret";

    private final String peers =
            "n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s".formatted(Ports.free(), Ports.free(), Ports.free());
    private final Process[] processes = new Process[3];
    private int count;
    private long auditedTotal;

    @TempDir
    Path root;

    @AfterEach
    void killAll() {
        Stream.of(processes)
                .filter(Objects::nonNull)
                .forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void aRowKeepsItsMeaningOnEachMember() throws Exception {
        String released = releasedClassPath();
        for (int i = 0; i < 3; i++) {
            start(i, released);
        }
        assertEachMemberUpdates("null");

        start(0, CURRENT);
        assertEachMemberUpdates("null");
        String mail = ask(0, "enqueue");
        String early = ask(0, "request 1");
        String refusal = ask(0, "9f2c");
        assertTrue(refusal.contains(TOO_EARLY), refusal);

        start(0, released);
        assertEquals(early, ask(0, "request 1"));
        assertEachMemberUpdates("null");

        for (int i = 0; i < 3; i++) {
            start(i, CURRENT);
            assertEachMemberUpdates("null");
        }
        String answer;
        do {
            answer = ask(0, "9f2c");
        } while (answer.contains(TOO_EARLY));
        assertEquals(nextRow("9f2c"), answer);
        assertEachMemberUpdates("9f2c");
        assertEquals(early, ask(1, "request 1"));
        assertEquals(ask(0, "request 2"), ask(2, "request 2"));
        assertEquals(mail + ": your parcel has arrived", ask(1, "send"));
    }

    @Test
    void noUpdateIsLostUnderLoadWhileEachStepKillsAMember() throws Exception {
        String released = releasedClassPath();
        for (int i = 0; i < 3; i++) {
            start(i, released);
        }
        auditEachMember();

        killAndStart(0, CURRENT);
        killAndStart(0, released);
        for (int i = 0; i < 3; i++) {
            killAndStart(i, CURRENT);
        }
        String answer;
        do {
            answer = ask(0, "9f2c");
        } while (answer.contains(TOO_EARLY));
        assertTrue(answer.endsWith("secret=9f2c]"), answer);
        auditEachMember();
    }

    private void killAndStart(int index, String classPath) throws IOException, InterruptedException {
        processes[index].destroyForcibly().waitFor();
        processes[index] = null;
        start(index, classPath);
        auditEachMember();
    }

    private void auditEachMember() throws IOException {
        for (int i = 0; i < 3; i++) {
            String answer = ask(i, "audit");
            assertTrue(answer.startsWith(ParcelLoad.BALANCES), answer);
            long total = Long.parseLong(answer.substring(ParcelLoad.BALANCES.length()));
            assertTrue(total > auditedTotal, answer + ", after " + auditedTotal);
            auditedTotal = total;
        }
    }

    /** The released server has no tables. They run with Jackson 3, but their compilation needs both versions. */
    private String releasedClassPath() throws IOException {
        Path classes = root.resolve("classes");
        String classPath = String.join(
                File.pathSeparator, ReleasedServer.classPath(), classes.toString(), Tools.libraries("jackson"));
        String jackson2 = Stream.of("databind", "core")
                .map(part -> File.pathSeparator + Path.of("target", "oldest", "jackson-" + part + "-2.15.0.jar"))
                .collect(Collectors.joining());
        Path sources = Path.of("target", "release-" + ReleasedServer.COMMIT, "paxos-core", "src", "main", "java");
        Tools.runJdkTool(
                "javac",
                "-proc:none",
                "-encoding",
                "UTF-8",
                "-d",
                classes.toString(),
                "-cp",
                classPath + jackson2,
                "-sourcepath",
                sources.toString(),
                sources.resolve("io/paxos/tables/TableMachine.java").toString());
        return classPath + File.pathSeparator + ReleasedServer.compile(ParcelService.class, classPath + jackson2);
    }

    private void assertEachMemberUpdates(String secret) throws IOException {
        for (int i = 0; i < 3; i++) {
            assertEquals(nextRow(secret), ask(i, ""));
        }
    }

    private String nextRow(String secret) {
        count++;
        return "Parcel[count=" + count + ", status=On its way, month=MARCH, day=2027-03-01, secret=" + secret + "]";
    }

    private String ask(int index, String secret) throws IOException {
        Writer input = processes[index].outputWriter(UTF_8);
        input.write(secret + "\n");
        input.flush();
        return processes[index]
                .inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith(ParcelService.ANSWER))
                .findFirst()
                .orElseThrow()
                .substring(ParcelService.ANSWER.length());
    }

    private void start(int index, String classPath) throws IOException, InterruptedException {
        if (processes[index] != null) {
            processes[index].getOutputStream().close();
            assertEquals(0, processes[index].waitFor());
        }
        String name = "n" + (index + 1);
        processes[index] = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx256m",
                        "-cp",
                        classPath,
                        (classPath.equals(CURRENT) ? ParcelMails.class : ParcelService.class).getName(),
                        name,
                        root.resolve(name).toString(),
                        peers)
                .redirectError(root.resolve(name + ".log").toFile())
                .start();
    }
}
