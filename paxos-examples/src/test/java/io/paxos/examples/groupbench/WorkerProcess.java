// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Controls a process that runs {@link WorkerCommands}. */
record WorkerProcess(Process process, Path log) {

    static WorkerProcess start(List<String> command, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile()));
        Process process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return new WorkerProcess(process, log);
    }

    void send(Object... words) throws IOException {
        String line = Stream.of(words).map(String::valueOf).collect(Collectors.joining("\t", "", "\n"));
        process.outputWriter(UTF_8).append(line).flush();
    }

    String receive() throws IOException {
        BufferedReader output = process.inputReader(UTF_8);
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(WorkerCommands.ANSWER)) {
                return line.substring(WorkerCommands.ANSWER.length());
            }
        }
        throw new IOException("a process has ended; see " + log);
    }

    String ask(Object... words) throws IOException {
        send(words);
        return receive();
    }

    void signal(String name) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
        if (kill.waitFor() != 0) {
            throw new IOException("a process did not take the signal " + name + "; see " + log);
        }
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
