// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.node.backup.RestoreWriter;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.Random;
import java.util.function.Consumer;

/** Runs a restore on any storage, with fixed ids and a fixed time. The new voter is n1. */
public final class SeededRestore {
    private SeededRestore() {}

    /** Restores a directory, and passes on the warnings. */
    public static RestoreReport run(
            Storage from, Storage to, ClusterId cluster, long epochMicros, Consumer<String> warnings)
            throws IOException {
        return DirectoryBackups.reportOf(
                new RestoreWriter(to, cluster, new NodeId(1), new Random(epochMicros), epochMicros, warnings::accept)
                        .restoreDirectory(from, null));
    }
}
