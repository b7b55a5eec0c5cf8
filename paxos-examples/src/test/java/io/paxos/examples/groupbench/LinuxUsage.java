// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static java.lang.Integer.parseInt;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the use of resources from {@code /proc}. */
final class LinuxUsage {
    private static final double MICROS_PER_TICK = 10_000;

    private LinuxUsage() {}

    static void addMachineTime(Measures totals) throws IOException {
        double[] micros = microsOf(Files.readAllLines(Path.of("/proc/stat")).get(0), 1, 9);
        totals.add("machine_us", Arrays.stream(micros).sum())
                .add("free_us", micros[3] + micros[4])
                .add("steal_us", micros[7]);
    }

    static void addProcessTime(Measures totals, String role, WorkerProcess worker) throws IOException {
        String stat = Files.readString(fileOf(worker, "stat"));
        double[] micros = microsOf(stat.substring(stat.lastIndexOf(')') + 2), 11, 13);
        totals.add(role + "_us", micros[0] + micros[1]).add(role + "_kernel_us", micros[1]);
    }

    static void addSize(Measures totals, WorkerProcess worker) throws IOException {
        List<String> status = List.of(Files.readString(fileOf(worker, "status")).split("\\s+"));
        totals.add("rss_mib", parseInt(status.get(status.indexOf("VmRSS:") + 1)) / 1024.0);
        totals.add("threads", parseInt(status.get(status.indexOf("Threads:") + 1)));
        try (Stream<Path> files = Files.list(fileOf(worker, "fd"))) {
            totals.add("files", files.count());
        }
    }

    /** Counts the system calls of the processes with {@code perf}, which needs root. */
    static double countCallsPerSecond(List<WorkerProcess> workers, int seconds) throws IOException {
        String pids =
                workers.stream().map(worker -> "" + worker.process().pid()).collect(Collectors.joining(","));
        Process perf = new ProcessBuilder(
                        "perf", "stat", "-x", ",", "-e", "raw_syscalls:sys_enter", "-p", pids, "sleep", "" + seconds)
                .redirectErrorStream(true)
                .start();
        String output = new String(perf.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!output.matches("(?s)\\d+,.*")) {
            throw new IOException("perf has not counted the system calls: " + output);
        }
        return Double.parseDouble(output.substring(0, output.indexOf(','))) / seconds;
    }

    private static Path fileOf(WorkerProcess worker, String name) {
        return Path.of("/proc/" + worker.process().pid(), name);
    }

    private static double[] microsOf(String line, int fromField, int toField) {
        return Arrays.stream(line.split(" +"), fromField, toField)
                .mapToDouble(ticks -> Double.parseDouble(ticks) * MICROS_PER_TICK)
                .toArray();
    }
}
