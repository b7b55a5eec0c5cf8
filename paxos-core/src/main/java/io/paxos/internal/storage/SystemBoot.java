// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Identifies the current run of the operating system. */
final class SystemBoot {

    /** Changes with each boot. It is 0 on systems other than Linux. */
    static final long ID = read(Path.of("/proc/sys/kernel/random/boot_id"));

    private SystemBoot() {}

    static long read(Path file) {
        try {
            UUID id = UUID.fromString(Files.readString(file).strip());
            return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
        } catch (IOException | IllegalArgumentException | SecurityException unknown) {
            return 0;
        }
    }
}
