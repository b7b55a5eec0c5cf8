// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Membership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link TestCluster}. Not thread-safe.
 *
 * @param <M> the state machine
 */
public final class TestClusterBuilder<M extends StateMachine> {

    final Supplier<? extends M> machines;
    final List<Consumer<NodeBuilder>> settings = new ArrayList<>();
    final List<Consumer<PaxosNode>> startActions = new ArrayList<>();
    int voters = 3;
    int learners;
    Duration timeout = TestWaits.TIMEOUT_DEFAULT;

    @Nullable
    Path directory;

    TestClusterBuilder(Supplier<? extends M> machines) {
        this.machines = Objects.requireNonNull(machines, "machines");
    }

    /** Sets the number of voters, which are n1, n2 and so on. Default: 3. Range: 1 to 31. */
    public TestClusterBuilder<M> voters(int count) {
        voters = (int) AllowedRange.require("voters", count, 1, Membership.VOTERS_MAX);
        return this;
    }

    /** Sets the number of learners. Their ids follow those of the voters. Default: 0. Range: 0 to 64. */
    public TestClusterBuilder<M> learners(int count) {
        learners = (int) AllowedRange.require("learners", count, 0, Membership.LEARNERS_MAX);
        return this;
    }

    /** Sets the parent of the nodes' directories, which then stay. Default: a temporary one that is deleted. */
    public TestClusterBuilder<M> directory(Path parent) {
        directory = Objects.requireNonNull(parent, "directory");
        return this;
    }

    /** Sets the limit of each wait. Default: 30 s. Range: 1 ms to 1 day. */
    public TestClusterBuilder<M> timeout(Duration limit) {
        timeout = TestWaits.requireTimeout(limit);
        return this;
    }

    /** Adds settings for every start of a node. */
    public TestClusterBuilder<M> configure(Consumer<NodeBuilder> nodeSettings) {
        settings.add(Objects.requireNonNull(nodeSettings, "settings"));
        return this;
    }

    /** Adds an action that follows every start of a node, such as a call of {@link PaxosNode#whileLeading}. */
    public TestClusterBuilder<M> onStart(Consumer<PaxosNode> action) {
        startActions.add(Objects.requireNonNull(action, "action"));
        return this;
    }

    /** Creates a cluster in which no node runs yet. */
    public TestCluster<M> build() {
        return new TestCluster<>(this);
    }

    /** Starts all nodes, and waits until they are ready. */
    public TestCluster<M> start() {
        TestCluster<M> cluster = build();
        try {
            return cluster.startAll();
        } catch (RuntimeException | Error failed) {
            cluster.close();
            throw failed;
        }
    }
}
