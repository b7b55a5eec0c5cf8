// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.kv.LastingFailure;
import io.paxos.examples.kv.redis.Refusals.Limit;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size of the store. A node checks the limit before a command enters the log, because a logged command must
 * take effect on every node. Commands in flight can therefore enlarge the store beyond the limit. Each node checks only
 * the commands of its own clients, so give all nodes the same limit.
 *
 * @param bytesMax maximum size of keys, values and deadlines, with {@link KvStore#ENTRY_OVERHEAD_BYTES} for each entry
 */
public record StoreBound(long bytesMax) {

    /** Returns half of the heap. The other half is for snapshots, the log's cache and garbage. */
    public static StoreBound ofThisHeap() {
        return new StoreBound(Runtime.getRuntime().maxMemory() / 2);
    }

    /**
     * Returns a third of the volume that holds a directory, or will hold it. The remainder is for the log, compactions
     * and a copy for another member.
     */
    public static StoreBound ofVolume(Path absoluteDirectory) throws LastingFailure {
        Path parent = absoluteDirectory.getParent();
        if (parent != null && !Files.exists(absoluteDirectory)) {
            return ofVolume(parent);
        }
        long volumeBytes = absoluteDirectory.toFile().getTotalSpace();
        if (volumeBytes <= 0) {
            throw new LastingFailure(
                    "the size of the volume of " + absoluteDirectory + " is unknown; set --store-bytes-max");
        }
        return new StoreBound(volumeBytes / 3);
    }

    public boolean isReachedBy(long storeBytes) {
        return storeBytes >= bytesMax;
    }

    /** Returns the error reply for an encoded command, or null to accept it. */
    public byte @Nullable [] refusal(byte[] command, long storeBytes) {
        return !isReachedBy(storeBytes) || !KvCommand.mayGrow(command)
                ? null
                : Limit.STORE.refusal("command not allowed: the store uses " + storeBytes
                        + " bytes, --store-bytes-max is " + bytesMax + ", delete keys or raise it");
    }
}
