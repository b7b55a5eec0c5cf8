// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads this process's limit of open files. The JDK reports it only through a module that is not part of Java SE. */
public final class OpenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);
    private static final String LABEL = "Max open files";

    private OpenFiles() {}

    /** Returns the limit, or {@code Long.MAX_VALUE} if the system has none or does not report it. */
    public static long limit() {
        try {
            return limitIn(Files.readAllLines(Path.of("/proc/self/limits")));
        } catch (IOException e) {
            LOG.debug("cannot read the limit of open files: {}", e.toString());
            return Long.MAX_VALUE;
        }
    }

    /** Finds the limit in the lines of {@code /proc/self/limits}. */
    public static long limitIn(List<String> limits) {
        return limits.stream()
                .filter(line -> line.startsWith(LABEL))
                .map(line -> line.substring(LABEL.length()).strip().split(" ", 2)[0])
                .filter(soft -> soft.matches("[0-9]{1,18}"))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
