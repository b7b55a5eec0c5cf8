// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import io.paxos.internal.base.log.Loggers;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;

/**
 * Reads this process's limit of open files. The JDK reports it only through a module that is not part of Java SE, so
 * this class asks Linux first. Windows has no such limit.
 */
public final class OpenFiles {
    private static final Logger LOG = Loggers.of(OpenFiles.class);
    private static final String LABEL = "Max open files";

    private OpenFiles() {}

    /** Returns the limit, or {@code Long.MAX_VALUE} if the system has none or does not report it. */
    public static long limit() {
        return limit(Path.of("/proc/self/limits"));
    }

    static long limit(Path limitsFile) {
        try {
            return limitIn(Files.readAllLines(limitsFile));
        } catch (IOException missing) { // as on macOS
            return limitFromJdk();
        }
    }

    private static long limitFromJdk() {
        try {
            Class<?> unix = Class.forName("com.sun.management.UnixOperatingSystemMXBean");
            Object system = ManagementFactory.getOperatingSystemMXBean();
            long limit = unix.isInstance(system)
                    ? (Long) unix.getMethod("getMaxFileDescriptorCount").invoke(system)
                    : 0;
            return limit > 0 ? limit : Long.MAX_VALUE;
        } catch (ReflectiveOperationException e) {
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
