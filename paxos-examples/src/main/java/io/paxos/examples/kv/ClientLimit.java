// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.resp.Decimal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits the number of Redis clients, so that their sockets leave enough file descriptors for the log. */
final class ClientLimit {

    private static final Logger LOG = LoggerFactory.getLogger(ClientLimit.class);

    /** Descriptors reserved for the JVM, the log, snapshots, member connections, and clients that are being refused. */
    private static final int RESERVED_MIN = 112;

    private static final String LABEL = "Max open files";

    private ClientLimit() {}

    /**
     * Returns the maximum number of clients for this process. If the system does not report its limit of open files,
     * the result is {@link KvListener#CLIENTS_MAX}.
     */
    static int ofThisProcess() {
        try {
            int clients = of(Files.readAllLines(Path.of("/proc/self/limits")));
            if (clients < KvListener.CLIENTS_MAX) {
                LOG.warn("the limit of open files allows only {} Redis clients; raise it with ulimit -n", clients);
            }
            return clients;
        } catch (IOException e) {
            LOG.debug("cannot read the limit of open files: {}", e.toString());
            return KvListener.CLIENTS_MAX;
        }
    }

    /**
     * Computes the maximum number of clients from the lines of {@code /proc/self/limits}. At least an eighth of the
     * file descriptors stays reserved for other uses.
     */
    static int of(List<String> limits) {
        long files = limits.stream()
                .filter(line -> line.startsWith(LABEL))
                .map(line -> line.substring(LABEL.length()).strip().split(" ", 2)[0])
                .flatMapToLong(soft -> Decimal.parse(soft).stream())
                .findFirst()
                .orElse(Long.MAX_VALUE);
        long clients = Math.max(files / 8, files - Math.max(RESERVED_MIN, files / 8));
        return (int) Math.min(KvListener.CLIENTS_MAX, clients);
    }
}
