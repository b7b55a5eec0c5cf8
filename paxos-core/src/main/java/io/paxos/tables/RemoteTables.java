// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.facade.ClusterLink;
import io.paxos.internal.facade.node.MachineServices;
import io.paxos.internal.tables.runtime.RemoteRuntime;
import java.util.concurrent.CompletableFuture;

/** The tables of one remote client. They end with that client. */
final class RemoteTables implements MachineServices {
    private final RemoteRuntime runtime;
    private final Tables tables;

    private RemoteTables(ClusterLink link) {
        this.runtime = new RemoteRuntime(link);
        var declarations = new TableDeclarations(this::start);
        this.tables = new Tables(() -> runtime, CompletableFuture.completedFuture(runtime), declarations, false);
    }

    static Tables of(ClusterLink link) {
        return ((RemoteTables) link.services(() -> new RemoteTables(link))).tables;
    }

    private void start(TableJob job) {
        tables.upkeep.start(job);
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
