// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.ApplySequence;
import io.paxos.driver.Restored;
import io.paxos.driver.SnapshotFiles;
import io.paxos.driver.StartingState;
import io.paxos.model.DurableState;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores the snapshot that {@link StartingState} selected at startup, and logs the progress. */
final class Restoring {

    private static final Logger LOG = LoggerFactory.getLogger(Restoring.class);

    private Restoring() {}

    static Restored into(
            ApplySequence sequence, String node, StartingState found, SnapshotFiles files, DurableState remembered)
            throws IOException {
        found.damaged().forEach(damaged -> LOG.warn("{}: ignoring a damaged snapshot: {}", node, damaged.reason()));
        if (found.isLost()) {
            LOG.warn(
                    "{}: no snapshot covers the trimmed log up to slot {}; fetching the state from another member",
                    node,
                    remembered.floor());
        }
        if (found.snapshot().isNone()) {
            return Restored.NOTHING;
        }
        long begun = System.nanoTime();
        LOG.info("{}: restores snapshot {}", node, found.snapshot());
        Restored restored = found.into(sequence, files, remembered);
        LOG.info("{}: restored in {} ms", node, (System.nanoTime() - begun) / 1_000_000);
        return restored;
    }
}
