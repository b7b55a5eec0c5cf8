// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.ClientGateway;
import io.paxos.session.SessionTable;
import io.paxos.transport.netty.client.endpoint.SessionQuota;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code ONCE}: a numbered command takes effect once, on any connection and any node. Each client name has a
 * session in the replicated log, which a {@link OnceSession} serves.
 *
 * <p>A session is <em>attached</em> while this node subscribes to its results. Only recently used sessions stay
 * attached. The others remain in the replicated session table.
 */
final class OnceSessions implements AutoCloseable {

    /** Soft limit of the sessions attached to this node. At the limit, idle sessions are detached for new ones. */
    static final int ATTACHED_SESSIONS_MAX = 10_000;

    /**
     * Size of the replicated session table at which new client names are refused. This leaves a quarter of the table
     * for {@code PaxosClient} sessions.
     */
    static final int SESSIONS_MAX = SessionTable.CLIENT_SESSIONS_MAX / 4 * 3;

    private static final long TICK_MILLIS = 50;

    private record Key(String user, String client) {}

    private final ClientGateway gateway;
    private final Supplier<CompletableFuture<?>> upToDate;
    private final OnceSession.Admission admission;
    private final @Nullable SessionQuota userQuota;
    private final long sessionMillis;
    private final long commandTimeoutNanos;
    private final ScheduledThreadPoolExecutor thread;

    /** The attached sessions by name, least recently used first. The session thread owns them. */
    private final Map<Key, OnceSession> sessions = new LinkedHashMap<>(16, 0.75f, true);

    /** Sessions that are being opened. They count towards {@link #SESSIONS_MAX} before they appear in the table. */
    private final Set<OnceSession> opening = new HashSet<>();

    private boolean ticking;

    /**
     * Creates the sessions of one node.
     *
     * @param upToDate completes when this node has applied every command that any node has answered
     * @param admission decides on the session thread whether a command may enter the log
     * @param userQuota null if the server has no users
     * @param sessionTimeout the idle time after which a name expires
     * @param commandTimeout the maximum time until a command is answered
     */
    OnceSessions(
            ClientGateway gateway,
            Supplier<CompletableFuture<?>> upToDate,
            OnceSession.Admission admission,
            @Nullable SessionQuota userQuota,
            Duration sessionTimeout,
            Duration commandTimeout) {
        this.gateway = gateway;
        this.upToDate = upToDate;
        this.admission = admission;
        this.userQuota = userQuota;
        this.sessionMillis = sessionTimeout.toMillis();
        this.commandTimeoutNanos = commandTimeout.toNanos();
        this.thread = new ScheduledThreadPoolExecutor(1, work -> {
            Thread created = new Thread(work, "kv-once");
            created.setDaemon(true);
            return created;
        });
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Executes a command, or finds its earlier reply. Any thread may call it. The future always gets a RESP2 reply. */
    CompletableFuture<byte[]> submit(OnceCommand command) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        OnceSession.Call call = new OnceSession.Call(command, System.nanoTime() + commandTimeoutNanos, reply);
        try {
            thread.execute(() -> dispatch(call));
        } catch (RejectedExecutionException closed) {
            reply.complete(OnceErrors.unknown(command));
        }
        return reply;
    }

    private void dispatch(OnceSession.Call call) {
        Key key = new Key(call.command().user(), call.command().client());
        OnceSession known = sessions.get(key);
        OnceName name = known == null ? OnceName.of(key.user(), key.client()) : known.name();
        if (name.isTaken(gateway)) { // attaching would end the attachment of the other user
            call.reply().complete(OnceErrors.notOpened(call.command()));
            return;
        }
        (known == null ? attach(key, name) : known).onCall(call);
        keepTicking();
    }

    private OnceSession attach(Key key, OnceName name) {
        detachIdle();
        OnceSession fresh = new OnceSession(
                name, sessionMillis, gateway, this::runOnSessionThread, upToDate, admission, this::reserve);
        sessions.put(key, fresh);
        fresh.attach();
        return fresh;
    }

    private byte @Nullable [] reserve(OnceSession session, OnceCommand command) {
        if (isFull()) {
            opening.removeIf(each -> !each.isOpening());
        }
        if (isFull()) {
            return OnceErrors.tooManyClients(command);
        }
        if (userQuota != null
                && !userQuota.reserve(session.name().user(), session.name().session())) {
            return OnceErrors.tooManyOfUser(command);
        }
        opening.add(session);
        return null;
    }

    private boolean isFull() {
        return gateway.sessionCount() + opening.size() >= SESSIONS_MAX;
    }

    private void detachIdle() {
        Iterator<OnceSession> oldest = sessions.values().iterator();
        while (sessions.size() >= ATTACHED_SESSIONS_MAX && oldest.hasNext()) {
            OnceSession session = oldest.next();
            if (session.isIdle()) {
                session.detach();
                oldest.remove();
            }
        }
    }

    /** Runs work on the session thread, or drops it after {@link #close}. */
    private void runOnSessionThread(Runnable work) {
        try {
            thread.execute(work);
        } catch (RejectedExecutionException closed) {
            // close() answers all waiting calls, so the work is not needed.
        }
    }

    private void keepTicking() {
        if (!ticking) {
            ticking = true;
            var unused = thread.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        ticking = false;
        opening.removeIf(each -> !each.isOpening());
        long now = System.nanoTime();
        boolean busy = false;
        for (OnceSession session : sessions.values()) {
            if (!session.isIdle()) {
                session.tick(now);
                busy = true;
            }
        }
        if (busy) {
            keepTicking();
        }
    }

    /** Answers all waiting calls with {@code UNKNOWN}, and stops the thread. */
    @Override
    public void close() {
        runOnSessionThread(() -> sessions.values().forEach(session -> {
            session.detach();
            session.ended("closed");
        }));
        runOnSessionThread(thread::shutdown);
    }
}
