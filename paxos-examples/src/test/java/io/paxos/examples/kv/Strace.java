// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assumptions.abort;

import io.paxos.build.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Uses {@code strace} to fail or delay the system calls of one thread in a running process. */
final class Strace implements AutoCloseable {

    private static final long END_SECONDS = 30;

    /** The kernel's limit for the length of a thread name. How a longer name is shortened depends on the JDK. */
    private static final int NAME_CHARS = 15;

    private final Process process;
    private final Path calls;

    private Strace(Process process, Path calls) {
        this.process = process;
        this.calls = calls;
    }

    /** Skips the test if strace is missing or is not allowed to attach to another process. */
    static void skipUnlessUsable() {
        Tools.skipUnlessOnLinux();
        if (!Tools.run("strace", "-V").isFine()) {
            Prerequisites.missing("strace is not installed; run .ci/install");
        }
        Process sleeper = null;
        try {
            sleeper = new ProcessBuilder("sleep", "60").start();
            Tools.Run tried = Tools.run(
                    "timeout", "--signal=TERM", "0.5", "strace", "-p", "" + sleeper.pid(), "-e", "trace=fdatasync");
            if (!tried.output().contains("attached")) {
                abort("strace may not attach to another process here: " + tried.output());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            if (sleeper != null) {
                KvCluster.kill(sleeper);
            }
        }
    }

    /**
     * Attaches to a server's journal thread, and waits until strace confirms the attachment.
     *
     * @param node the server's node id, such as {@code n1}
     * @param call the system call, such as {@code fdatasync}
     * @param injected the fault in the syntax of {@code strace}, such as {@code error=EIO:when=1}
     * @param directory receives the output files of {@code strace}
     */
    static Strace attach(ProcessHandle server, String node, String call, String injected, Path directory) {
        try {
            Path calls = Files.createTempFile(directory, "calls-", ".txt");
            Path said = Files.createTempFile(directory, "strace-", ".txt");
            Process process = new ProcessBuilder(
                            "strace",
                            "-p",
                            threadOf(server, "paxos-" + node + "-journal"),
                            "-o",
                            calls.toString(),
                            "-e",
                            "trace=" + call,
                            "-e",
                            "inject=" + call + ":" + injected)
                    .redirectErrorStream(true)
                    .redirectOutput(said.toFile())
                    .start();
            Strace strace = new Strace(process, calls);
            try {
                KvCluster.await("strace at " + node, () -> text(said).contains("attached"));
            } catch (AssertionError never) {
                strace.close();
                throw new AssertionError(text(said), never);
            }
            return strace;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String threadOf(ProcessHandle server, String name) throws IOException {
        String whole = name.substring(0, Math.min(NAME_CHARS, name.length()));
        // The JDK keeps the first seven and the last six characters of a long name.
        String ends = name.substring(0, 7) + ".." + name.substring(name.length() - 6);
        Path threads = Path.of("/proc", "" + server.pid(), "task");
        try (Stream<Path> all = Files.list(threads)) {
            for (Path thread : all.toList()) {
                String short15 = nameOf(thread);
                if (short15.equals(whole) || short15.equals(ends)) {
                    return thread.getFileName().toString();
                }
            }
        }
        throw new AssertionError("process " + server.pid() + " has no thread " + name);
    }

    /** Returns the name of a thread, or an empty text if the thread ended after the listing. */
    private static String nameOf(Path thread) throws IOException {
        try {
            return Files.readString(thread.resolve("comm")).strip();
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
            return "";
        }
    }

    /** Returns the traced calls, one per line, without the lines about signals and exits. */
    List<String> calls() {
        return text(calls)
                .lines()
                .filter(line -> !line.startsWith("+++") && !line.startsWith("---"))
                .toList();
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Detaches from the thread, which then continues normally. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                KvCluster.kill(process);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
