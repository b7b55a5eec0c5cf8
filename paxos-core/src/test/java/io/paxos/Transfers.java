// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transaction.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Fills some {@link Accounts}, and moves money between them until it is closed. */
public final class Transfers implements AutoCloseable {
    static final List<String> ACCOUNTS =
            IntStream.range(0, 24).mapToObj(number -> "account" + number).toList();
    public static final long TOTAL = 1_000_000L * ACCOUNTS.size();

    private static final int LANES = 4;

    private final PaxosHost<?> host;
    private final boolean hasMessages;
    private final AtomicInteger begun = new AtomicInteger();
    private final CountDownLatch lanes = new CountDownLatch(LANES);
    private volatile boolean isClosed;

    public Transfers(PaxosHost<?> host, boolean hasMessages) {
        this.host = host;
        this.hasMessages = hasMessages;
        Transaction opening = host.transaction();
        ACCOUNTS.forEach(account -> opening.add(Accounts.add(account, TOTAL / ACCOUNTS.size())));
        assertTrue(opening.commit(Duration.ofSeconds(30)).join().isCommitted());
        for (int lane = 0; lane < LANES; lane++) {
            next();
        }
    }

    private void next() {
        if (isClosed) {
            lanes.countDown();
            return;
        }
        int number = begun.incrementAndGet();
        String from = ACCOUNTS.get(number % ACCOUNTS.size());
        String to = ACCOUNTS.get(7 * number / 3 % ACCOUNTS.size());
        CompletableFuture<?> transfer = hasMessages && number % 2 == 0
                ? host.forKey(from).execute(Accounts.send(from, number, to))
                : host.transaction()
                        .add(Accounts.add(from, -number))
                        .add(Accounts.add(to, number))
                        .commit();
        var _ = transfer.thenRunAsync(this::next);
    }

    /** Returns how many transfers have ended. */
    public int count() {
        return begun.get() - LANES;
    }

    @Override
    public void close() {
        isClosed = true;
        assertDoesNotThrow(() -> lanes.await());
    }
}
