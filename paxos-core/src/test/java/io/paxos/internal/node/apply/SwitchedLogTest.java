// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.build.GoldenFile;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.base.LossyValueException;
import io.paxos.internal.facade.node.StateMachineAdapter;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.failure.OpenFailure.Cause;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of a log before and after its switch to the new formats, and how its tables keep the switch. */
class SwitchedLogTest {
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId OWN = SessionId.ofNode(SELF);
    private static final List<String> OVER_LIMIT = List.of("emoji", "events", "message");
    private static final int OLD = 0;
    private static final int NEW = Batch.NEW_FORMATS_LEVEL;

    private final List<String> changes = new ArrayList<>();
    private long lastSequence = 1;

    /** Has one change before the step that can fail, and one after it. */
    private final class Transfers implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            changes.add("debit");
            switch (Codec.STRING.decode(entry.command())) {
                case "emoji" -> entry.emit(Codec.STRING.encode("\ud83d"));
                case "events" -> entry.emit(new byte[Entry.EVENT_BYTES_MAX]);
                case "message" -> entry.send(GroupMessage.toGroup(1, new byte[GroupMessage.BYTES_MAX + 1]));
                case "lossy" -> throw new LossyValueException("Order.total is lost", null);
                case "marked" -> {
                    var thrown = new ArithmeticException();
                    EmittedEvents.markUndoByReplay(entry.events(), this, thrown);
                    throw thrown;
                }
                default -> {}
            }
            changes.add("credit");
            return new byte[0];
        }
    }

    private LogApplier newLog() {
        return Appliers.of(StateMachineAdapter.of(new Transfers(), Path.of("unused")), OWN, 1);
    }

    private LogApplier openedLog(int level) {
        LogApplier log = newLog();
        lastSequence = 1;
        apply(log, level, new Command(Command.Kind.SESSION_OPEN, OWN, 1, 1, 0, new byte[0]));
        return log;
    }

    private static AppliedReport apply(LogApplier log, int level, Command command) {
        Value batch = new Batch(0, 1_000, level, List.of(command)).encode();
        return log.apply(List.of(new Proposal(log.applied() + 1, new Ballot(1, SELF), batch)));
    }

    private Command command(String text) {
        return new Command(Command.Kind.COMMAND, OWN, 1, ++lastSequence, 0, Codec.STRING.encode(text));
    }

    private Cause failureOf(LogApplier log, int level, String command) {
        return assertThrows(ApplyFailedException.class, () -> apply(log, level, command(command)))
                .failureCause();
    }

    private LogApplier restoredFrom(byte[] tables) throws IOException {
        LogApplier log = newLog();
        log.snapshots().restore(new SnapshotId(1, 500, 7), 1_000, 0, tables, () -> {});
        return log;
    }

    @Test
    void aCommandBeforeTheSwitchKeepsItsFirstHalf() {
        LogApplier log = openedLog(OLD);

        for (String text : OVER_LIMIT) {
            byte[] cause = apply(log, OLD, command(text)).results().get(0).result();
            assertEquals(EventOverflow.INCOMPLETE, EventOverflow.decode(cause), text);
        }
        assertFalse(log.state().usesNewFormats());
        apply(log, NEW, command("good"));

        assertEquals(List.of("debit", "debit", "debit", "debit", "credit"), changes);
        assertTrue(log.state().usesNewFormats());
    }

    @Test
    void theSwitchHoldsForTheCommandsOfItsOwnSlot() {
        for (String text : OVER_LIMIT) {
            assertEquals(Cause.OVER_LIMIT, failureOf(openedLog(OLD), NEW, text), text);
        }
    }

    @Test
    void aLaterLeaderCannotEndTheSwitch() {
        assertEquals(Cause.OVER_LIMIT, failureOf(openedLog(NEW), OLD, "emoji"));
    }

    @Test
    void aLossyValueAndAMarkedCommandNeedAReplayAndNoSwitch() {
        assertEquals(Cause.REPLAYABLE, failureOf(openedLog(OLD), OLD, "lossy"));
        assertEquals(Cause.REPLAYABLE, failureOf(openedLog(OLD), OLD, "marked"));
    }

    @Test
    void aCommandThatHasLeftChangesIsNeverResumed() {
        for (String text : List.of("emoji", "lossy", "marked")) {
            LogApplier log = openedLog(NEW);

            assertFalse(failureOf(log, NEW, text).keepsState(), text);
            assertFalse(log.integrity().isInterrupted(), text);
        }
    }

    @Test
    void aSnapshotKeepsTheSwitch() throws IOException {
        LogApplier restored = restoredFrom(openedLog(NEW).snapshots().encodeTables());

        assertTrue(restored.state().usesNewFormats());
        assertEquals(Cause.OVER_LIMIT, failureOf(restored, OLD, "emoji"));
        assertFalse(
                restoredFrom(openedLog(OLD).snapshots().encodeTables()).state().usesNewFormats());
    }

    @Test
    void theChildOfASplitInheritsTheSwitch() throws IOException {
        assertTrue(restoredFrom(openedLog(NEW).state().tables().encodeForNewLog(new byte[0]))
                .state()
                .usesNewFormats());
        assertFalse(restoredFrom(openedLog(OLD).state().tables().encodeForNewLog(new byte[0]))
                .state()
                .usesNewFormats());
    }

    @Test
    void aRebuildRepeatsTheSlotsBeforeTheSwitchWithTheirOwnRules() throws IOException {
        LogApplier log = openedLog(OLD);
        apply(log, OLD, command("emoji"));
        failureOf(log, NEW, "emoji");
        changes.clear();

        new StateRebuild(log).abandonState(null);
        log.snapshots().restoreInitialTables();
        lastSequence = 1;
        apply(log, OLD, new Command(Command.Kind.SESSION_OPEN, OWN, 1, 1, 0, new byte[0]));
        apply(log, OLD, command("emoji"));

        assertEquals(List.of("debit"), changes);
        assertTrue(log.state().usesNewFormats());
    }

    @Test
    void theBatchAndTheTablesAreWrittenAsInTheirSamplesAndReadBack() throws IOException {
        Value batch = Value.of(GoldenFile.read("switch", "batch.hex"));
        byte[] tables = GoldenFile.read("switch", "tables.hex");
        LogApplier log = newLog();

        log.apply(List.of(new Proposal(1, new Ballot(1, SELF), batch)));

        assertEquals(batch, new Batch(0, 1_000, NEW, List.of(Command.noOp())).encode());
        assertArrayEquals(tables, restoredFrom(tables).snapshots().encodeTables());
        assertTrue(log.state().usesNewFormats());
        assertTrue(restoredFrom(tables).state().usesNewFormats());
    }

    @Test
    void aLaterLevelIsRefusedByName() throws IOException {
        byte[] tables = GoldenFile.read("switch", "tables.hex");
        tables[7] = 3;

        assertEquals(
                "slot 1: group 0 at feature level 3 is unknown to this version",
                assertThrows(IllegalStateException.class, () -> apply(newLog(), 3, Command.noOp()))
                        .getMessage());
        assertEquals(
                "tables: feature level 3 is unknown to this version",
                assertThrows(IOException.class, () -> restoredFrom(tables)).getMessage());
    }
}
