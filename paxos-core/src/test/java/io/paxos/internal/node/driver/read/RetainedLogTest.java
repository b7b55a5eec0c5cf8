// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.ForcedMark;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RetainedLogTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(1));
    private static final LogIndex INDEX = LogIndex.of(
            0,
            List.of(),
            List.of(
                    new LogIndex.Sample(0, 0, 0),
                    new LogIndex.Sample(10, 100, 0),
                    new LogIndex.Sample(20, 200, 0),
                    new LogIndex.Sample(30, 300, 0)));

    private static <T> T unused(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    throw new AssertionError("unexpected call of " + method.getName());
                }));
    }

    /** Returns the floor after each snapshot, at which the given slot is the lowest damaged one. */
    private static List<Long> floors(long... damagedSlots) {
        DurableState fresh = DurableState.fresh(SELF);
        AtomicLong damaged = new AtomicLong();
        var log = new RetainedLog(
                fresh,
                new LogRetention(1_000, 0, 1_000, false),
                unused(DriverPorts.class),
                unused(WorkerPorts.class),
                new ForcedMark(fresh, new PauseAwareClock(300, 100)),
                new ApplyFeed(0, 0, 1, 1, 1),
                damaged::get);
        List<Long> floors = new ArrayList<>();
        for (long slot : damagedSlots) {
            damaged.set(slot);
            log.trim(20, INDEX);
            floors.add(log.floor());
        }
        return floors;
    }

    @Test
    void theFloorPassesASlotThatStaysDamagedForTwoSnapshots() {
        assertEquals(List.of(0L, 0L, 10L), floors(5, 5, 5));
    }

    @Test
    void aRepairThatMakesProgressKeepsTheLog() {
        assertEquals(List.of(0L, 0L, 0L, 0L), floors(5, 6, 7, 8));
    }

    /** The index advances its start if it has too many notes, and after a snapshot was installed. */
    @Test
    void anIndexThatPassesAHoldIsReportedOnce() {
        List<String> reports = new ArrayList<>();
        DurableState fresh = DurableState.fresh(SELF);
        var log = new RetainedLog(
                fresh,
                LogRetention.DEFAULT,
                (DriverPorts) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {DriverPorts.class}, (proxy, method, arguments) -> {
                            reports.add(method.getName() + List.of(arguments));
                            return null;
                        }),
                unused(WorkerPorts.class),
                new ForcedMark(fresh, new PauseAwareClock(300, 100)),
                new ApplyFeed(0, 0, 1, 1, 1),
                () -> 0);
        log.restore(INDEX, new TreeMap<>(Map.of(new HoldName("slow"), 15L, new HoldName("fast"), 26L)));
        log.setIndex(LogIndex.startingAfter(14, 0));
        log.setIndex(LogIndex.startingAfter(15, 0));
        log.setIndex(LogIndex.startingAfter(25, 0));
        assertEquals(List.of("onHoldPassed[slow, 15, 16]"), reports);
        assertEquals(1, log.status().droppedHolds());

        log.trimAll(26);
        assertEquals(List.of("onHoldPassed[slow, 15, 16]", "onHoldPassed[fast, 26, 27]"), reports);
        assertEquals(2, log.status().holds().size(), "the holds retain the remaining log");
    }

    /** The reader had advanced from 5 to 15, but the node crashed before it stored that. */
    @Test
    void theBoundKeepsARestoredHoldUntilItPassesEveryEarlierAdvance() {
        DurableState fresh = DurableState.fresh(SELF);
        var log = new RetainedLog(
                fresh,
                new LogRetention(0, 0, 200, false),
                ignoring(DriverPorts.class),
                ignoring(WorkerPorts.class),
                new ForcedMark(fresh, new PauseAwareClock(300, 100)),
                new ApplyFeed(14, 14, 1, 1, 1),
                () -> 0);
        HoldName reader = new HoldName("reader");
        HoldName confirmed = new HoldName("confirmed");
        log.restore(INDEX, new TreeMap<>(Map.of(reader, 5L, confirmed, 5L)));
        log.hold(confirmed, 6, answer -> {});
        log.onReady();

        log.trim(30, INDEX);
        log.trim(30, INDEX);
        assertEquals(11, log.firstSlot());
        assertEquals(Map.of(reader, 11L), log.status().holds());
        assertEquals(1, log.status().droppedHolds());

        List<LogIndex.Sample> longer = new ArrayList<>(INDEX.samples());
        longer.add(new LogIndex.Sample(40, 400, 0));
        log.trim(40, LogIndex.of(0, List.of(), longer));
        assertEquals(Map.of(), log.status().holds());
    }

    @Test
    void theDriverReportsItsReadinessToALogWithRestoredHolds() {
        var cluster = new TurnedCluster(
                1, DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000));
        RetainedLog log = cluster.node(1).driver.log();
        log.restore(log.index(), new TreeMap<>(Map.of(new HoldName("reader"), 1L)));
        cluster.node(1).turn(0);
        assertTrue(log.awaitsReadiness());
        cluster.settle();
        assertFalse(log.awaitsReadiness());
    }

    private static <T> T ignoring(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null));
    }
}
