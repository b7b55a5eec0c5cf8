// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.apply.LogApplier;
import io.paxos.apply.RestorePoint;
import io.paxos.apply.SnapshotFiles;
import io.paxos.apply.StartupState;
import io.paxos.model.DurableState;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores the snapshot that {@link StartupState} selected at startup, and logs the progress. */
final class StartupRestore {

    private static final Logger LOG = LoggerFactory.getLogger(StartupRestore.class);

    private StartupRestore() {}

    static RestorePoint restore(
            LogApplier logApplier, String node, StartupState startupState, SnapshotFiles files, DurableState recovered)
            throws IOException {
        startupState
                .damaged()
                .forEach(damaged -> LOG.warn("{}: ignoring a damaged snapshot: {}", node, damaged.reason()));
        if (startupState.isLost()) {
            LOG.warn(
                    "{}: no snapshot covers the trimmed log up to slot {}; fetching the state from another member",
                    node,
                    recovered.floor());
        }
        if (startupState.snapshot().isNone()) {
            return RestorePoint.NOTHING;
        }
        long startNanos = System.nanoTime();
        LOG.info("{}: restores snapshot {}", node, startupState.snapshot());
        RestorePoint restored = startupState.restore(logApplier, files, recovered);
        LOG.info("{}: restored in {} ms", node, (System.nanoTime() - startNanos) / 1_000_000);
        return restored;
    }
}
