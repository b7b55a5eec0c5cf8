// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.queue.ItemPlace.Section;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Drives dispatchers by hand, in virtual time. */
class QueueDispatcherTest {
    private static final long SECOND = 1_000_000;
    private static final QueuePolicy POLICY = new QueuePolicy(10_000, 4, 1_000, 3_000);
    private static final NodeOrder ALONE = new NodeOrder(0, 1);

    private final QueueFixture rows = new QueueFixture();
    private final SplittableRandom random = new SplittableRandom(1);

    private long nowMicros;
    private long clockErrorMicros;

    private QueueDispatcher workers(int count) {
        return new QueueDispatcher(rows.queue, POLICY, count, random.split(), () -> nowMicros + clockErrorMicros);
    }

    private void enqueue(int count) {
        IntStream.range(0, count).forEach(i -> rows.enqueue(Section.READY, i, "item " + i, new byte[1]));
    }

    private List<QueueStep> poll(QueueDispatcher dispatcher, NodeOrder order) {
        dispatcher.onChange();
        QueueDispatcher.ItemSearch search = dispatcher.prepare(order, nowMicros);
        if (search != null) {
            search.runIn(rows.replica.capture());
        }
        return dispatcher.poll(search, nowMicros);
    }

    /** Runs steps until none is due. */
    private void settle(QueueDispatcher dispatcher) {
        for (var steps = poll(dispatcher, ALONE); !steps.isEmpty(); steps = poll(dispatcher, ALONE)) {
            steps.forEach(step -> dispatcher.onEnd(step, rows.update(step::run), nowMicros));
        }
    }

    private LeasedItem take(QueueDispatcher dispatcher) {
        settle(dispatcher);
        return dispatcher.take(nowMicros);
    }

    @Test
    void anIdleQueueNeedsNoStepAndNoPoll() {
        QueueDispatcher dispatcher = workers(3);
        enqueue(1);
        dispatcher.onHandled(take(dispatcher), null, nowMicros);
        settle(dispatcher);

        assertEquals(List.of(), poll(dispatcher, ALONE));
        assertEquals(Long.MAX_VALUE, dispatcher.nextPollMicros());
        assertEquals(new QueueCounts(0, 0, 0, 0, 0), rows.countsAt(0));
    }

    @Test
    void aTimerIsPolledAtItsTimeAndAnItemWithoutOneIgnoresAWrongClock() {
        QueueDispatcher dispatcher = workers(2);
        rows.enqueue(Section.TIMED, 2 * SECOND, "timer", new byte[1]);
        rows.enqueue(Section.READY, 3_600 * SECOND, "from a fast clock", new byte[1]);

        assertEquals("from a fast clock", take(dispatcher).item().id());
        assertNull(take(dispatcher));
        assertEquals(2 * SECOND, dispatcher.nextPollMicros());
        nowMicros = 2 * SECOND;
        assertEquals("timer", take(dispatcher).item().id());
    }

    @Test
    void threeNodesChooseDifferentItems() {
        enqueue(100);

        List<String> chosen = IntStream.range(0, 3)
                .mapToObj(node -> (QueueStep.ClaimStep)
                        poll(workers(8), new NodeOrder(node, 3)).getFirst())
                .flatMap(claim -> claim.chosen().stream())
                .map(item -> item.place().id())
                .toList();

        assertEquals(24, chosen.stream().distinct().count());
    }

    @Test
    void aClaimThatKeepsLosingReservesNoItemOfTheWinners() {
        enqueue(2);
        QueueDispatcher loser = workers(2);
        QueueStep claim = poll(loser, ALONE).getFirst();
        QueueDispatcher first = workers(1);
        QueueDispatcher second = workers(1);
        Runnable secondReports = () -> {
            second.onHandled(second.take(nowMicros), null, nowMicros);
            settle(second);
        };

        CallEnd end = rows.update(2, claim::run, List.of(() -> settle(first), () -> settle(second), secondReports));
        loser.onEnd(claim, end, nowMicros);
        first.onHandled(first.take(nowMicros), null, nowMicros);
        settle(first);

        assertNull(loser.take(nowMicros));
        assertEquals(new QueueCounts(0, 0, 0, 0, 0), rows.countsAt(0));
    }

    @Test
    void aClaimGetsATurnAgainstACallerThatKeepsReplacingAnItem() {
        enqueue(2);
        QueueDispatcher dispatcher = workers(2);
        QueueStep claim = poll(dispatcher, ALONE).getFirst();
        Runnable replace = () -> rows.enqueue(Section.READY, 0, "item 0", new byte[1]);
        Runnable loseToTheTurn = () -> assertThrows(IllegalStateException.class, replace::run);

        dispatcher.onEnd(claim, rows.update(2, claim::run, List.of(replace, replace, loseToTheTurn)), nowMicros);

        assertEquals("item 0", dispatcher.take(nowMicros).item().id());
        assertEquals("item 1", dispatcher.take(nowMicros).item().id());
    }

    @Test
    void theLastChoiceOfAnItemTakesItAfter24Milliseconds() {
        enqueue(1);
        List<Long> delays = new ArrayList<>();

        for (int node = 0; node < 3; node++) {
            QueueDispatcher dispatcher = workers(1);
            nowMicros = 0;
            while (poll(dispatcher, new NodeOrder(node, 3)).isEmpty()) {
                nowMicros = dispatcher.nextPollMicros();
            }
            delays.add(nowMicros);
        }

        assertEquals(List.of(0L, 12_000L, 24_000L), delays.stream().sorted().toList());
    }

    @Test
    void aLeaseLastsWhileItIsRenewedWhateverTheClocksShow() {
        QueueDispatcher holder = workers(1);
        QueueDispatcher rival = workers(1);
        enqueue(1);
        LeasedItem first = take(holder);

        for (int i = 0; i < 20; i++) {
            nowMicros = holder.nextPollMicros();
            clockErrorMicros += 3_600 * SECOND;
            settle(holder);
            assertNull(take(rival));
        }
        nowMicros += 10 * SECOND - 1;
        assertNull(take(rival));
        nowMicros++;
        assertEquals(2, take(rival).lease().attempts());

        holder.onHandled(first, "too late", nowMicros);
        settle(holder);
        assertEquals(new QueueCounts(0, 0, 1, 0, 0), rows.countsAt(nowMicros));
    }

    @Test
    void thePausesDoubleUpToTheirLimit() {
        QueueDispatcher dispatcher = workers(1);
        enqueue(1);
        List<Long> seconds = new ArrayList<>();

        while (nowMicros < Long.MAX_VALUE) {
            seconds.add(nowMicros / SECOND);
            dispatcher.onHandled(take(dispatcher), "refused", nowMicros);
            settle(dispatcher);
            nowMicros = dispatcher.nextPollMicros();
        }

        assertEquals(List.of(0L, 1L, 3L, 6L), seconds);
        assertEquals(new QueueCounts(0, 0, 0, 1, 0), rows.countsAt(0));
    }

    @Test
    void anItemThatKeepsStoppingItsWorkersIsSetAside() {
        enqueue(1);
        int deliveries = 0;

        while (rows.countsAt(0).failed() == 0) {
            QueueDispatcher doomed = workers(1);
            LeasedItem claimed = take(doomed);
            nowMicros += claimed == null ? 10 * SECOND : 0;
            deliveries += claimed != null || take(doomed) != null ? 1 : 0;
        }

        assertEquals(4, deliveries);
    }

    @Test
    void itemsThatWereClaimedInAdvanceReturnIfAHandlerIsSlow() {
        QueueDispatcher dispatcher = workers(1);
        enqueue(10);
        dispatcher.onHandled(take(dispatcher), null, nowMicros);
        assertNotNull(take(dispatcher));
        assertEquals(9, rows.countsAt(0).running());

        nowMicros = dispatcher.nextPollMicros();
        settle(dispatcher);

        assertEquals(200_000, nowMicros);
        assertEquals(8, rows.countsAt(0).due());
        assertEquals(1, take(workers(1)).lease().attempts());
    }

    @Test
    void aCloseReturnsUnusedItemsAndAwaitsTheReportOfARunningOne() {
        QueueDispatcher dispatcher = workers(3);
        enqueue(3);
        LeasedItem running = take(dispatcher);

        dispatcher.close();
        assertNull(take(dispatcher));
        dispatcher.onHandled(running, null, nowMicros);
        QueueStep report = poll(dispatcher, ALONE).getFirst();
        rows.update(report::run);
        dispatcher.onEnd(report, new CallEnd.Unknown("lost"), nowMicros);
        nowMicros = dispatcher.nextPollMicros();
        settle(dispatcher);

        assertTrue(dispatcher.isDrained());
        assertEquals(new QueueCounts(2, 0, 0, 0, 0), rows.countsAt(0));
    }

    @Test
    void failuresOfLargeItemsAreStoredInSeveralSteps() {
        QueueDispatcher dispatcher = workers(8);
        IntStream.range(0, 8)
                .forEach(i -> rows.enqueue(Section.READY, i, "item " + i, new byte[StoredItem.VALUE_BYTES_MAX]));
        List<LeasedItem> all =
                IntStream.range(0, 8).mapToObj(i -> take(dispatcher)).toList();

        all.forEach(claimed -> dispatcher.onHandled(claimed, "\u20ac".repeat(1_000), nowMicros));
        settle(dispatcher);

        assertEquals(new QueueCounts(0, 8, 0, 0, 0), rows.countsAt(0));
    }

    @Test
    void aClaimThatEndsAfterACloseIsReturned() {
        QueueDispatcher dispatcher = workers(2);
        enqueue(2);
        QueueStep claim = poll(dispatcher, ALONE).getFirst();

        dispatcher.close();
        dispatcher.onEnd(claim, rows.update(claim::run), nowMicros);
        settle(dispatcher);

        assertTrue(dispatcher.isDrained());
        assertEquals(new QueueCounts(2, 0, 0, 0, 0), rows.countsAt(0));
    }

    private final QueueRows hourly = new QueueRows("mails", after -> after.plusSeconds(3_600));

    private QueueDispatcher hourlyWorkers() {
        var dispatcher = new QueueDispatcher(hourly, new QueuePolicy(10_000, 1, 1, 1), 2, random, () -> nowMicros);
        settle(dispatcher);
        return dispatcher;
    }

    @Test
    void aCancelledRunIsPlannedAgain() {
        QueueDispatcher dispatcher = hourlyWorkers();

        assertEquals(new CallEnd.Returned(true), rows.update(update -> hourly.cancel(update, "1970-01-01T01:00:00Z")));
        settle(dispatcher);

        assertEquals(1, rows.countsAt(0).later());
    }

    @Test
    void aRetriedRunOverlapsNoOther() {
        QueueDispatcher dispatcher = hourlyWorkers();
        nowMicros = 3_600 * SECOND;
        LeasedItem first = take(dispatcher);
        dispatcher.onHandled(first, "refused", nowMicros);
        settle(dispatcher);
        nowMicros *= 2;
        LeasedItem second = take(dispatcher);
        Supplier<CallEnd> retry =
                () -> rows.update(update -> hourly.retry(update, first.item().id(), nowMicros));

        assertEquals(new CallEnd.Returned(false), retry.get());
        dispatcher.onHandled(second, null, nowMicros);
        settle(dispatcher);
        assertEquals(new CallEnd.Returned(true), retry.get());
        nowMicros *= 2;

        assertEquals(first.item().id(), take(dispatcher).item().id());
        assertNull(take(dispatcher));
    }

    @Test
    void theAgeOfAClaimOutlastsItsRenewals() {
        QueueDispatcher dispatcher = workers(1);
        var ages = new ClaimAges();
        LongSupplier age = () -> {
            Map<ItemPlace, Long> tokens = new LinkedHashMap<>();
            var _ = QueueCounts.of(rows.replica.capture(), rows.queue.keys(), nowMicros, tokens::put);
            return ages.observe(tokens, nowMicros / 1_000);
        };
        enqueue(2);
        LeasedItem hung = take(dispatcher);
        assertEquals(0, age.getAsLong());

        nowMicros += 60 * SECOND;
        settle(dispatcher);
        assertEquals(60_000, age.getAsLong());

        dispatcher.onHandled(hung, null, nowMicros);
        assertNotNull(take(dispatcher));
        assertEquals(0, age.getAsLong());
    }
}
