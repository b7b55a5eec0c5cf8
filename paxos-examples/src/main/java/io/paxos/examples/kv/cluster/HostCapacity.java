// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.transport.netty.internal.guard.OpenFiles;
import java.util.Optional;

/**
 * Checks whether a process can run its share of the replicas. The number of groups never falls, so a founding must
 * not begin otherwise. The costs are those of idle replicas, with a small reserve.
 *
 * @param openFiles the limit of open files
 * @param heapBytes the maximum size of the heap
 */
public record HostCapacity(long openFiles, long heapBytes) {

    private static final int FILES_OF_PROCESS = 64;
    private static final int FILES_PER_HOST = 2;
    private static final int FILES_PER_LOG = 6;
    private static final int FILES_PER_STORE = 10;

    /** The logs of a host share a pool of open files. */
    private static final int FILES_OF_LOGS_MAX = 2_200;

    private static final long HEAP_BYTES_OF_PROCESS = 16 << 20;
    private static final long HEAP_BYTES_PER_REPLICA = 64 << 10;

    public static HostCapacity ofThisProcess() {
        return new HostCapacity(OpenFiles.limit(), Runtime.getRuntime().maxMemory());
    }

    /** Returns the limit that is too low, with the value that it needs. */
    public Optional<String> shortage(int replicas, int hosts, boolean isOnDisk) {
        long ownFiles = FILES_OF_PROCESS
                + (long) FILES_PER_HOST * hosts
                + Math.min(FILES_OF_LOGS_MAX, replicas * FILES_PER_LOG)
                + (isOnDisk ? (long) replicas * FILES_PER_STORE : 0);
        long neededFiles = ownFiles + ownFiles / 7; // ClientLimit gives the clients at least an eighth
        if (neededFiles > openFiles) {
            return Optional.of(replicas + " replicas on this host need " + neededFiles
                    + " open files, but the limit is " + openFiles + "; raise it with ulimit -n or LimitNOFILE");
        }
        long neededBytes = HEAP_BYTES_OF_PROCESS + replicas * HEAP_BYTES_PER_REPLICA;
        if (neededBytes > heapBytes) {
            return Optional.of(replicas + " replicas on this host need a heap of " + (((neededBytes - 1) >> 20) + 1)
                    + " MiB besides the keys, but it has " + (heapBytes >> 20) + " MiB; raise it with -Xmx");
        }
        return Optional.empty();
    }
}
