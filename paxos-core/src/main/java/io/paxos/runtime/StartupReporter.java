// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.apply.DiskState;
import io.paxos.apply.StartupState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs which snapshot a node restores at startup, and how long that takes. */
final class StartupReporter {

    private static final Logger LOG = LoggerFactory.getLogger(StartupReporter.class);

    private final String node;
    private final long floor;
    private boolean restoring;
    private long startNanos;

    /** @param floor the last slot that is trimmed from the log */
    StartupReporter(String node, long floor) {
        this.node = node;
        this.floor = floor;
    }

    void beforeRestore(StartupState state) {
        state.damaged().forEach(damaged -> LOG.warn("{}: ignoring a damaged snapshot: {}", node, damaged.reason()));
        if (state.isLost()) {
            LOG.warn(
                    "{}: no snapshot covers the trimmed log up to slot {}; fetching the state from another member",
                    node,
                    floor);
        }
        restoring = !state.snapshot().isNone();
        if (restoring) {
            startNanos = System.nanoTime();
            LOG.info("{}: restores snapshot {}", node, state.snapshot());
        }
    }

    void onStoreOpened(DiskState store) {
        if (store.storeSlot() < floor) {
            LOG.warn(
                    "{}: the store is at slot {}, but the log is trimmed up to slot {}; fetching the state from another"
                            + " member. If a newer store exists, stop the node, and mount its disk so that it"
                            + " appears as {}",
                    node,
                    store.storeSlot(),
                    floor,
                    store);
        } else {
            LOG.info(
                    "{}: opened {} at slot {}, flushed up to slot {}",
                    node,
                    store,
                    store.storeSlot(),
                    store.baseSlot());
        }
    }

    void afterRestore() {
        if (restoring) {
            LOG.info("{}: restored in {} ms", node, (System.nanoTime() - startNanos) / 1_000_000);
        }
    }
}
