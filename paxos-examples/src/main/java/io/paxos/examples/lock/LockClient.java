// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedLog;
import io.paxos.Watch;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.typed.TypedLog;
import io.paxos.typed.TypedOutcome;
import io.paxos.typed.UndecodableResultException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The Java client of the lock service. Thread-safe.
 *
 * <p>{@link PaxosClient} retries requests, but the cluster applies each one only once. If the answer to {@code acquire}
 * is lost, the retry therefore receives the original token. Without this guarantee, the retry would find the lock held
 * by its own first attempt.
 */
public final class LockClient implements AutoCloseable {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 100;

    private final TypedLog<LockCommand, LockAnswer, LockCommand, LockAnswer> locks;
    private final Runnable closeClient;
    private final String owner;

    /**
     * Creates a lock client.
     *
     * @param client closed together with this object
     * @param owner the name that other clients see as the holder, 1 to 256 characters
     */
    public LockClient(PaxosClient client, String owner) {
        this(client, client::close, owner);
    }

    /**
     * Creates a lock client with its own connection, without TLS or a login. For those, use the constructor.
     *
     * @param servers the client ports of the nodes, such as {@code 127.0.0.1:7301,127.0.0.1:7302}
     */
    public static LockClient connect(String servers, String owner) {
        return new LockClient(PaxosClient.builder().addresses(servers).connect(), owner);
    }

    /** Creates a lock client on a node or a client, which stays open when this object is closed. */
    public static LockClient on(ReplicatedLog log, String owner) {
        return new LockClient(log, () -> {}, owner);
    }

    private LockClient(ReplicatedLog log, Runnable closeClient, String owner) {
        this.locks = LockTable.CODECS.on(log);
        this.closeClient = closeClient;
        this.owner = owner;
    }

    /** A request was refused, or its result is unknown. */
    public static final class LockException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public LockException(String message) {
            super(message);
        }
    }

    /**
     * Acquires a lock, and waits while it is held.
     *
     * @param lease the duration of the lease, 100 ms to one day
     * @param waitMax the longest time to wait; zero tries once
     * @return empty if the lock stayed held
     * @throws LockException if the request failed; the lock may then be held until the lease ends
     */
    public Optional<Lease> acquire(String name, Duration lease, Duration waitMax) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(waitMax);
        LockCommand request = LockCommand.acquire(name, owner, lease.toMillis());
        while (true) {
            long askedNanos = System.nanoTime();
            LockAnswer answer = execute(request);
            if (answer.kind() == LockAnswer.Kind.GRANTED) {
                return Optional.of(new Lease(name, answer.token(), askedNanos + lease.toNanos()));
            }
            if (answer.kind() != LockAnswer.Kind.HELD) {
                throw new LockException(
                        answer.kind() == LockAnswer.Kind.FULL
                                ? "the service holds its maximum of " + LockTable.LOCKS_MAX + " locks; release some"
                                : "the service answered " + answer.kind() + "; check that it runs the same version");
            }
            if (!awaitFree(name, answer, deadlineNanos)) {
                return Optional.empty();
            }
        }
    }

    /** Polls with queries until the lock may be free. Returns false at the deadline. */
    private boolean awaitFree(String name, LockAnswer holder, long deadlineNanos) throws InterruptedException {
        // The cluster's clock advances only with commands, so queries may never show the lease as expired. Estimate its
        // end with the local clock.
        long leftMillis = holder.remainingMillis();
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leftMillis);
        while (System.nanoTime() - deadlineNanos < 0) {
            long untilEndMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
            if (untilEndMillis < 0) {
                return true;
            }
            long pauseMillis = Math.min(POLL_MILLIS, untilEndMillis + 1);
            TimeUnit.MILLISECONDS.sleep(1 + ThreadLocalRandom.current().nextLong(pauseMillis));
            LockAnswer now = holder(name);
            if (!now.token().equals(holder.token())) {
                return true;
            }
            if (now.remainingMillis() > leftMillis) {
                endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(now.remainingMillis()); // renewed
            }
            leftMillis = now.remainingMillis();
        }
        return false;
    }

    /**
     * Extends a lease.
     *
     * @param lease the new duration, counted from this request
     * @return empty if the lease has already ended
     */
    public Optional<Lease> renew(Lease held, Duration lease) throws InterruptedException {
        long askedNanos = System.nanoTime();
        LockAnswer answer = execute(LockCommand.renew(held.name(), held.token(), lease.toMillis()));
        return answer.kind() == LockAnswer.Kind.GRANTED
                ? Optional.of(new Lease(held.name(), held.token(), askedNanos + lease.toNanos()))
                : Optional.empty();
    }

    /** Releases a lock. Returns false if it is not held under this token. */
    public boolean release(String name, FencingToken token) throws InterruptedException {
        return execute(LockCommand.release(name, token)).kind() == LockAnswer.Kind.GRANTED;
    }

    /**
     * Returns the holder by a linearizable query. An idle service may report a holder whose lease has already expired;
     * see {@link #currentHolder}.
     */
    public LockAnswer holder(String name) throws InterruptedException {
        try {
            return locks.queryAndWait(ReadLevel.LINEARIZABLE, LockCommand.look(name), REQUEST_TIMEOUT)
                    .value();
        } catch (PaxosException failed) {
            throw new LockException(Objects.requireNonNullElse(failed.getMessage(), failed.toString()));
        }
    }

    /**
     * Reads the holder with a command. Unlike a query, a command advances the cluster's clock, so an expired lease
     * shows as free.
     */
    public LockAnswer currentHolder(String name) throws InterruptedException {
        return execute(LockCommand.look(name));
    }

    /**
     * Reports the current holder, and reports again when the holder changes or renews its lease. The reports do not
     * show how much time the lease has left.
     */
    public Watch watch(String name, Consumer<LockAnswer> listener) {
        return locks.watch(LockCommand.watch(name), result -> listener.accept(result.value()));
    }

    private LockAnswer execute(LockCommand request) throws InterruptedException {
        TypedOutcome<LockAnswer> typed = locks.executeAndWait(request, REQUEST_TIMEOUT);
        Outcome outcome = typed.outcome();
        if (outcome instanceof Outcome.Done) {
            try {
                return typed.resultOrThrow();
            } catch (UndecodableResultException foreign) {
                throw new LockException(String.valueOf(foreign.getMessage()));
            }
        }
        if (outcome instanceof Outcome.Refused refused) {
            throw new LockException("refused: " + refused.detail());
        }
        if (outcome instanceof Outcome.DoneResultGone) {
            throw new LockException("the request took effect, but its result is no longer stored");
        }
        throw new LockException("no answer within " + REQUEST_TIMEOUT.toSeconds() + " s; it may have taken effect");
    }

    @Override
    public void close() {
        closeClient.run();
    }
}
