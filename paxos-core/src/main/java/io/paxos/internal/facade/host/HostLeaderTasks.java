// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.LeaderTask;
import io.paxos.Leadership;
import io.paxos.StateMachine;
import io.paxos.internal.node.runtime.request.LeaderTasks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives each replica of a host the tasks of {@code HostBuilder.whileLeading}, and stops all at the host's end. */
public final class HostLeaderTasks<M extends StateMachine> {
    /** Calls the application's factories. */
    interface Factories {
        /** Returns the result of the factory with this index. Null means that the group has no such task. */
        @Nullable
        LeaderTask create(int index, int group);
    }

    private final int factoryCount;
    private final CompletableFuture<Factories> factories = new CompletableFuture<>();
    private volatile boolean isStopping;

    HostLeaderTasks(int factoryCount) {
        this.factoryCount = factoryCount;
    }

    /** Releases the tasks. A replica may lead before the host's object exists. */
    void begin(Factories ofHost) {
        factories.complete(ofHost);
    }

    void addTo(NodeHandle<M> replica) {
        if (isStopping) {
            return;
        }
        for (int factory = 0; factory < factoryCount; factory++) {
            GroupTask task = new GroupTask(factory, replica.number());
            task.removal.complete(replica.node().whileLeading(task));
        }
    }

    /** Stops the tasks of all replicas together, so that the host waits five seconds at most. */
    void stopAndAwait(Supplier<List<NodeHandle<M>>> replicas) {
        isStopping = true; // A replica that starts from now on gets no task.
        List<LeaderTasks> all = replicas.get().stream()
                .map(replica -> replica.node().runtime().leaderTasks())
                .toList();
        all.forEach(LeaderTasks::onStop);
        all.forEach(LeaderTasks::stopAndAwait);
    }

    /** Calls the factory on the task's thread. So a factory that throws or blocks does not affect the replica. */
    private final class GroupTask implements LeaderTask {
        private final int factory;
        private final int group;
        private final CompletableFuture<Runnable> removal = new CompletableFuture<>();
        private volatile @Nullable LeaderTask created;

        GroupTask(int factory, int group) {
            this.factory = factory;
            this.group = group;
        }

        @Override
        public AutoCloseable start(Leadership leadership) throws Exception {
            LeaderTask task = created != null ? created : factories.join().create(factory, group);
            if (task == null) {
                removal.join().run();
                return () -> {};
            }
            created = task;
            return leadership.isActive() ? task.start(leadership) : () -> {}; // The factory may have blocked for long.
        }
    }
}
