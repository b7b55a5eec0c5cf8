// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.internal.guard.OpenFiles;
import org.slf4j.Logger;

/** Limits the number of Redis clients, so that their sockets leave enough file descriptors for the log. */
public final class ClientLimit {

    private static final Logger LOG = Loggers.of(ClientLimit.class);

    /** Descriptors reserved for the JVM, the log, snapshots, member connections, and clients that are being refused. */
    private static final int RESERVED_MIN = 112;

    /** Further descriptors for each replica of a host: its log, its snapshots and its store. */
    private static final int RESERVED_PER_REPLICA = 32;

    private ClientLimit() {}

    /** Returns the maximum number of clients for this process. */
    public static int ofThisProcess(int hostedReplicas) {
        long files = OpenFiles.limit();
        int clients = of(Math.max(files / 8, files - (long) RESERVED_PER_REPLICA * hostedReplicas));
        if (clients < KvListener.CLIENTS_MAX) {
            LOG.warn("the limit of open files allows only {} Redis clients; raise it with ulimit -n", clients);
        }
        return clients;
    }

    /** Returns the maximum number of clients. At least an eighth of the open files stays reserved for other uses. */
    static int of(long files) {
        long clients = Math.max(files / 8, files - Math.max(RESERVED_MIN, files / 8));
        return (int) Math.min(KvListener.CLIENTS_MAX, clients);
    }
}
