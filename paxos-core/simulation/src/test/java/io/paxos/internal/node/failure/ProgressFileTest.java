// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Skip;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What each start of a member concludes from the way in which the previous process has ended. */
class ProgressFileTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final Position BAD = new Position(41, 3);

    private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
    private long boot;

    private ProgressFile start() {
        disk.kill();
        return assertDoesNotThrow(() -> ProgressFile.open(disk, SELF, ++boot, 0));
    }

    private static boolean provesNew(ProgressFile progress, long slot, int index) {
        return progress.provesNew(new Skip(new Position(slot, index), 0, ""));
    }

    private void useNoCacheId() {
        disk.placeNextTo(new SimulatedDisk("host", new SplittableRandom(2)));
    }

    @Test
    void aKilledProcessHasAcknowledgedNothingAfterItsLastReport() {
        start().onApplied(40, true);

        ProgressFile next = start();

        assertFalse(provesNew(next, 40, 99));
        assertTrue(provesNew(next, 41, 0));
    }

    @Test
    void aStartThatEndsBeforeItHasOpenedTheFileLosesNothing() {
        start().onApplied(40, true);
        boot += 2;

        ProgressFile last = start();

        assertFalse(provesNew(last, 40, 0));
        assertTrue(provesNew(last, 41, 0));
    }

    @Test
    void aReplayOrAStartWithoutProgressLosesNothing() {
        start().onApplied(40, true);
        start().onApplied(10, false);
        start();

        ProgressFile last = start();

        assertFalse(provesNew(last, 40, 0));
        assertTrue(provesNew(last, 41, 0));
    }

    @Test
    void aPowerLossProvesNothingUntilAProcessHasPassedItsOwnStart() throws IOException {
        start().onApplied(40, true);
        forceFile();
        disk.powerLoss();
        start().onApplied(50, false);

        ProgressFile third = start();
        assertFalse(provesNew(third, 99, 0));
        third.onApplied(60, true);

        assertTrue(provesNew(start(), 61, 0));
    }

    private void forceFile() throws IOException {
        try (StorageFile file = disk.openToWrite(ProgressFile.NAME)) {
            file.force();
        }
        disk.force();
    }

    @Test
    void withoutACacheIdOnlyAnOrderlyCloseProvesAnything() {
        useNoCacheId();
        start().onApplied(100, true);
        ProgressFile second = start();
        assertFalse(provesNew(second, 999, 0));
        second.onApplied(103, true);
        second.close(true);

        ProgressFile third = start();

        assertFalse(provesNew(third, 103, 0));
        assertTrue(provesNew(third, 104, 0));
    }

    @Test
    void theCloseOfAnOlderProcessProvesNothing() {
        useNoCacheId();
        ProgressFile first = start();
        first.onApplied(40, true);
        first.close(true);
        start().onApplied(41, true);

        assertFalse(provesNew(start(), 41, 0));
    }

    @Test
    void theRecordOfAnotherDirectoryProvesNothing() throws IOException {
        start().onApplied(40, true);

        var next = ProgressFile.open(disk, new MemberId(SELF.node(), new Incarnation(12)), 2, 0);

        assertFalse(provesNew(next, 41, 0));
    }

    @Test
    void aFailureSplitsItsSlotUnlessItIsThatOfACheck() {
        start().onFailed(new Skip(BAD, 0, ""), true);
        ProgressFile second = start();
        assertFalse(provesNew(second, 41, 2));
        assertTrue(provesNew(second, 41, 3));

        second.onFailed(new Skip(new Position(42, 0), 2, ""), true);

        ProgressFile third = start();
        assertFalse(provesNew(third, 42, 1), "a message that the carrier has delivered");
        assertTrue(provesNew(third, 43, 0));
    }

    @Test
    void aRecordThatCannotBeUpdatedIsDeleted() {
        ProgressFile first = start();
        first.onApplied(40, true);
        disk.kill(); // The open file now refuses each write, and leaves the record intact.

        first.onApplied(41, true);

        assertFalse(provesNew(start(), 41, 0));
    }

    @Test
    void aStartThatCanNeitherReplaceNorDeleteTheRecordIsRefused() {
        start().onApplied(40, true);
        disk.kill();
        disk.losePowerAtCall(1);

        assertThrows(IOException.class, () -> ProgressFile.open(disk, SELF, ++boot, 0));
    }

    /** Starts a process that replays 40 slots, and ends in the call. Returns false if it does not make the call. */
    private boolean endsIn(Position call) {
        ProgressFile progress = start();
        progress.onApplied(40, true);
        if (progress.hasEndedAt(call)) {
            return false;
        }
        progress.beforeCall(new Position(41, 0));
        progress.afterCall();
        progress.beforeCall(call);
        return true;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFourthStartDoesNotCallACommandThatEndsTheProcess(boolean hasCacheId) {
        if (!hasCacheId) {
            useNoCacheId();
        }

        assertEquals(List.of(true, true, true, false), List.of(endsIn(BAD), endsIn(BAD), endsIn(BAD), endsIn(BAD)));
    }

    @Test
    void endsInDifferentCommandsBlameNone() {
        for (int index = 1; index < 10; index++) {
            assertTrue(endsIn(new Position(41, index % 2 + 1)));
        }
    }

    @Test
    void anEndAfterTheCallDoesNotBlameIt() {
        for (int i = 0; i < 10; i++) {
            ProgressFile progress = start();
            assertFalse(progress.hasEndedAt(BAD));
            progress.beforeCall(BAD);
            progress.afterCall();
        }
    }

    @Test
    void oneMoreEndSufficesAfterARetry() {
        start().close(true);
        ProgressFile retrying = start();
        retrying.onRetry(BAD);
        retrying.beforeCall(BAD);

        assertTrue(start().hasEndedAt(BAD));
    }

    @Test
    void aCopyOfTheFileHasAnotherCacheId(@TempDir Path directory) throws IOException {
        Files.copy(Files.createFile(directory.resolve("a")), directory.resolve("b"));
        var storage = new FileStorage(directory);
        boolean hasIds = Files.exists(Path.of("/proc/sys/kernel/random/boot_id"));

        assertEquals(new FileStorage(directory).cacheId("a"), storage.cacheId("a"));
        assertEquals(hasIds, storage.cacheId("a") != 0);
        assertEquals(hasIds, storage.cacheId("a") != storage.cacheId("b"));
    }
}
