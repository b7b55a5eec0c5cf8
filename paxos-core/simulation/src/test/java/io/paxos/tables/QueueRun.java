// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.queue.ItemPlace;
import io.paxos.internal.tables.queue.ItemPlace.Section;
import io.paxos.internal.tables.queue.LeasedItem;
import io.paxos.internal.tables.queue.QueueCounts;
import io.paxos.internal.tables.queue.QueuePolicy;
import io.paxos.internal.tables.queue.QueueRows;
import io.paxos.internal.tables.queue.StoredItem;
import io.paxos.internal.tables.runtime.ReadCaptures;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a {@link TableRun}. Callers enqueue, replace and cancel items, while workers fail, close and crash.
 *
 * <p>No item may be lost, invented or delivered early. Without faults, each is delivered once. In the end, the queue
 * must have no rows.
 */
final class QueueRun {
    static final QueueRows QUEUE = new QueueRows("q", null);
    static final QueuePolicy POLICY = new QueuePolicy(1_600, 3, 50, 200);

    private static final int ITEMS = 30;
    private static final long SUPERVISION_MICROS = 200_000;
    private static final long DRAIN_MICROS = 120_000_000;

    /** One item, as its callers and handlers have seen it. */
    private static final class ItemLife {
        final StoredItem item;
        final long handlerMicros;
        final boolean isPoison;

        TableHistory.End enqueue = TableHistory.End.OPEN;
        boolean hasSuccessor;

        /** Whether a cancellation or a replacement may have committed. */
        boolean mayBeRemoved;

        boolean isRemovedInTime;
        int deliveries;
        int successes;

        ItemLife(StoredItem item, long handlerMicros, boolean isPoison) {
            this.item = item;
            this.handlerMicros = handlerMicros;
            this.isPoison = isPoison;
        }

        @Override
        public String toString() {
            return "the item " + item.place() + " (" + enqueue + ", " + deliveries + " deliveries)";
        }
    }

    private final TableRun run;
    private final SplittableRandom random;
    private final List<ItemLife> lives = new ArrayList<>();
    private final Map<NodeId, SimulatedWorkers> workersByNode = new TreeMap<>();

    private boolean isPoisonCured;
    private int openCalls;

    QueueRun(TableRun run, SplittableRandom random) {
        this.run = run;
        this.random = random;
    }

    long nowMicros() {
        return run.cluster.nowMicros();
    }

    void begin(long faultMicros) {
        for (int left = ITEMS; left > 0; ) {
            int burst = random.nextInt(1, 6);
            run.cluster.scheduler().after(random.nextLong(1, faultMicros), () -> {
                for (int i = 0; i < burst && run.hasFaults(); i++) {
                    enqueueAndChange();
                }
            });
            left -= burst;
        }
        supervise();
    }

    /** Gives each process its workers, and sometimes replaces them. */
    private void supervise() {
        for (SimulatedNode node : run.cluster.liveMembers()) {
            SimulatedWorkers workers = workersByNode.get(node.id());
            boolean isCurrent = node.isUp() && workers != null && workers.tables.runsOn(node.process());
            if (node.isUp() && !node.isWitness() && (!isCurrent || (run.hasFaults() && random.nextInt(40) == 0))) {
                if (isCurrent) {
                    workers.close();
                }
                workersByNode.put(node.id(), new SimulatedWorkers(this, run.tablesOf(node), random.split()));
            }
        }
        run.cluster.scheduler().after(SUPERVISION_MICROS, this::supervise);
    }

    // ---- callers ----

    private @Nullable SimulatedTables drawTables() {
        SimulatedNode node = run.cluster.drawNode(random);
        return node.isUp() && !node.isWitness() ? run.tablesOf(node) : null;
    }

    private ItemLife drawLife(String id) {
        long handlerMicros = random.nextInt(3) == 0 ? random.nextLong(1, 600_000) : random.nextLong(1, 2_000);
        boolean isTimed = random.nextInt(3) == 0;
        long micros = nowMicros() + (isTimed ? random.nextLong(2 * SimulatedWorkers.SKEW_MICROS_MAX) : 0);
        return newLife(
                new ItemPlace(isTimed ? Section.TIMED : Section.READY, micros, id),
                handlerMicros,
                random.nextInt(10) == 0);
    }

    private ItemLife newLife(ItemPlace place, long handlerMicros, boolean isPoison) {
        var item = StoredItem.of(place, new UUID(0, lives.size()), new byte[] {(byte) lives.size()});
        lives.add(new ItemLife(item, handlerMicros, isPoison));
        return lives.getLast();
    }

    private void enqueueAndChange() {
        SimulatedTables tables = drawTables();
        if (tables != null) {
            ItemLife life = drawLife("i" + lives.size());
            enqueue(tables, life, () -> {
                if (life.enqueue == TableHistory.End.ANSWERED && random.nextInt(4) == 0) {
                    replaceOrCancel(life);
                }
            });
        }
    }

    private void enqueue(SimulatedTables tables, ItemLife life, Runnable afterEnd) {
        tables.submit(
                update -> {
                    QUEUE.enqueue(update, life.item);
                    return true;
                },
                run.hasFaults() ? 2_000 : 60_000,
                end -> {
                    life.enqueue = endOf(end);
                    afterEnd.run();
                });
    }

    private static TableHistory.End endOf(CallEnd end) {
        return switch (end) {
            case CallEnd.Returned _ -> TableHistory.End.ANSWERED;
            case CallEnd.Unknown _ -> TableHistory.End.OPEN;
            default -> TableHistory.End.NO_EFFECT;
        };
    }

    /** Each item gets at most one such call, after its enqueue has committed. So the order of an id is known. */
    private void replaceOrCancel(ItemLife old) {
        SimulatedTables tables = drawTables();
        if (tables == null || old.hasSuccessor || !run.hasFaults()) {
            return;
        }
        old.hasSuccessor = true;
        old.mayBeRemoved = true;
        if (random.nextInt(3) == 0) {
            tables.submit(update -> QUEUE.cancel(update, old.item.id()), 2_000, end -> onRemoved(old, endOf(end)));
        } else {
            ItemLife next = drawLife(old.item.id());
            enqueue(tables, next, () -> onRemoved(old, next.enqueue));
        }
    }

    private void onRemoved(ItemLife old, TableHistory.End end) {
        old.mayBeRemoved = end != TableHistory.End.NO_EFFECT;
        old.isRemovedInTime = end == TableHistory.End.ANSWERED
                && nowMicros() + SimulatedWorkers.SKEW_MICROS_MAX
                        < old.item.place().micros();
    }

    // ---- workers ----

    private ItemLife lifeOf(LeasedItem claimed) {
        return lives.get((int) claimed.item().serial().getLeastSignificantBits());
    }

    /** Returns the duration of the handler. */
    long onDelivery(LeasedItem claimed, long dayMicros) {
        ItemLife life = lifeOf(claimed);
        life.deliveries++;
        ItemPlace place = life.item.place();
        if (place.section() == Section.TIMED
                && life.deliveries == 1
                && claimed.lease().attempts() == 1) {
            require(place.micros() <= dayMicros || !place.equals(claimed.item().place()), life + " is early");
        }
        require(claimed.item().value()[0] == life.item.value()[0], life + " has another value");
        if (random.nextInt(4) == 0) {
            replaceOrCancel(life);
        }
        return life.handlerMicros;
    }

    /** Returns the failure, or null. */
    @Nullable
    String onHandled(LeasedItem claimed) {
        ItemLife life = lifeOf(claimed);
        if ((life.isPoison && !isPoisonCured) || (run.hasFaults() && random.nextInt(5) == 0)) {
            return "refused";
        }
        life.successes++;
        return null;
    }

    void onStepThrew(Throwable thrown) {
        require(false, "a step of the workers has thrown " + thrown);
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            run.cluster.reportViolation("Queue", violation);
        }
    }

    // ---- the end ----

    private SimulatedTables servingTables() {
        return run.tablesOf(run.cluster.liveMembers().stream()
                .filter(node -> node.isUp() && node.mustServeClients() && !node.isWitness())
                .findFirst()
                .orElseThrow());
    }

    private TableReplica replica() {
        return servingTables().replica();
    }

    private void drain() {
        boolean isDrained = run.runUntil(DRAIN_MICROS, () -> {
            QueueCounts counts = QueueCounts.of(replica().capture(), QUEUE.keys(), 0, (_, _) -> {});
            return openCalls == 0
                    && counts.due() + counts.later() + counts.running() == 0
                    && run.cluster.hasConverged();
        });
        assertTrue(isDrained, "the queue is stalled without faults");
    }

    /** Call this once the faults have ended. Throws an {@link AssertionError} for any violation. */
    void check() {
        run.runUntil(1_200_000, () -> false); // The calls from the time of the faults end.
        drain();
        isPoisonCured = true;
        for (LeasedItem failed : QUEUE.list(new ReadCaptures(replica(), 1).open(), Section.FAILED, lives.size())) {
            openCalls++;
            servingTables()
                    .submit(update -> QUEUE.retry(update, failed.item().id(), nowMicros()), 60_000, end -> openCalls--);
        }
        drain();
        long calmMicros = nowMicros();
        List<ItemLife> calm = enqueueWithoutFaults();
        drain();
        // A tiny witness can be full, and hold up a node's commands. No worker can renew a lease through that.
        boolean hasLogStalled = run.longestWaitMicrosSince(calmMicros) > 1_000L * POLICY.leaseMillis() / 2;
        run.ends.merge(hasLogStalled ? "StalledLog" : "CalmLog", 1, Integer::sum);
        for (ItemLife life : lives) {
            boolean isOwed = life.enqueue == TableHistory.End.ANSWERED && !life.mayBeRemoved;
            boolean isBarred = life.enqueue == TableHistory.End.NO_EFFECT || life.isRemovedInTime;
            assertTrue(!isOwed || life.successes > 0, () -> life + " is lost");
            assertTrue(!isBarred || life.deliveries == 0, () -> life + " must not be delivered");
            assertTrue(
                    !calm.contains(life) || hasLogStalled || life.deliveries <= 1,
                    () -> life + " is repeated without a fault");
            run.ends.merge(life.deliveries > 1 ? "Redelivered" : "Item", 1, Integer::sum);
        }
        assertEquals(
                0, replica().capture().count(KeySpan.startingWith(QUEUE.keys().prefix())), "rows of the queue");
    }

    /** One handler sometimes outlasts its lease. */
    private List<ItemLife> enqueueWithoutFaults() {
        List<ItemLife> calm = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            long handlerMicros = i == 0 && random.nextInt(3) == 0 ? 1_500L * POLICY.leaseMillis() : 20_000;
            calm.add(newLife(new ItemPlace(Section.READY, nowMicros(), "calm" + i), handlerMicros, false));
            openCalls++;
            enqueue(servingTables(), calm.getLast(), () -> openCalls--);
        }
        return calm;
    }
}
