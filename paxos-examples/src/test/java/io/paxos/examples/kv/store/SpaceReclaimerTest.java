// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.store.CompactionSchedule.Sizes;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The disk space of a store that gets no further writes. */
class SpaceReclaimerTest {
    private static final int KEYS = 30;
    private static final long MIB = 1 << 20;

    @TempDir
    Path home;

    private static void fill(StorePair pair) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < KEYS; i++) {
            byte[] value = new byte[100_000];
            random.nextBytes(value);
            pair.apply(KvCommand.of(Operation.SET, ("k" + i).getBytes(StandardCharsets.US_ASCII), value));
        }
        pair.commit();
        pair.disk.flush();
    }

    private static void changeEachKey(StorePair pair, String command) throws IOException {
        for (int i = 0; i < KEYS; i++) {
            pair.apply(command.replace("KEY", "k" + i));
        }
        pair.commit();
        pair.nowMillis = 11;
        pair.apply("DBSIZE");
    }

    @ParameterizedTest
    @CsvSource({
        "DEL KEY, false",
        "DEL KEY, true",
        "SET KEY short, false",
        "PEXPIRE KEY 10, false",
        "PEXPIRE KEY 10, true"
    })
    void oneRoundFreesTheSpace(String command, boolean restarts) throws Exception {
        try (StorePair pair = new StorePair(home)) {
            fill(pair);
            changeEachKey(pair, command);
            pair.commit();
            assertTrue(pair.rows.fileBytes() > 2 * MIB);
            if (restarts) { // RocksDB may compact by itself afterwards.
                pair.switchTo(pair.directory);
            }

            pair.reclaimer.runRound();

            assertTrue(pair.rows.fileBytes() < 10_000, pair.rows.fileBytes() + " bytes");
            pair.assertSameState();
        }
    }

    @Test
    void openTransactionIsNotCommitted() throws Exception {
        try (StorePair pair = new StorePair(home)) {
            fill(pair);
            changeEachKey(pair, "PEXPIRE KEY 10");
            pair.apply("SET uncommitted 1");

            pair.reclaimer.runRound();

            pair.switchTo(pair.directory);
            assertEquals(KEYS, pair.count(RowKind.KEY));
        }
    }

    /** The reclaimer frees the native transaction that a scan iterates over, which would crash the process. */
    @Test
    void scanOfAGroupWaitsForTheReclaimersLock() throws Exception {
        try (StorePair pair = new StorePair(home)) {
            pair.apply("SET k 1");
            pair.commit();
            KvCommand all = KvCommand.of(Operation.SCAN, KvCommand.bytesOf(0), KvCommand.bytesOf(9), new byte[] {'*'});
            FutureTask<byte[]> page = new FutureTask<>(() -> pair.disk.scan(ScanPage.Cursors.WHOLE, 0, all));
            Thread scanner = new Thread(page);
            synchronized (pair.disk) {
                scanner.start();
                eventually("the scan waits or ends", () -> scanner.getState() == Thread.State.BLOCKED || page.isDone());
                assertFalse(page.isDone());
            }
            assertEquals("*2\r\n$1\r\n0\r\n*1\r\n$1\r\nk\r\n", new String(page.get(), StandardCharsets.US_ASCII));
        }
    }

    /** The lookup of a deadline uses the same native transaction. */
    @Test
    void localReadWaitsForTheReclaimersLock() throws Exception {
        try (StorePair pair = new StorePair(home)) {
            pair.apply("SET k 1");
            pair.commit();
            byte[] get = KvCommand.of(Operation.GET, new byte[] {'k'}).encode();
            FutureTask<Boolean> passes = new FutureTask<>(() -> pair.disk.dependsOnlyOnKeys(get));
            Thread reader = new Thread(passes);
            synchronized (pair.disk) {
                reader.start();
                eventually(
                        "the read waits or ends", () -> reader.getState() == Thread.State.BLOCKED || passes.isDone());
                assertFalse(passes.isDone());
            }
            assertTrue(passes.get());
        }
    }

    @Test
    void storeCanCloseDuringARound() throws Exception {
        try (StorePair pair = new StorePair(home)) {
            fill(pair);
            changeEachKey(pair, "DEL KEY");
            pair.commit();
            CompletableFuture<Void> round = CompletableFuture.runAsync(pair.reclaimer::runRound);
            pair.switchTo(pair.directory);
            round.join();
            pair.assertSameState();
        }
    }

    @Test
    void compactionIsDueWhenMostIsGarbageAndTheResultFits() {
        CompactionSchedule schedule = new CompactionSchedule();
        assertFalse(schedule.isDue(new Sizes(100 * MIB, 90 * MIB, 190 * MIB, 1_000 * MIB), 0));
        assertFalse(schedule.isDue(new Sizes(0, 90 * MIB, MIB - 1, 1_000 * MIB), 0));
        assertFalse(schedule.isDue(new Sizes(100 * MIB, 900 * MIB, 1_000 * MIB, 200 * MIB), 0));
        Sizes compressed = new Sizes(100 * MIB, 900 * MIB, 50 * MIB, 1_000 * MIB);
        assertTrue(schedule.isDue(compressed, 0));

        Sizes incompressible = new Sizes(MIB, 900 * MIB, 5 * MIB, 1_000 * MIB);
        schedule.onCompacted(compressed, incompressible, 0);
        assertFalse(schedule.isDue(incompressible, Long.MAX_VALUE));
        Sizes grown = new Sizes(MIB, 900 * MIB, 11 * MIB, 1_000 * MIB);
        assertFalse(schedule.isDue(grown, CompactionSchedule.PAUSE_MILLIS_MIN - 1));
        assertTrue(schedule.isDue(grown, CompactionSchedule.PAUSE_MILLIS_MIN));
    }

    @Test
    void storeThatNoLongerFreesSpaceIsAProblemUntilItCloses() throws Exception {
        try (StorePair pair = new StorePair(home)) {
            pair.rows.close();
            pair.reclaimer.runRound();
            assertEquals(List.of("a store no longer frees its disk space, until a restart"), pair.reclaimer.problems());

            pair.reclaimer.remove(pair.disk);
            assertEquals(List.of(), pair.reclaimer.problems());
        }
    }
}
