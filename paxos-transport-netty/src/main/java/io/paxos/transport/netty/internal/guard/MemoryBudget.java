// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import io.netty.channel.Channel;
import io.paxos.internal.base.log.Loggers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Limits the memory that all clients of one port hold together. Each connection has a {@link MemoryAccount}.
 *
 * <p>Below the limit, the budget only counts. Above it, the budget is <em>tight</em>, and three rules apply:
 * <ol>
 *   <li>A connection that holds only a few kilobytes continues.
 *   <li>Any other connection waits for a <em>grant</em>: reserved memory for one large request or reply. A grant lasts
 *       until the request is complete, so that partly received requests cannot block each other. Grants may exceed the
 *       limit by half.
 *   <li>The budget closes <em>stalled</em> clients, which hold memory but neither send nor read. The largest goes
 *       first.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class MemoryBudget {
    private static final Logger LOG = Loggers.of(MemoryBudget.class);

    /** The time between two calls of {@link #check}. */
    static final int CHECK_MILLIS = 100;

    /** A client is stalled after this number of checks without progress. */
    static final int STALL_CHECKS = 10;

    /** Replaces {@link #STALL_CHECKS} once a client was closed, because more such clients may wait for grants. */
    private static final int REPEATED_STALL_CHECKS = 3;

    /** Maximum number of checks for which a client may keep a grant by sending slowly. */
    static final int GRANT_CHECKS_MAX = 100;

    private static final long DEFAULT_BYTES_MIN = 16 << 20;
    private static final int DEFAULT_HEAP_DIVISOR = 16;

    /** @param heldBytes the bytes that the connection cannot release before it gets its grant */
    private record Waiter(MemoryAccount account, long heldBytes, long grantBytes) {}

    private record Holder(MemoryAccount account, long bytes) {}

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong closedClients = new AtomicLong();
    private final Set<MemoryAccount> accounts = ConcurrentHashMap.newKeySet();
    private final RateLimitedLog warnings = new RateLimitedLog(LOG, System::nanoTime);
    private volatile boolean hasWaiters;
    private volatile boolean hasPaused;

    // Guarded by this.
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private long waitersBytes;
    private boolean newestIsNext;
    private int checksSinceGrant;

    // Only check() uses these.
    private boolean wasTight;
    private int stallChecks = STALL_CHECKS;

    /** @param bytesMax the limit; 0 selects a sixteenth of the heap, and at least 16 MiB */
    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax != 0
                ? bytesMax
                : Math.max(DEFAULT_BYTES_MIN, Runtime.getRuntime().maxMemory() / DEFAULT_HEAP_DIVISOR);
    }

    /**
     * Starts to count for a connection, until it closes. Call it on the channel's event loop, before the first read.
     *
     * @param grantBytes the size of the largest request
     */
    public MemoryAccount open(Channel channel, MemoryAccount.Connection connection, int grantBytes) {
        MemoryAccount account = new MemoryAccount(this, channel, connection, grantBytes);
        accounts.add(account);
        account.install();
        return account;
    }

    /** Runs {@link #check} periodically, until the caller cancels the result or the executor shuts down. */
    public Future<?> startChecks(ScheduledExecutorService executor) {
        return executor.scheduleWithFixedDelay(this::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the bytes that all clients hold, including their grants. */
    public long bytes() {
        return bytes.get();
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** Returns the number of clients that this budget has closed. */
    public long closedClients() {
        return closedClients.get();
    }

    boolean isTight() {
        return hasWaiters || bytes.get() > bytesMax;
    }

    /** Changes the sum. After a release, the caller must call {@link #grantIfPossible} without holding a lock. */
    void add(long delta) {
        bytes.addAndGet(delta);
    }

    synchronized void enqueue(MemoryAccount account, long heldBytes, long grantBytes) {
        waiters.add(new Waiter(account, heldBytes, grantBytes));
        waitersBytes += heldBytes;
        hasWaiters = true;
    }

    /**
     * Serves waiters while their grants fit. It alternates between the oldest and the newest. No client starves, and a
     * new request need not wait behind hundreds of clients that will stall.
     */
    void grantIfPossible() {
        if (!hasWaiters) {
            return;
        }
        List<Waiter> served = new ArrayList<>();
        synchronized (this) {
            while (!waiters.isEmpty() && fits(newestIsNext ? waiters.getLast() : waiters.getFirst())) {
                Waiter next = newestIsNext ? waiters.removeLast() : waiters.removeFirst();
                newestIsNext = !newestIsNext;
                checksSinceGrant = 0;
                waitersBytes -= next.heldBytes;
                bytes.addAndGet(next.grantBytes);
                served.add(next);
            }
            hasWaiters = !waiters.isEmpty();
        }
        served.forEach(waiter -> waiter.account.grant(waiter.grantBytes));
    }

    /** The last two conditions prevent a deadlock if waiting or idle clients hold most of the memory. */
    private boolean fits(Waiter waiter) {
        long sum = bytes.get();
        return sum + waiter.grantBytes <= bytesMax + bytesMax / 2
                || sum - waitersBytes <= bytesMax / 2
                || checksSinceGrant > 2 * STALL_CHECKS;
    }

    void onPaused() {
        hasPaused = true;
    }

    /** @param mayWait whether the account may be among the waiters */
    void onClosed(MemoryAccount account, boolean mayWait) {
        accounts.remove(account);
        if (mayWait) {
            removeWaiter(account);
        }
        grantIfPossible();
    }

    private synchronized void removeWaiter(MemoryAccount account) {
        for (Waiter waiter : waiters) {
            if (waiter.account.equals(account)) {
                waiters.remove(waiter);
                waitersBytes -= waiter.heldBytes;
                break;
            }
        }
        hasWaiters = !waiters.isEmpty();
    }

    /** Closes stalled clients, and resumes paused ones. Calls must not overlap. */
    public void check() {
        boolean tight = isTight();
        boolean isFirst = !wasTight;
        if (tight && !isFirst) {
            closeStalled();
        } else {
            stallChecks = STALL_CHECKS;
        }
        wasTight = tight;
        if (tight || hasPaused) {
            hasPaused = false;
            accounts.forEach(account -> account.inspect(isFirst));
        }
        synchronized (this) {
            checksSinceGrant = hasWaiters ? checksSinceGrant + 1 : 0;
        }
        grantIfPossible();
    }

    /** Stalled clients may keep a quarter of the limit. An idle client with a small transaction thus stays. */
    private void closeStalled() {
        List<Holder> stalled = new ArrayList<>();
        long stalledBytes = 0;
        for (MemoryAccount account : accounts) {
            if (hasWaiters && account.wastesGrant(stallChecks)) {
                account.evict();
                stallChecks = REPEATED_STALL_CHECKS;
            } else if (account.isStalled(stallChecks)) {
                Holder holder = new Holder(account, account.countedBytes());
                stalled.add(holder);
                stalledBytes += holder.bytes;
            }
        }
        stalled.sort(Comparator.comparingLong(Holder::bytes).reversed());
        for (int i = 0; stalledBytes > bytesMax / 4; i++) {
            stalled.get(i).account.evict();
            stalledBytes -= stalled.get(i).bytes;
            stallChecks = REPEATED_STALL_CHECKS;
        }
    }

    void onEvicted(Channel channel, long heldBytes) {
        closedClients.incrementAndGet();
        warnings.warn(
                RateLimitedLog.Kind.MISBEHAVING_PEER,
                "closed client " + channel.remoteAddress() + ": it held " + heldBytes
                        + " bytes of the memory for all clients, whose limit is " + bytesMax
                        + " bytes. Clients must finish their requests and read their replies");
    }
}
