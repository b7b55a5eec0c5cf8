// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.session.SessionTable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Implements {@code ONCE}: a numbered command takes effect once, on any connection and any node. Each client name has a
 * session in the replicated log, which a {@link OnceSession} serves.
 */
public final class OnceSessions implements AutoCloseable {

    /**
     * Size of the replicated session tables at which new client names are refused. This leaves a quarter of the table
     * for {@code PaxosClient} sessions.
     */
    public static final int SESSIONS_MAX = SessionTable.CLIENT_SESSIONS_MAX / 4 * 3;

    final SessionGateway gateway;
    final Supplier<CompletableFuture<?>> upToDate;
    final OnceSession.Admission admission;
    private final OncePool pool;
    private volatile boolean closed;

    /**
     * Creates the sessions of one log.
     *
     * @param upToDate completes when this node has applied every command that any node has answered
     * @param admission decides on the session thread whether a command may enter the log
     */
    public OnceSessions(
            SessionGateway gateway,
            Supplier<CompletableFuture<?>> upToDate,
            OnceSession.Admission admission,
            OncePool pool) {
        this.gateway = gateway;
        this.upToDate = upToDate;
        this.admission = admission;
        this.pool = pool;
    }

    /** Executes a command, or finds its earlier reply. Any thread may call it. The future always gets a RESP2 reply. */
    CompletableFuture<byte[]> submit(OnceCommand command) {
        return pool.submit(this, command);
    }

    boolean isClosed() {
        return closed;
    }

    /** Answers all waiting calls with {@code UNKNOWN}. */
    @Override
    public void close() {
        closed = true;
        pool.forget(this);
    }
}
