// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the {@link DormantTable} on disk, and the clock that continues from one table to the next. Thread-safe. A table
 * only saves time, so a failure of the disk is a warning.
 */
final class DormantTableFile {
    private final Storage root;
    private final DormantReplicas.Platform platform;
    private volatile long clockOffsetMillis;

    DormantTableFile(Storage root, DormantReplicas.Platform platform) {
        this.root = root;
        this.platform = platform;
    }

    /** Reads the table, and continues its clock. Returns an empty table if the file is unusable. */
    DormantTable load() {
        DormantTable table = read();
        clockOffsetMillis = table.clockMillis() - clockMillis();
        return table;
    }

    private DormantTable read() {
        try {
            return DormantTable.read(root);
        } catch (IOException unusable) {
            warn("is unusable, so all replicas start", unusable);
            return DormantTable.EMPTY;
        }
    }

    long clockMillis() {
        return clockOffsetMillis + TimeUnit.NANOSECONDS.toMillis(platform.nowNanos());
    }

    /** Replaces the table. If the disk refuses the new one, this method deletes the old one. Blocks. */
    void store(long boot, List<DormantTable.Row> rows) {
        if (!tryWrite(new DormantTable(boot, clockMillis(), rows))) {
            var _ = tryWrite(DormantTable.EMPTY);
        }
    }

    private boolean tryWrite(DormantTable table) {
        try {
            table.write(root);
            return true;
        } catch (IOException failed) {
            warn("cannot be written, so the next start may take longer", failed);
            return false;
        }
    }

    private void warn(String problem, IOException cause) {
        platform.logger().warn("the table of dormant replicas in {} {}: {}", root, problem, IoFailures.describe(cause));
    }
}
