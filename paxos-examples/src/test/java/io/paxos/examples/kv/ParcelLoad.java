// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.UnknownOutcomeException;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.Tables;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The load of a {@link ParcelService}. Each update counts a parcel twice. It uses only the API of 0.6.0. */
final class ParcelLoad {
    static final String BALANCES = "the counts balance at ";

    record Depot(long parcels, ParcelService.Status status) {}

    private static final Table<Integer, Depot> DEPOTS = Table.of("depots", Integer.class, Depot.class);
    private static final Table<String, Long> TOTALS = Table.of("totals", String.class, Long.class);
    private static final int COMMITS_PER_AUDIT = 20;

    private final Semaphore commits = new Semaphore(0);
    private boolean isStarted;
    private volatile long confirmed;
    private volatile @Nullable RuntimeException failure;

    /** Starts the load unless it runs, awaits some further commits, and compares the counts. */
    String audit(Tables tables) {
        if (!isStarted) {
            isStarted = true;
            Thread.ofPlatform().daemon().start(() -> run(tables));
        }
        commits.drainPermits();
        if (failure == null) {
            commits.acquireUninterruptibly(COMMITS_PER_AUDIT);
        }
        long least = confirmed;
        return tables.read(rows -> {
            long total = rows.get(TOTALS, "all").orElse(0L);
            long sum = rows.scan(DEPOTS).values().stream()
                    .mapToLong(Depot::parcels)
                    .sum();
            return failure == null && total == sum && total >= least
                    ? BALANCES + total
                    : "total " + total + ", sum " + sum + ", confirmed " + least + ", failure " + failure;
        });
    }

    private void run(Tables tables) {
        while (failure == null) {
            try {
                long total = tables.update(ParcelLoad::count);
                if (total <= confirmed) {
                    throw new IllegalStateException("the total " + total + " follows " + confirmed);
                }
                confirmed = total;
                commits.release();
            } catch (UnknownOutcomeException _) {
                // The counts balance in either case.
            } catch (RuntimeException unexpected) {
                failure = unexpected;
                commits.release(COMMITS_PER_AUDIT);
            }
            LockSupport.parkNanos(5_000_000);
        }
    }

    private static long count(Rows rows) {
        int depot = ThreadLocalRandom.current().nextInt(50);
        long parcels = rows.get(DEPOTS, depot).map(Depot::parcels).orElse(0L);
        rows.put(DEPOTS, depot, new Depot(parcels + 1, ParcelService.Status.IN_TRANSIT));
        return rows.put(TOTALS, "all", rows.get(TOTALS, "all").orElse(0L) + 1);
    }
}
