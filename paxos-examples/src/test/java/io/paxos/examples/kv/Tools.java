// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/** Runs external programs that tests need and that may not be installed. */
public final class Tools {

    private static final long END_SECONDS = 120;

    private Tools() {}

    /**
     * The result of a program.
     *
     * @param exitCode the exit code, or -1 if the program could not be started
     * @param output its standard output and standard error
     */
    public record Run(int exitCode, String output) {

        public boolean isFine() {
            return exitCode == 0;
        }
    }

    /** Runs a program, and fails if it does not exit within two minutes. */
    public static Run run(String... command) {
        Path output = null;
        try {
            output = Files.createTempFile("paxos-kv-tool", ".txt");
            Process process = new ProcessBuilder(List.of(command))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor(END_SECONDS, TimeUnit.SECONDS);
                throw new AssertionError(String.join(" ", command) + " did not end within " + END_SECONDS + " s");
            }
            return new Run(
                    process.exitValue(),
                    Files.readString(output, StandardCharsets.UTF_8).strip());
        } catch (IOException none) {
            return new Run(-1, String.valueOf(none.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } finally {
            delete(output);
        }
    }

    private static void delete(Path file) {
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a program that must succeed. */
    public static void must(String... command) {
        Run run = run(command);
        if (!run.isFine()) {
            throw new AssertionError(String.join(" ", command) + ": exit code " + run.exitCode + ": " + run.output);
        }
    }

    /** Runs a tool such as {@code javac} in this JVM. The tool must succeed. */
    public static void runJdkTool(String name, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        if (ToolProvider.findFirst(name).orElseThrow().run(writer, writer, arguments) != 0) {
            throw new AssertionError(name + " failed: " + output);
        }
    }

    /** Returns the part of the test class path whose jar names begin with one of these regular expressions. */
    static String libraries(String... names) {
        String pattern = "(" + String.join("|", names) + ")-.*\\.jar";
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> new File(entry).getName().matches(pattern))
                .collect(Collectors.joining(File.pathSeparator));
    }

    public static void skipUnlessOnLinux() {
        assumeTrue(OS.LINUX.isCurrentOs(), () -> "it needs Linux, and this is " + System.getProperty("os.name"));
    }
}
