// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Linux reserves a port for privileged processes, and this process is none. The JDK reports that only as text. */
public final class PrivilegedPortException extends BindException {
    private static final long serialVersionUID = 1L;

    private static final String CAPABILITIES = "CapEff:";
    private static final long CAP_NET_BIND_SERVICE = 1L << 10;

    public PrivilegedPortException(Throwable failure) {
        super(failure.getMessage());
        initCause(failure);
    }

    /** Returns the failure of a bind, as this type if the process may not use the port. */
    public static Throwable classify(int port, Throwable failure) {
        try {
            List<String> setting = Files.readAllLines(Path.of("/proc/sys/net/ipv4/ip_unprivileged_port_start"));
            int firstOpenPort = Integer.parseInt(String.join("", setting));
            boolean isDenied = isDenied(port, firstOpenPort, Files.readAllLines(Path.of("/proc/self/status")));
            return isDenied ? new PrivilegedPortException(failure) : failure;
        } catch (IOException | NumberFormatException otherSystem) {
            return failure;
        }
    }

    static boolean isDenied(int port, int firstOpenPort, List<String> processStatus) {
        return port > 0
                && port < firstOpenPort
                && processStatus.stream()
                        .filter(line -> line.startsWith(CAPABILITIES))
                        .map(line -> Long.parseUnsignedLong(
                                line.substring(CAPABILITIES.length()).strip(), 16))
                        .anyMatch(capabilities -> (capabilities & CAP_NET_BIND_SERVICE) == 0);
    }
}
