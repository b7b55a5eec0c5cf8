// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.paxos.StateMachine;
import io.paxos.build.GoldenFile;
import io.paxos.internal.facade.node.StateMachineAdapter;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.EpochList.Match;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which slots begin an epoch, and how the tables keep the epochs. All batches have the same time. */
class EpochsInTablesTest {
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId OTHER = SessionId.ofNode(new MemberId(new NodeId(2), new Incarnation(12)));
    private static final Command NO_OP = Command.noOp();
    private static final Command WRITE = new Command(Command.Kind.COMMAND, OTHER, 1, 2, 0, new byte[] {1});

    private static LogApplier newLog() {
        StateMachine machine = entry -> new byte[0];
        return Appliers.of(StateMachineAdapter.of(machine, Path.of("unused")), SessionId.ofNode(SELF), 1);
    }

    private static LogApplier logOf(Command... commands) {
        return apply(newLog(), Batch.NEW_FORMATS_LEVEL, commands);
    }

    private static LogApplier apply(LogApplier log, int level, Command... commands) {
        for (Command command : commands) {
            Value batch = new Batch(0, 1_000, level, List.of(command)).encode();
            log.apply(List.of(new Proposal(log.applied() + 1, new Ballot(1, SELF), batch)));
        }
        return log;
    }

    private static Command opening(long processId) {
        return new Command(Command.Kind.SESSION_OPEN, OTHER, 1, 1, 0, NodeProcesses.openingPayloadOf(processId));
    }

    private static Match compare(long slot, LogApplier one, LogApplier other) {
        Match match = one.state().epochs().compareAt(slot, other.state().epochs());
        assertEquals(match, other.state().epochs().compareAt(slot, one.state().epochs()));
        return match;
    }

    private static LogApplier restoredFrom(long slot, byte[] tables) throws IOException {
        LogApplier log = newLog();
        log.snapshots().restore(new SnapshotId(slot, 500, 7), 1_000, 0, tables, () -> {});
        return log;
    }

    @Test
    void theFirstSlotOfANewLeaderRevealsARewind() {
        LogApplier seen = logOf(NO_OP, WRITE, WRITE, WRITE);
        LogApplier rewound = logOf(NO_OP, WRITE, NO_OP, WRITE);

        assertEquals(Match.SAME, compare(2, seen, rewound));
        assertEquals(Match.DIFFERENT, compare(3, seen, rewound));
        assertEquals(Match.DIFFERENT, compare(4, seen, rewound));
    }

    @Test
    void aRewindIntoARunOfNoOpsShowsAtTheEndOfThatRun() {
        assertEquals(Match.DIFFERENT, compare(2, logOf(NO_OP, WRITE), logOf(NO_OP, NO_OP)));
        assertEquals(1, logOf(NO_OP, NO_OP, NO_OP).state().epochs().lastFirstSlot());
    }

    @Test
    void aNoticeBeginsNoEpoch() {
        Command notice = new AttendanceNotice.Passed(1).toCommand();

        assertEquals(2, logOf(NO_OP, WRITE, notice, WRITE).state().epochs().lastFirstSlot());
    }

    @Test
    void twoStartsOnOneSnapshotDifferByTheirProcessesFromThenOn() {
        LogApplier one = logOf(NO_OP, WRITE, opening(7), NO_OP, WRITE);
        LogApplier other = logOf(NO_OP, WRITE, opening(8), NO_OP, WRITE);

        assertEquals(Match.SAME, compare(2, one, other));
        assertEquals(Match.DIFFERENT, compare(3, one, other));
        assertEquals(Match.DIFFERENT, compare(5, one, other));
    }

    @Test
    void aLogHasNoEpochsBeforeItsSwitch() {
        LogApplier old = apply(newLog(), 0, NO_OP, opening(7));
        LogApplier switched = apply(apply(newLog(), 0, NO_OP), Batch.NEW_FORMATS_LEVEL, WRITE);

        assertEquals(EpochList.EMPTY, old.state().epochs());
        assertEquals(Match.UNDECIDED, compare(1, old, switched));
        assertEquals(Match.DIFFERENT, compare(2, old, switched));
    }

    @Test
    void aForgottenEpochContradictsNothing() {
        LogApplier early = logOf(opening(1), opening(2));
        LogApplier later = newLog();
        for (int process = 1; process <= EpochList.EPOCHS_MAX + 1; process++) {
            apply(later, Batch.NEW_FORMATS_LEVEL, opening(process));
        }

        assertEquals(Match.UNDECIDED, compare(1, early, later));
        assertEquals(Match.SAME, compare(2, early, later));
    }

    @Test
    void aReplicaContinuesTheEpochsOfASnapshot() throws IOException {
        LogApplier restored =
                restoredFrom(2, logOf(NO_OP, opening(7)).snapshots().encodeTables());
        assertEquals(logOf(NO_OP, opening(7)).state().epochs(), restored.state().epochs());

        apply(restored, Batch.NEW_FORMATS_LEVEL, WRITE, NO_OP);

        assertEquals(
                logOf(NO_OP, opening(7), WRITE, NO_OP).state().epochs(),
                restored.state().epochs());
    }

    @Test
    void aRebuildStillReportsTheEpochsOfEarlierAnswers() throws IOException {
        LogApplier log = logOf(NO_OP, opening(7));
        EpochList before = log.state().epochs();

        new StateRebuild(log).abandonState(null);
        log.snapshots().restoreInitialTables();
        apply(log, Batch.NEW_FORMATS_LEVEL, NO_OP);

        assertEquals(before, log.state().epochs());
    }

    @Test
    void aChildAndARestoredLogBeginTheirOwnEpochs() throws IOException {
        LogApplier old = logOf(NO_OP, opening(7));
        LogApplier child = restoredFrom(2, old.state().tables().encodeForNewLog(new byte[0]));
        LogApplier restored = newLog();
        restored.snapshots().beginOldCluster(old.snapshots().encodeTables(), 1_000);
        restored.replayUnreported(Batch.noOp(1_000).encode(), 3, null);
        restored.snapshots().continueAfter(100, 0);

        assertNotEquals(EpochList.EMPTY, old.state().epochs());
        assertEquals(EpochList.EMPTY, child.state().epochs());
        assertEquals(EpochList.EMPTY, restored.state().epochs());
    }

    @Test
    void theTablesAreWrittenAsInTheirSampleAndReadBack() throws IOException {
        byte[] tables = GoldenFile.read("switch", "tables-with-epochs.hex");

        assertArrayEquals(tables, logOf(NO_OP).snapshots().encodeTables());
        assertEquals(
                logOf(NO_OP).state().epochs(), restoredFrom(1, tables).state().epochs());
    }
}
