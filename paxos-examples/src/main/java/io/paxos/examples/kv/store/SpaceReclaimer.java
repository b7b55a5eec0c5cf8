// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.cli.DaemonThread;
import io.paxos.examples.kv.store.CompactionSchedule.Sizes;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.EndpointStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Frees the disk space of deleted, expired and shortened values, for all open stores of a server. Without it, only
 * later writes would do that. It uses one thread, and nothing enters the log.
 */
final class SpaceReclaimer implements EndpointStatus {
    private static final Logger LOG = Loggers.of(SpaceReclaimer.class);

    private static final String PROBLEM = "a store no longer frees its disk space, until a restart";

    /** The pause between two rounds, and the longest time that a round deletes the expired rows of one store. */
    private static final long ROUND_MILLIS = 2_000;

    /** The pause between two deletions, in which commands get the store. */
    private static final long STEP_PAUSE_NANOS = 1_000_000;

    private final Map<DiskKvStateMachine, CompactionSchedule> stores = new ConcurrentHashMap<>();
    private final Set<DiskKvStateMachine> failedStores = ConcurrentHashMap.newKeySet();
    private final boolean hasThread;

    /** Null while no store is open. */
    private @Nullable ScheduledExecutorService timer;

    /** @param hasThread false if the caller runs the rounds */
    SpaceReclaimer(boolean hasThread) {
        this.hasThread = hasThread;
    }

    synchronized void add(DiskKvStateMachine store) {
        if (hasThread && timer == null) {
            timer = Executors.newSingleThreadScheduledExecutor(task -> new DaemonThread(task, "kv-reclaimer"));
            var _ = timer.scheduleWithFixedDelay(this::runRound, ROUND_MILLIS, ROUND_MILLIS, TimeUnit.MILLISECONDS);
        }
        stores.put(store, new CompactionSchedule());
    }

    synchronized void remove(DiskKvStateMachine store) {
        stores.remove(store);
        failedStores.remove(store);
        if (stores.isEmpty() && timer != null) {
            timer.shutdown();
            timer = null;
        }
    }

    void runRound() {
        stores.forEach((store, schedule) -> {
            try {
                reclaim(store, schedule);
            } catch (IOException | RuntimeException failed) {
                onFailure(store, schedule, failed);
            }
        });
    }

    private synchronized void onFailure(DiskKvStateMachine store, CompactionSchedule schedule, Exception failed) {
        if (stores.remove(store, schedule)) { // otherwise the store was closed meanwhile
            failedStores.add(store);
            LOG.warn("{}: {}", PROBLEM, failed.toString());
        }
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    @Override
    public List<String> problems() {
        return failedStores.isEmpty() ? List.of() : List.of(PROBLEM);
    }

    private static void reclaim(DiskKvStateMachine store, CompactionSchedule schedule) throws IOException {
        long endMillis = nowMillis() + ROUND_MILLIS;
        while (store.reclaimExpired() && nowMillis() < endMillis) {
            LockSupport.parkNanos(STEP_PAUSE_NANOS);
        }
        Sizes before = store.sizes();
        if (!store.hasDroppedRows() && schedule.isDue(before, nowMillis())) {
            store.compact();
            schedule.onCompacted(before, store.sizes(), nowMillis());
        }
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
