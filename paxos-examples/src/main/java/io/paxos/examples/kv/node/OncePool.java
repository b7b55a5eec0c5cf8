// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.examples.cli.DaemonThread;
import io.paxos.internal.session.SessionTable;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.endpoint.SessionQuota;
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
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link OnceSession}s of all logs of a server, with their thread and their common limits.
 *
 * <p>A session is <em>attached</em> while this node subscribes to its results. Only recently used sessions stay
 * attached. The others remain in the replicated session table.
 */
public final class OncePool implements AutoCloseable {

    /** Soft limit of the sessions attached to this node. At the limit, idle sessions are detached for new ones. */
    static final int ATTACHED_SESSIONS_MAX = 10_000;

    /** Soft limit of the replies that attached sessions keep. A detached session reads them from its table again. */
    static final long ANSWER_BYTES_MAX = SessionTable.RESULT_BYTES_MAX;

    private static final long TICK_MILLIS = 50;

    private record Key(OnceSessions log, String user, String client) {}

    private final IntSupplier sessionCount;
    private final @Nullable SessionQuota userQuota;
    private final long sessionMillis;
    private final long commandTimeoutNanos;
    private final ScheduledThreadPoolExecutor thread;

    /** The attached sessions by name, least recently used first. The session thread owns them. */
    private final Map<Key, OnceSession> sessions = new LinkedHashMap<>(16, 0.75f, true);

    /** Sessions that are being opened. They count towards the limit before they appear in a table. */
    private final Set<OnceSession> opening = new HashSet<>();

    private boolean ticking;

    /**
     * Creates the pool of a server.
     *
     * @param sessionCount returns the size of all replicated session tables together
     * @param userQuota null if the server has no users
     * @param sessionTimeout the idle time after which a name expires
     * @param commandTimeout the maximum time until a command is answered
     */
    public OncePool(
            IntSupplier sessionCount,
            @Nullable SessionQuota userQuota,
            Duration sessionTimeout,
            Duration commandTimeout) {
        this.sessionCount = sessionCount;
        this.userQuota = userQuota;
        this.sessionMillis = sessionTimeout.toMillis();
        this.commandTimeoutNanos = commandTimeout.toNanos();
        this.thread = new ScheduledThreadPoolExecutor(1, work -> new DaemonThread(work, "kv-once"));
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Works like {@link OnceSessions#submit}. */
    CompletableFuture<byte[]> submit(OnceSessions log, OnceCommand command) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        OnceSession.Call call = new OnceSession.Call(command, System.nanoTime() + commandTimeoutNanos, reply);
        try {
            thread.execute(() -> dispatch(log, call));
        } catch (RejectedExecutionException closed) {
            reply.complete(OnceErrors.unknown(command));
        }
        return reply;
    }

    private void dispatch(OnceSessions log, OnceSession.Call call) {
        if (log.isClosed()) {
            call.reply().complete(OnceErrors.unknown(call.command()));
            return;
        }
        Key key = new Key(log, call.command().user(), call.command().client());
        OnceSession known = sessions.get(key);
        OnceName name = known == null ? OnceName.of(key.user(), key.client()) : known.name;
        if (name.isTaken(log.gateway)) { // attaching would end the attachment of the other user
            call.reply().complete(OnceErrors.notOpened(call.command()));
            return;
        }
        (known == null ? attach(key, name) : known).onCall(call);
        keepTicking();
    }

    private OnceSession attach(Key key, OnceName name) {
        makeSpaceForOneSession();
        OnceSession fresh = new OnceSession(
                name,
                sessionMillis,
                key.log.gateway,
                work -> runOnSessionThread(() -> {
                    work.run();
                    keepTicking(); // Replies also arrive for the calls of other nodes.
                }),
                key.log.upToDate,
                key.log.admission,
                this::reserve);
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
        if (userQuota != null && !userQuota.reserve(session.name.user(), session.name.session())) {
            return OnceErrors.tooManyOfUser(command);
        }
        opening.add(session);
        return null;
    }

    private boolean isFull() {
        return sessionCount.getAsInt() + opening.size() >= OnceSessions.SESSIONS_MAX;
    }

    private void makeSpaceForOneSession() {
        detachIdle(sessions.size() + 1L - ATTACHED_SESSIONS_MAX, session -> 1);
    }

    /** Detaches the least recently used idle sessions, until the sum of their weights reaches the surplus. */
    private void detachIdle(long surplus, ToLongFunction<OnceSession> weight) {
        long freed = 0;
        Iterator<OnceSession> oldest = sessions.values().iterator();
        while (freed < surplus && oldest.hasNext()) {
            OnceSession session = oldest.next();
            if (session.isIdle()) {
                session.detach();
                oldest.remove();
                freed += weight.applyAsLong(session);
            }
        }
    }

    /** Runs work on the session thread, or drops it after {@link #close}, which answers all waiting calls. */
    private void runOnSessionThread(Runnable work) {
        EventLoops.executeUnlessShutDown(thread, work);
    }

    private void keepTicking() {
        if (!ticking) {
            ticking = true;
            var _ = thread.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        ticking = false;
        opening.removeIf(each -> !each.isOpening());
        long now = System.nanoTime();
        boolean busy = false;
        long answerBytes = 0;
        for (OnceSession session : sessions.values()) {
            answerBytes += session.answerBytes();
            if (!session.isIdle()) {
                session.tick(now);
                busy = true;
            }
        }
        detachIdle(answerBytes - ANSWER_BYTES_MAX, OnceSession::answerBytes);
        makeSpaceForOneSession();
        if (busy) {
            keepTicking();
        }
    }

    /** Drops the sessions of a log, and answers their waiting calls with {@code UNKNOWN}. */
    void forget(OnceSessions log) {
        runOnSessionThread(() -> sessions.entrySet().removeIf(each -> {
            boolean isOfLog = each.getKey().log == log;
            if (isOfLog) {
                each.getValue().detach();
                each.getValue().ended("closed");
                opening.remove(each.getValue());
            }
            return isOfLog;
        }));
    }

    /** Stops the thread. Close the sessions of each log first. */
    @Override
    public void close() {
        runOnSessionThread(thread::shutdown);
    }
}
