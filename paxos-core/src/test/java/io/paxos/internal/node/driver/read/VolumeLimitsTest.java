// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.ForcedMark;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The volume has 800 MiB, of which 200 MiB are the reserve. Each slot takes 1 MiB, and every tenth has a snapshot. */
class VolumeLimitsTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;
    private static final LogRetention STORE_DEFAULTS = new LogRetention(GIB, 0, 4 * GIB, false, true, true, false);
    private static final LogRetention HOLD_DEFAULTS = new LogRetention(0, 0, 4 * GIB, false, true, true, false);
    private static final LogRetention LARGE = new LogRetention(GIB, 0, GIB, false);

    private final VolumeShare.Usage usage = new VolumeShare.Usage();
    private final List<String> reports = new ArrayList<>();
    private long freeBytes = 400 * MIB;
    private long nowMillis;

    private final class Log {
        final VolumeShare volume = new VolumeShare(800 * MIB, () -> OptionalLong.of(freeBytes), usage);
        final RetainedLog retained;
        long coveredSlot;

        Log(LogRetention retention, Map<HoldName, Long> holds) {
            DurableState fresh = DurableState.fresh(new MemberId(new NodeId(1), new Incarnation(1)));
            retained = new RetainedLog(
                    fresh,
                    retention,
                    recording(DriverPorts.class, reports),
                    recording(WorkerPorts.class, new ArrayList<>()),
                    new ForcedMark(fresh, new PauseAwareClock(300, 100)),
                    new ApplyFeed(0, 0, 1, 1, 1),
                    () -> 0);
            retained.useVolume(volume);
            retained.restore(indexUpTo(0), new TreeMap<>(holds));
            retained.onReady();
        }

        long floorAfterSnapshotAt(long slot) {
            coveredSlot = slot - 10;
            retained.trim(coveredSlot, indexUpTo(slot));
            return retained.floor();
        }

        long floorAfterPoll(long snapshotBytes) {
            nowMillis += 1_000;
            if (retained.pollVolume(nowMillis, coveredSlot, snapshotBytes)) {
                retained.trim(coveredSlot);
            }
            return retained.floor();
        }
    }

    private static <T> T recording(Class<T> type, List<String> calls) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    calls.add(method.getName() + List.of(arguments));
                    return null;
                }));
    }

    private static LogIndex indexUpTo(long slot) {
        return LogIndex.of(
                0,
                List.of(),
                LongStream.rangeClosed(0, slot / 10)
                        .mapToObj(i -> new LogIndex.Sample(10 * i, 10 * i * MIB, 0))
                        .toList());
    }

    private static Map<HoldName, Long> holdAt(long slot) {
        return Map.of(new HoldName("audit"), slot);
    }

    @Test
    void theDefaultSizeIsAnEighthOfTheVolumeForAllLogsTogether() {
        Log first = new Log(STORE_DEFAULTS, Map.of());
        assertEquals(200, first.floorAfterSnapshotAt(300));

        Log second = new Log(STORE_DEFAULTS, Map.of());
        assertEquals(250, first.floorAfterPoll(0), "an idle log shrinks too");
        assertEquals(250, second.floorAfterSnapshotAt(300));

        second.volume.close();
        assertEquals(250, first.floorAfterPoll(0));
        assertEquals(300, first.floorAfterSnapshotAt(400));
        assertEquals(List.of(), reports);
    }

    @Test
    void aHoldMayUseThePartOfTheDefaultBoundThatOtherLogsLeave() {
        Log first = new Log(HOLD_DEFAULTS, holdAt(1));
        Log second = new Log(HOLD_DEFAULTS, holdAt(1));
        assertEquals(0, first.floorAfterSnapshotAt(180));
        assertEquals(0, first.floorAfterPoll(0));

        assertEquals(0, second.floorAfterPoll(0));
        assertEquals(0, second.floorAfterSnapshotAt(100), "an equal share is certain");
        assertEquals(100 * MIB, second.retained.status().bytesMax());
        assertEquals(0, second.floorAfterPoll(0));
        assertEquals(70, first.floorAfterPoll(0));
        assertEquals(List.of("onHoldDropped[audit, 1, 71]"), reports);
    }

    @Test
    void aConfiguredSizeGivesWayByTheMissingBytes() {
        Log log = new Log(LARGE, Map.of());
        assertEquals(0, log.floorAfterSnapshotAt(500));
        freeBytes = 200 * MIB;
        assertEquals(0, log.floorAfterPoll(0));

        freeBytes = 175 * MIB;
        assertEquals(30, log.floorAfterPoll(0));
        assertEquals(List.of("onLogGaveWay[" + 175 * MIB + ", 31]"), reports);
        assertEquals(50, log.floorAfterSnapshotAt(520), "the log does not grow during the shortage");

        freeBytes = 205 * MIB;
        assertEquals(50, log.floorAfterPoll(0));
        assertEquals(50, log.floorAfterSnapshotAt(530));
        assertEquals(90, log.floorAfterPoll(45 * MIB), "the next snapshot needs space too");
    }

    @Test
    void aHoldGivesWayOnlyWhenHalfOfTheReserveIsUsed() {
        Log log = new Log(LARGE, holdAt(25));
        assertEquals(0, log.floorAfterSnapshotAt(500));
        freeBytes = 100 * MIB;
        assertEquals(20, log.floorAfterPoll(0));
        assertEquals(1, log.retained.status().holds().size());

        freeBytes = 90 * MIB;
        assertEquals(130, log.floorAfterPoll(0));
        assertEquals("onHoldDropped[audit, 25, 131]", reports.get(2));
    }

    @Test
    void aFullVolumeNeverTrimsTheLogThatTheSnapshotsNeed() {
        Log log = new Log(LARGE, Map.of());
        assertEquals(0, log.floorAfterSnapshotAt(100));
        freeBytes = 0;
        assertEquals(90, log.floorAfterPoll(0));
        assertEquals(90, log.floorAfterPoll(0));
    }

    @Test
    void aReceivedSnapshotIsReportedOnlyWithAConfiguredRetention() {
        new Log(STORE_DEFAULTS, Map.of()).retained.onSnapshotReceived(30);
        new Log(LARGE, Map.of()).retained.onSnapshotReceived(40);
        assertEquals(List.of("onRetainedLogSkipped[41]"), reports);
    }

    @Test
    void aLogThatIsTheStateGivesUpOnlyItsHolds() {
        Log log = new Log(new LogRetention(400 * MIB, 0, GIB, true), holdAt(1));
        assertEquals(0, log.floorAfterSnapshotAt(500));
        freeBytes = 0;
        assertEquals(100, log.floorAfterPoll(0));
        assertEquals(100, log.floorAfterPoll(0));
    }

    @Test
    void logsShareAShortageByTheirSizes() {
        Log first = new Log(LARGE, Map.of());
        Log second = new Log(LARGE, Map.of());
        first.floorAfterSnapshotAt(300);
        second.floorAfterSnapshotAt(300);
        first.floorAfterPoll(0);
        second.floorAfterPoll(0);
        freeBytes = 125 * MIB;
        assertEquals(List.of(40L, 40L), List.of(first.floorAfterPoll(0), second.floorAfterPoll(0)));
    }

    @Test
    void theDefaultBoundWarnsWhenItOverridesTheAge() {
        Log log = new Log(new LogRetention(0, 60_000, 4 * GIB, false, true, true, false), Map.of());
        assertEquals(0, log.floorAfterSnapshotAt(200));
        assertEquals(100, log.floorAfterSnapshotAt(300));
        assertEquals(List.of("onAgeNotRetained[" + 200 * MIB + ", 101]"), reports);
    }

    @Test
    void aLogThatIsTheStateKeepsItsWholeDefaultBound() {
        Log log = new Log(new LogRetention(0, 60_000, 4 * GIB, true, true, true, false), Map.of());
        assertEquals(0, log.floorAfterSnapshotAt(300));
    }

    @Test
    void aHoldSurvivesASevereShortageWhileDormantLogsCanGiveWay() {
        Log log = new Log(HOLD_DEFAULTS, Map.of(new HoldName("index"), 1L));
        assertEquals(0, log.floorAfterSnapshotAt(100));
        freeBytes = 50 * MIB;

        usage.setDormantSurplusBytes(50 * MIB);
        assertEquals(0, log.floorAfterPoll(0));
        usage.setDormantSurplusBytes(49 * MIB);
        assertEquals(90, log.floorAfterPoll(0));
    }

    @Test
    void dormantLogsLowerTheBoundOfARunningOne() {
        usage.addDormant(9, 150 * MIB);
        Log log = new Log(new LogRetention(0, 1_000, 4 * GIB, false, true, true, false), Map.of());

        assertEquals(50, log.floorAfterSnapshotAt(100));
        log.floorAfterPoll(0);
        assertEquals(
                new LogAccount(40 * MIB, 40 * MIB, 50 * MIB),
                log.retained.status().account());
        assertEquals(50 * MIB, log.retained.availableOf(200 * MIB)); // A witness asks this.
    }

    @Test
    void aLogThatOpensAboveItsBoundShrinksWithoutASnapshot() {
        usage.addDormant(9, 150 * MIB);
        Log log = new Log(new LogRetention(0, 1_000, 4 * GIB, false, true, true, false), Map.of());
        log.retained.restore(indexUpTo(100), new TreeMap<>());
        log.coveredSlot = 90;

        assertEquals(50, log.floorAfterPoll(0));
    }
}
