// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.examples.bench.load.LoadResult;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.load.LoadWatcher;
import io.paxos.examples.cli.DaemonThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Controls a {@link BenchNode} process through its standard input and output. The node exits when this process ends for
 * any reason.
 */
final class NodeProcess {

    private static final long ANSWER_TIMEOUT_SECONDS = 60;
    private static final long EXIT_TIMEOUT_SECONDS = 20;
    private static final long POLL_MILLIS = 50;
    private static final int QUOTED_LOG_LINES = 3;
    private static final LoadWatcher NO_WATCHER = (operations, nanos) -> {};

    /**
     * The status that a node reports.
     *
     * @param leading whether it leads
     * @param ready whether it knows a leader and has caught up
     * @param appliedCommands the number of applied commands
     * @param digest the hash of those commands
     */
    record Status(boolean leading, boolean ready, long appliedCommands, long digest) {

        static Status parse(String words) {
            String[] fields = words.split(" ", -1);
            checkArgument(fields.length == 4, "status: '" + words + "' does not have four fields");
            return new Status(
                    Boolean.parseBoolean(fields[0]),
                    Boolean.parseBoolean(fields[1]),
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]));
        }

        String encode() {
            return leading + " " + ready + " " + appliedCommands + " " + digest;
        }
    }

    final String id;
    private final List<String> command;
    private final Path log;

    private volatile @Nullable Process process;
    private LinkedBlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private volatile LoadWatcher watcher = NO_WATCHER;

    NodeProcess(String id, List<String> command, Path log) {
        this.id = id;
        this.command = List.copyOf(command);
        this.log = log;
    }

    /** Starts or restarts the process. */
    synchronized void start() throws IOException {
        Process newProcess = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        process = newProcess;
        LinkedBlockingQueue<String> newAnswers = new LinkedBlockingQueue<>();
        answers = newAnswers;
        new DaemonThread(() -> readOutput(newProcess, newAnswers), "bench-" + id).start();
    }

    private void readOutput(Process from, LinkedBlockingQueue<String> answerQueue) {
        try (BufferedReader lines = from.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(BenchNode.LINE_PREFIX)) {
                    onLine(line.substring(BenchNode.LINE_PREFIX.length()), answerQueue);
                } else {
                    appendToLog(line);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            // The process has ended. A caller that waits for an answer reports that.
            return;
        }
    }

    /** Appends the JVM's own output to the log, or prints it if the log cannot be written. */
    private void appendToLog(String line) {
        try {
            Files.writeString(log, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            System.err.println(line);
        }
    }

    private void onLine(String line, LinkedBlockingQueue<String> answerQueue) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case BenchNode.LOAD_BEGUN -> watcher.onMeasurementStart();
            case BenchNode.LOAD_PROGRESS -> watcher.onProgress(Long.parseLong(words[1]), Long.parseLong(words[2]));
            case BenchNode.LOAD_ENDED -> watcher.onMeasurementEnd();
            default -> answerQueue.add(line);
        }
    }

    /** @throws IOException if the node does not answer; if it has ended, the message includes the reason */
    synchronized Status status() throws IOException, InterruptedException {
        return Status.parse(ask(BenchNode.STATUS, ANSWER_TIMEOUT_SECONDS));
    }

    /** Returns the heap in use after a full garbage collection. */
    synchronized long usedHeapBytes() throws IOException, InterruptedException {
        return Long.parseLong(ask(BenchNode.HEAP, ANSWER_TIMEOUT_SECONDS));
    }

    /** Returns the node's total JIT compilation time. */
    synchronized long compilationMillis() throws IOException, InterruptedException {
        return Long.parseLong(ask(BenchNode.COMPILATION_TIME, ANSWER_TIMEOUT_SECONDS));
    }

    /** Runs a load inside the node, to its end. */
    synchronized LoadResult runLoad(LoadSpec spec, LoadWatcher listener) throws IOException, InterruptedException {
        watcher = listener;
        try {
            long millis = spec.settleMillis() + spec.spanMillis();
            return LoadResult.parse(ask(
                    BenchNode.LOAD + " " + spec.encode(),
                    TimeUnit.MILLISECONDS.toSeconds(millis) + 2 * ANSWER_TIMEOUT_SECONDS));
        } finally {
            watcher = NO_WATCHER;
        }
    }

    private String ask(String request, long seconds) throws IOException, InterruptedException {
        Process current = requireProcess();
        Writer out = current.outputWriter(StandardCharsets.UTF_8);
        try {
            answers.clear();
            out.write(request + "\n");
            out.flush();
            // Count polls instead of elapsed time, so that suspending the machine does not cause a timeout.
            for (long pollsLeft = TimeUnit.SECONDS.toMillis(seconds) / POLL_MILLIS; pollsLeft > 0; pollsLeft--) {
                String answer = answers.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
                if (answer != null) {
                    return answer;
                }
                if (!current.isAlive() && answers.isEmpty()) {
                    throw new IOException(describeExit());
                }
            }
            throw new IOException(id + " does not answer '" + request + "' after " + seconds + " s");
        } catch (IOException e) {
            if (!current.isAlive()) {
                throw new IOException(describeExit(), e);
            }
            throw e;
        }
    }

    private Process requireProcess() {
        return checkPresent(process, id + " is not started");
    }

    ProcessHandle handle() {
        return requireProcess().toHandle();
    }

    /** Sends SIGKILL without waiting. */
    void kill() {
        Process current = process;
        if (current != null) {
            current.destroyForcibly();
        }
    }

    /** Waits until a killed process has ended. */
    void awaitExit() throws IOException {
        Process current = process;
        try {
            if (current != null && !current.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(id + " (pid " + current.pid() + ") is still running after SIGKILL");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + id + " ends", e);
        }
    }

    /** Explains the end of the process with its last log lines. */
    String describeExit() {
        String logTail;
        try {
            List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("\t")) // stack frames would hide the reason
                    .toList();
            logTail = String.join("; ", lines.subList(Math.max(0, lines.size() - QUOTED_LOG_LINES), lines.size()));
        } catch (IOException e) {
            logTail = "its log cannot be read: " + e;
        }
        return id + " ended" + (logTail.isEmpty() ? "" : ": " + logTail);
    }
}
