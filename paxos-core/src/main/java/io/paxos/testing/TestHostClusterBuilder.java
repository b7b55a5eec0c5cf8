// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import io.paxos.HostBuilder;
import io.paxos.PaxosHost;
import io.paxos.StateMachine;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Membership;
import io.paxos.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link TestHostCluster}. Not thread-safe.
 *
 * @param <M> the state machine
 */
public final class TestHostClusterBuilder<M extends StateMachine> {

    final IntFunction<? extends M> machines;
    final List<Consumer<HostBuilder<M>>> settings = new ArrayList<>();
    final List<Consumer<PaxosHost<M>>> startActions = new ArrayList<>();
    final Set<NodeId> witnesses = new TreeSet<>();
    int hosts = 3;
    int groups = 2;
    Duration timeout = TestWaits.TIMEOUT_DEFAULT;

    @Nullable
    Path directory;

    TestHostClusterBuilder(IntFunction<? extends M> machines) {
        this.machines = Objects.requireNonNull(machines, "machines");
    }

    /** Sets the number of the first hosts, which are n1, n2 and so on. Default: 3. Range: 1 to 100. */
    public TestHostClusterBuilder<M> hosts(int count) {
        hosts = (int) AllowedRange.require("hosts", count, 1, Membership.MEMBERS_MAX);
        return this;
    }

    /** Sets the number of groups, which count from 1. Default: 2. Range: 0 to 16,384, which each start checks. */
    public TestHostClusterBuilder<M> groups(int count) {
        groups = count;
        return this;
    }

    /** Makes the host with this number a {@linkplain HostBuilder#witness witness}, also if it is added later. */
    public TestHostClusterBuilder<M> witness(int number) {
        witnesses.add(new NodeId(number));
        return this;
    }

    /** Sets the parent of the hosts' directories, which then stay. Default: a temporary one that is deleted. */
    public TestHostClusterBuilder<M> directory(Path parent) {
        directory = Objects.requireNonNull(parent, "directory");
        return this;
    }

    /** Sets the limit of each wait. Default: 30 s. Range: 1 ms to 1 day. */
    public TestHostClusterBuilder<M> timeout(Duration limit) {
        timeout = TestWaits.requireTimeout(limit);
        return this;
    }

    /**
     * Adds settings for every start of a host. Two defaults differ from those of {@link HostBuilder}:
     * {@code leaderWait} is 300 ms, and {@code replicas} is 1 if there are fewer than three first hosts.
     */
    public TestHostClusterBuilder<M> configure(Consumer<HostBuilder<M>> hostSettings) {
        settings.add(Objects.requireNonNull(hostSettings, "settings"));
        return this;
    }

    /** Adds an action that follows every start of a host. Its replicas may not run yet. */
    public TestHostClusterBuilder<M> onStart(Consumer<PaxosHost<M>> action) {
        startActions.add(Objects.requireNonNull(action, "action"));
        return this;
    }

    /** Creates a cluster in which no host runs yet. */
    public TestHostCluster<M> build() {
        return new TestHostCluster<>(this);
    }

    /** Starts all hosts, and waits until they are ready. */
    public TestHostCluster<M> start() {
        TestHostCluster<M> cluster = build();
        try {
            return cluster.startAll();
        } catch (RuntimeException | Error failed) {
            cluster.close();
            throw failed;
        }
    }
}
