// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.counter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.simulation.StateMachineCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the smallest example stays short and works. */
class CounterTest {

    private static final Path SOURCE = Path.of("src/main/java/io/paxos/examples/counter/Counter.java");

    @TempDir
    Path temporary;

    /** Imports, comments and blank lines do not count. */
    @Test
    void wholeCounterFitsIn35LinesOfCode() throws IOException {
        long lines = Files.readAllLines(SOURCE).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("import ") && !line.startsWith("/"))
                .count();
        assertTrue(lines < 35, "lines of code: " + lines);
    }

    @Test
    void nodesCountTogether() throws Exception {
        assertEquals(
                List.of("n1 counts 1", "n2 counts 2", "n3 counts 3", "n1 counts 4", "n2 counts 5", "n3 counts 6"),
                run().lines().toList());
    }

    /** The counter ignores the bytes of a command, so it needs no {@code validate}. */
    @Test
    void noCommandCanStopTheCounter() {
        StateMachineCheck.of(Counter::new, new CounterWorkload()).assertSurvivesMalformedCommands();
    }

    /** Runs the example in its own JVM, with its data in the test's temporary directory. */
    private String run() throws Exception {
        Path out = temporary.resolve("out");
        Path err = temporary.resolve("err");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-Dlogback.configurationFile=logback.xml", // Logs to the error stream.
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Counter.class.getName())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        boolean ended = process.waitFor(60, TimeUnit.SECONDS);
        if (!ended) {
            process.destroyForcibly().waitFor();
        }
        assertEquals(0, process.exitValue(), () -> text(err));
        return text(out);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
