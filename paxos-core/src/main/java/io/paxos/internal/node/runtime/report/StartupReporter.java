// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.apply.StartupState;
import io.paxos.internal.node.apply.store.DiskState;
import org.slf4j.Logger;

/** Logs which snapshot a node restores at startup, and how long that takes. */
public final class StartupReporter {

    private static final Logger LOG = Loggers.of(StartupReporter.class);

    private final String node;
    private final long floor;

    /** Whether the log has begun after its floor, so that the directory never had the earlier state. */
    private final boolean isNewChild;

    private boolean restoring;
    private long startNanos;

    public StartupReporter(String node, DurableState recovered) {
        this.node = node;
        this.floor = recovered.floor();
        // A restored log also begins after its floor, but its only voter must have the state.
        Founding founding = recovered.founding();
        this.isNewChild = recovered.boot() == 1
                && founding != null
                && founding.membership().voters().size() > 1;
    }

    public void beforeRestore(StartupState state) {
        state.damaged().forEach(damaged -> LOG.warn("{}: ignoring a damaged snapshot: {}", node, damaged.reason()));
        if (state.isLost() && isNewChild) {
            reportNewChild();
        } else if (state.isLost()) {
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

    private void reportNewChild() {
        LOG.info("{}: the log begins with a split after slot {}; fetching its start from another member", node, floor);
    }

    public void onStoreOpened(DiskState store) {
        if (store.storeSlot() < floor && isNewChild) {
            reportNewChild();
        } else if (store.storeSlot() < floor) {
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

    public void afterRestore() {
        if (restoring) {
            LOG.info("{}: restored in {} ms", node, (System.nanoTime() - startNanos) / 1_000_000);
        }
    }
}
