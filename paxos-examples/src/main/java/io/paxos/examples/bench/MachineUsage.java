// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The cumulative resource usage of the whole machine, from {@code /proc}. NaN marks an unavailable value.
 *
 * @param busyMicros the busy time of all processors
 * @param deviceBytes the bytes that all processes wrote to a directory's block device
 */
record MachineUsage(double busyMicros, double deviceBytes) {

    /** The time unit of {@code /proc/stat} (one USER_HZ tick) on common platforms. */
    private static final double MICROS_PER_TICK = 10_000;

    private static final int SECTOR_BYTES = 512;
    private static final int SECTORS_WRITTEN_COLUMN = 9;

    static MachineUsage of(Path directory) {
        return new MachineUsage(readBusyMicros(), readDeviceBytes(directory));
    }

    private static double readBusyMicros() {
        try {
            String[] fields =
                    Files.readAllLines(Path.of("/proc/stat")).get(0).trim().split("\\s+", -1);
            double ticks = 0;
            // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
            for (int i = 1; i <= 8; i++) {
                boolean isIdle = i == 4 || i == 5;
                ticks += isIdle ? 0 : Double.parseDouble(fields[i]);
            }
            return ticks * MICROS_PER_TICK;
        } catch (IOException | RuntimeException e) {
            return Double.NaN;
        }
    }

    private static double readDeviceBytes(Path directory) {
        try {
            long device = ((Number) Files.getAttribute(directory, "unix:dev")).longValue();
            long major = device >> 8 & 0xfff;
            long minor = (device & 0xff) | (device >> 12 & 0xfff00);
            List<String> lines = Files.readAllLines(Path.of("/proc/diskstats"));
            for (String line : lines) {
                String[] fields = line.trim().split("\\s+", -1);
                if (Long.parseLong(fields[0]) == major && Long.parseLong(fields[1]) == minor) {
                    return Double.parseDouble(fields[SECTORS_WRITTEN_COLUMN]) * SECTOR_BYTES;
                }
            }
            return Double.NaN;
        } catch (IOException | RuntimeException e) {
            return Double.NaN;
        }
    }
}
