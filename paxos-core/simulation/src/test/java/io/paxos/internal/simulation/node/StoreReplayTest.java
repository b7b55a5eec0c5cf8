// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.apply.store.StoreBase;
import io.paxos.internal.node.apply.store.StoreFailedException;
import io.paxos.internal.node.apply.store.StoreFlush;
import io.paxos.internal.node.failure.MissedSkipException;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionTable;
import io.paxos.internal.snapshot.SnapshotPieces;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The replay of slots that a store includes, and the metadata behind it. */
class StoreReplayTest {
    @Test
    void replayRestoresTheResultsWithoutTheStateMachine() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        assertEquals(3, rig.start(0, 9).slot());
        rig.assertContinuesTo(10);
        assertEquals(1, rig.sum.applyCalls);
    }

    @Test
    void replayRepeatsASkipThatOnlyTheStoreKnows() throws IOException {
        var skip = new Skip(new Position(4, 0), 0, "Odd");
        StoreRig rig = StoreRig.withSlots(1, 3, 3);
        rig.applier.skips().add(skip);
        rig.applyUpTo(5);

        rig.start(0, 5);
        rig.applyUpTo(5);

        assertEquals(
                SessionTable.Fate.NEVER,
                rig.applier.state().statusOf(StoreRig.CLIENT, 1, 4).fate());
        Batch decision = new Batch(0, 6, 0, List.of(SkipCodec.commandFor(6, skip)));
        var chosen = new Proposal(6, StoreRig.slot(6).ballot(), decision.encode());
        assertEquals(6, rig.applier.apply(List.of(chosen)).slot());
    }

    @Test
    void aReplayDoesNotSkipACommandThatTheStoreHasApplied() throws IOException {
        var skip = new Skip(new Position(4, 0), 0, "Odd");
        StoreRig rig = StoreRig.withSlots(1, 3, 5);
        rig.start(0, 5);
        rig.applier.skips().add(skip);
        rig.applyUpTo(5);

        Batch decision = new Batch(0, 6, 0, List.of(SkipCodec.commandFor(6, skip)));
        var chosen = new Proposal(6, StoreRig.slot(6).ballot(), decision.encode());
        assertThrows(MissedSkipException.class, () -> rig.applier.apply(List.of(chosen)));
    }

    @Test
    void replayReportsOnlyTheHashOfTheLog() throws IOException {
        StoreRig first = StoreRig.withSlots(1, 4, 4);
        List<StateDigest> original = first.applyUpTo(16);
        StoreRig rig = StoreRig.withSlots(1, 4, 9);
        rig.start(0, 9);
        OptionalLong none = OptionalLong.empty();
        assertEquals(
                List.of(new StateDigest(8, 0, original.get(0).log(), none, none), original.get(1), original.get(2)),
                rig.applyUpTo(16));
    }

    @Test
    void readsDuringTheReplayReportTheSlotOfTheStore() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        rig.start(0, 9);
        assertEquals(9, rig.applier.state().stateSlot());
        rig.applyUpTo(10);
        assertEquals(10, rig.applier.state().stateSlot());
    }

    @Test
    void anotherValueInTheLogStopsTheNode() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        rig.start(0, 9);
        var stop = assertThrows(
                StoreFailedException.class, () -> rig.applier.apply(List.of(StoreRig.slot(4, new byte[2]))));
        assertEquals(
                "the store applied another value in slot 4 than the log holds; keep both for diagnosis",
                stop.getMessage());
        assertTrue(stop.isDivergence());
    }

    @Test
    void baseCanFallInsideAResultBatch() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 2, 2);
        rig.applier.apply(LongStream.rangeClosed(3, 9).mapToObj(StoreRig::slot).toList());
        rig.start(0, 9);
        rig.applyUpTo(5);
        rig.flush();
        assertEquals(5, rig.start(0, 9).slot());
        rig.assertContinuesTo(10);
    }

    @Test
    void commitsDeleteTheResultBatchesThatTheBaseCovers() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 40, 43);
        assertEquals(Set.of(-1L, 0L, 41L, 42L, 43L), rig.sum.tableKeys());
    }

    @Test
    void copyLeavesOutTheResultBatchesThatTheBaseCovers() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 1, 40);
        StoreFlush flush = rig.capture();
        rig.applyUpTo(41);
        rig.state.commitBase(flush.base());

        rig.state.shrinkForCopy();

        assertEquals(Set.of(-1L, 0L, 41L), rig.sum.tableKeys());
        rig.start(0, 41);
        rig.assertContinuesTo(43);
    }

    @Test
    void largeResultsCauseEarlyCommitsAndAnEarlyFlush() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 1, 1);
        rig.sum.resultBytes = 600 << 10;
        rig.applier.apply(LongStream.rangeClosed(2, 6).mapToObj(StoreRig::slot).toList());
        assertEquals(Set.of(2L, 3L, 4L), rig.sum.metadata.tailMap(1L).keySet());
        assertEquals(5 * ((600 << 10) + 128), rig.state.takeFlushWeight());
        assertEquals(0, rig.state.takeFlushWeight());
    }

    @Test
    void baseThatShrinksLeavesNoPieces() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 1, 1);
        rig.sum.resultBytes = 600 << 10;
        rig.applyUpTo(5);
        rig.flush();
        assertEquals(-3, rig.sum.tableKeys().first());
        rig.start(0, 5);
        assertEquals(4, rig.resultOf(5));
        Command acknowledgement = new Command(Command.Kind.COMMAND, StoreRig.CLIENT, 1, 6, 6, new byte[0]);
        Value value = new Batch(0, 6, 0, List.of(acknowledgement)).encode();
        rig.applier.apply(List.of(new Proposal(6, new Ballot(1, StoreRig.SELF), value)));
        rig.flush();
        assertEquals(-1, rig.sum.tableKeys().first());
    }

    @Test
    void resultThatNoSessionCanCacheIsGoneAfterARestart() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 1, 1);
        rig.sum.resultBytes = SessionTable.SESSION_RESULT_BYTES_MAX + 1;
        rig.applyUpTo(2);
        rig.start(0, 2);
        rig.applyUpTo(3);
        assertEquals(
                SessionTable.Fate.TOOK_EFFECT,
                rig.applier.state().statusOf(StoreRig.CLIENT, 1, 2).fate());
        assertEquals(List.of(-1L, 2L), List.of(rig.resultOf(2), rig.resultOf(3)));
    }

    @Test
    void causeOfAMissingResultSurvivesAReplayAndAFlush() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 1, 1);
        rig.sum.overflow = EventOverflow.UNDONE;
        rig.applyUpTo(2);

        for (int start = 0; start < 2; start++) {
            rig.start(0, 2);
            rig.applyUpTo(2);

            SessionResult result =
                    rig.applier.state().statusOf(StoreRig.CLIENT, 1, 2).result();
            assertEquals(SessionResult.Status.RESULT_GONE, result.status());
            assertEquals(EventOverflow.UNDONE, EventOverflow.decode(result.result()));
            rig.flush();
        }
    }

    @Test
    void tablesFromBeforeAnInstallationAreDiscarded() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 20);
        SnapshotId copy = source.pack(source.capture());
        StoreRig rig = StoreRig.withSlots(2, 3, 9);
        StoreFlush outdated = rig.capture();
        rig.receive(source, copy);
        rig.state.install(copy, null);

        assertFalse(rig.state.commitBase(outdated.base()));
        assertThrows(IOException.class, () -> rig.pack(outdated));
        assertEquals(20, rig.start(20, 20).slot());
    }

    @Test
    void slotsThatACopyHoldsBeyondItsOwnAreReplayed() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 20);
        StoreFlush flush = source.capture();
        source.applyUpTo(25);
        SnapshotId copy = source.pack(flush);
        StoreRig rig = StoreRig.withSlots(2, 1, 1);
        rig.receive(source, copy);

        assertEquals(20, rig.state.install(copy, null).restored().slot());
        rig.assertContinuesTo(26);
        assertEquals(1, rig.sum.applyCalls);
        assertEquals(List.of(), rig.files.store().kept());
    }

    @Test
    void snapshotThatTheStoreIncludesMovesOnlyTheBase() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 6, 6);
        SnapshotId copy = source.pack(source.capture());
        StoreRig rig = StoreRig.withSlots(2, 3, 9);
        rig.start(0, 3);
        rig.receive(source, copy);

        assertEquals(6, rig.state.install(copy, null).restored().slot());
        assertEquals(9, rig.applier.state().stateSlot());
        rig.disk.powerLoss();
        assertEquals(6, rig.start(6, 6).slot());
        rig.assertContinuesTo(10);
    }

    @Test
    void failedFlushEndsAllCommits() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        rig.disk.failForce(1);
        assertEquals(
                "flush failed at slot 9: input/output error; repair the disk and restart",
                assertThrows(StoreFailedException.class, rig::flush).getMessage());
        assertThrows(
                StoreFailedException.class, () -> rig.state.flush(rig.capture().base()));
        assertThrows(StoreFailedException.class, () -> rig.applyUpTo(10));
    }

    @Test
    void metadataOfVersionOneIsWrittenAsInItsFile() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 2, 3);
        rig.sum.metadata.headMap(StoreRig.HASHES_KEY, true).clear(); // optional, and newer than this file
        SnapshotId copy = rig.pack(new StoreFlush(
                rig.capture().request(),
                new StoreBase(2, 2, new byte[0], 3),
                null,
                rig.applier.recording().index()));
        byte[] golden = GoldenFile.read("store", "archive-v1.hex");
        assertEquals(GoldenFile.print(golden), GoldenFile.print(SnapshotPieces.read(rig.files.store(), copy, 0, (int)
                copy.bytes())));

        StoreRig reader = new StoreRig(1);
        reader.disk.rollBack(Map.of(SnapshotSource.fileOf(2), golden));
        reader.start(2, 2);
        reader.assertContinuesTo(3);
        assertEquals(0, reader.sum.applyCalls);
    }
}
