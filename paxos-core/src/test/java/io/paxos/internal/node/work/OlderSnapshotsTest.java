// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.read.LogRetention.WayBack;
import io.paxos.internal.node.driver.read.LogVolume;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.snapshot.SnapshotSource;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node keeps a few older snapshots, so that a restore can use its retained log. The test runs in virtual time. */
final class OlderSnapshotsTest {
    private static final long AGE_MILLIS = 30_000;

    private final MemoryStorage directory = new MemoryStorage();
    private final Map<Long, Long> millisBySlot = new HashMap<>();
    private SoleVoter node;
    private long volumeBytes = 1L << 40;
    private long freeBytes = 1L << 39;

    private void start(long logBytesMax, WayBack wayBack) throws IOException {
        var retention = new LogRetention(0, AGE_MILLIS, logBytesMax, false).with(wayBack);
        node = new SoleVoter(null, directory, SnapshotOptions.DEFAULT, retention);
        node.core.driver().log().useVolume(new LogVolume() {
            @Override
            public long totalBytes() {
                return volumeBytes;
            }

            @Override
            public OptionalLong freeBytes() {
                return OptionalLong.of(freeBytes);
            }
        });
        node.start();
    }

    @Test
    void theSnapshotAtTheFloorStaysBecauseTheLogContinuesIt() {
        var older = new OlderSnapshots();
        List.of(6L, 7L).forEach(slot -> older.add(new OlderSnapshots.Saved(slot, 0, 1)));

        older.dropBelow(7);

        assertEquals(List.of(false, true), List.of(older.contains(6), older.contains(7)));
    }

    private void run(long millis) throws IOException {
        for (long end = node.nowMillis + millis; node.nowMillis < end; ) {
            node.workers.journal().runPeriodicWork();
            node.runMillis(10);
            for (SnapshotTask task : HeldWork.takeAll(node.held.snapshotTasks)) {
                node.workers.snapshots().run(task, node.held.applyTasks::add);
            }
        }
    }

    private void writeAndSave(long pauseMillis) throws IOException {
        run(pauseMillis);
        long millis = node.nowMillis;
        node.submit(5_000);
        run(100);
        node.iterate(driver -> driver.snapshots().takeNow());
        run(400);
        millisBySlot.put(snapshots().getLast(), millis);
    }

    private void writeAndSaveTimes(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            writeAndSave(0);
        }
    }

    /** Returns the slots of the files, oldest first. */
    private List<Long> snapshots() throws IOException {
        return SnapshotSource.slotsIn(directory).reversed();
    }

    private long floor() {
        return node.core.driver().status().floor();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theOldestSnapshotIsOlderThanHalfOfTheAgeAndTheLogContinuesIt(long seed) throws IOException {
        start(1 << 30, WayBack.BY_SETTING);
        var random = new SplittableRandom(seed);
        for (int i = 0; i < 200; i++) {
            writeAndSave(random.nextInt(20) == 0 ? random.nextLong(10_000) : 0);

            List<Long> kept = snapshots();
            assertTrue(kept.size() <= OlderSnapshots.COUNT_MAX + 2 && kept.getFirst() >= floor(), kept.toString());
            long reachMillis = node.nowMillis - millisBySlot.get(kept.getFirst());
            assertTrue(floor() == 0 || reachMillis >= AGE_MILLIS / 2, "seed " + seed + ": " + reachMillis + " ms");
        }
        assertTrue(floor() > 100, "floor " + floor());
    }

    @Test
    void aBoundedLogShortensTheReach() throws IOException {
        start(10_000, WayBack.BY_DEFAULT);
        writeAndSaveTimes(50);

        long slots = snapshots().getLast() - floor();
        assertTrue(slots >= 10 && slots <= 30, slots + " slots");
        assertEquals(OlderSnapshots.COUNT_MAX + 2, snapshots().size());
        assertTrue(snapshots().getFirst() >= floor() && snapshots().getFirst() <= floor() + slots / 2);
    }

    @Test
    void theOlderSnapshotsTakeAtMostAnEighthOfTheVolume() throws IOException {
        start(1 << 30, WayBack.BY_SETTING);
        writeAndSaveTimes(8);
        long oldest = snapshots().getFirst();

        volumeBytes = 8 * directory.status(SnapshotSource.fileOf(oldest)).bytes() * 3 / 2;
        writeAndSaveTimes(1);

        assertEquals(3, snapshots().size());
        assertEquals(oldest, snapshots().getFirst());
    }

    @Test
    void onAFullVolumeTheyGiveWayWithoutAWriteAndTheOldestGoesLast() throws IOException {
        start(1 << 30, WayBack.BY_SETTING);
        writeAndSaveTimes(8);
        List<Long> before = snapshots();

        freeBytes = 0;
        run(3_000);
        assertEquals(List.of(before.get(0), before.get(4), before.get(5)), snapshots());
        run(2_000);
        assertEquals(before.subList(4, 6), snapshots());
    }

    @Test
    void theReplicaOfAGroupKeepsOnlyTwo() throws IOException {
        start(1 << 30, WayBack.NONE);
        writeAndSaveTimes(8);

        assertEquals(2, snapshots().size());
    }
}
