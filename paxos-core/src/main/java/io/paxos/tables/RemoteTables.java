// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.PaxosException;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.ClusterLink;
import io.paxos.internal.facade.node.MachineServices;
import io.paxos.internal.tables.runtime.RemoteRuntime;
import io.paxos.internal.tables.runtime.WaitLimit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The tables of one remote client. They end with that client. */
final class RemoteTables implements MachineServices {
    private static final Logger LOG = Loggers.of(RemoteTables.class);
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(5);

    private final RemoteRuntime runtime;
    private final TableDeclarations declarations = new TableDeclarations(this::start);
    private final Tables tables;

    /** Null unless the workers wait. Guarded by this object's monitor. */
    private @Nullable WaitLimit nextCheck;

    private RemoteTables(ClusterLink link) {
        this.runtime = new RemoteRuntime(link, this::awaitsTables);
        this.tables = new Tables(() -> runtime, CompletableFuture.completedFuture(runtime), declarations, false);
    }

    static Tables of(ClusterLink link) {
        return ((RemoteTables) link.services(() -> new RemoteTables(link))).tables;
    }

    private void start(TableJob job) {
        tables.upkeep.start(job);
    }

    /** The handlers of a refused build fail at once. They would use up the attempts of all items in a shared queue. */
    private synchronized boolean awaitsTables() {
        Table<?, ?> refused = declarations.refusedInHandler;
        if (refused == null || (nextCheck != null && nextCheck.nanosLeft() > 0)) {
            return refused != null;
        }
        try {
            var _ = tables.withTimeout(Duration.ofSeconds(1)).read(rows -> rows.use(refused));
            declarations.refusedInHandler = null;
            nextCheck = null;
            return false;
        } catch (PaxosException failed) {
            if (nextCheck == null) {
                LOG.warn(
                        "the workers of this client take no items, because its build is refused: {}",
                        failed.getMessage());
            }
            nextCheck = new WaitLimit(RECHECK_INTERVAL);
            return true;
        }
    }

    @Override
    public void finishWork() {
        runtime.queues().finishWork();
    }

    @Override
    public void abandonWork() {
        runtime.stop();
    }
}
