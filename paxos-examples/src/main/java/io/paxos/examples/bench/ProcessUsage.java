// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The cumulative resource usage of a process. NaN marks an unavailable value.
 *
 * @param cpuMicros the user and system time of all threads, including compiler and garbage collector
 * @param writtenBytes the bytes that the process wrote to storage
 * @param residentBytes its current resident memory
 */
public record ProcessUsage(double cpuMicros, double writtenBytes, double residentBytes) {

    private static final double NANOS_PER_MICRO = 1e3;
    private static final double KIB = 1_024;

    /** Samples a process of the same user. */
    static ProcessUsage of(ProcessHandle process) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        return new ProcessUsage(
                process.info()
                        .totalCpuDuration()
                        .map(Duration::toNanos)
                        .map(nanos -> nanos / NANOS_PER_MICRO)
                        .orElse(Double.NaN),
                readField(proc.resolve("io"), "write_bytes:"),
                readResidentBytes(proc));
    }

    /** Returns the resident memory of the process with this directory in {@code /proc}, or NaN if it is unknown. */
    public static double readResidentBytes(Path proc) {
        return readField(proc.resolve("status"), "VmRSS:") * KIB;
    }

    private static double readField(Path file, String name) {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith(name))
                    .findFirst()
                    .map(line ->
                            Double.parseDouble(line.substring(name.length()).replaceAll("[^0-9]", "")))
                    .orElse(Double.NaN);
        } catch (IOException | NumberFormatException e) {
            return Double.NaN;
        }
    }
}
