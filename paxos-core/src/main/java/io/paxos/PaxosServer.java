// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A running {@link PaxosNode} or {@link PaxosHost}, as monitoring and operations see it. Code that takes this type,
 * such as a health check or a backup job, works with one log and with groups. Thread-safe.
 */
public interface PaxosServer extends AutoCloseable {
    /** Returns the cluster's name. */
    ClusterId cluster();

    /** Returns the id of this node or host. */
    NodeId node();

    /** Returns liveness, readiness and their reasons. Contacts no other member. */
    NodeHealth health();

    /** Returns the readiness of {@link #health}. */
    boolean isReady();

    /**
     * Waits until commands are likely to succeed.
     *
     * @throws NoLeaderException after the timeout or an interrupt. The message states what is missing
     * @throws NodeClosedException if the server was closed
     * @throws NodeFailedException if the server has failed
     */
    void awaitReady(Duration timeout);

    /** Returns the metrics. The first call starts their measurement. */
    ServerMetrics metrics();

    /**
     * Writes a backup that includes every command that was acknowledged before the call. Blocks. See
     * {@link PaxosNode#backup} and {@link PaxosHost#backup}.
     *
     * @param target a file for a node, and a directory for a host
     * @throws IOException unless everything that this server votes for has a new backup
     */
    BackupReport backup(Path target) throws IOException, InterruptedException;

    /** Waits until the server was closed or has failed, and returns the reason. */
    NodeEnd awaitEnd() throws InterruptedException;

    /** Returns whether the server has failed, and a restart would fail again or do harm. */
    boolean needsOperator();

    /**
     * Raises the {@linkplain io.paxos.model.Entry#agreedRelease agreed release} of the state machine, in every group of
     * a host. <b>No member can then return to an older release.</b> Such a member
     * stops before it applies anything newer, and names the release that it needs.
     *
     * <p>All members must run, with this release or a later one. It is safe to repeat the call, through any member.
     * Without {@link NodeBuilder#automaticReleaseMax}, the first command that needs the release raises it too.
     *
     * @return a future that completes when the log has that release. It fails with an {@link InvalidCommandException}
     *     that names the members to start or upgrade. After any other failure, the release may still rise,
     *     so check it after a rollback
     * @throws IllegalArgumentException if the release is below 1
     */
    CompletableFuture<Void> confirmRelease(int release, Duration timeout);

    /** Stops the leader tasks, transfers leadership and ends the server. Further calls have no effect. */
    @Override
    void close();
}
