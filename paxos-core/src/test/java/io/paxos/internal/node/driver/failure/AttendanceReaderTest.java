// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How far a directory may apply the log. Its state ends with slot 10, in which it is out. */
class AttendanceReaderTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final Command OUT = new AttendanceNotice.Out(SELF.node()).toCommand();
    private static final Command IN = new AttendanceNotice.In(new Attendance.Entrant(SELF, 1), 10).toCommand();
    private static final Command WRITE = new Command(Command.Kind.COMMAND, new SessionId(0, 7), 1, 2, 0, new byte[1]);
    private static final Attendance SELF_OUT = Attendance.ALL_IN.in(List.of(OUT), Batch.NEW_FORMATS_LEVEL);
    private static final Skip SKIP = new Skip(new Position(11, 0), 0, "Odd");

    private final List<Skip> stored = new ArrayList<>();
    private final AttendanceReader reader =
            new AttendanceReader(SELF, pointOf(10, SELF_OUT), () -> Long.MAX_VALUE, stored::addAll);

    private static RestorePoint pointOf(long slot, Attendance attendance) {
        return new RestorePoint(slot, 0, 0, null, true, 0, attendance);
    }

    private void read(Command... commands) {
        read(new Batch(0, 0, Batch.NEW_FORMATS_LEVEL, List.of(commands)));
    }

    private void read(Batch batch) {
        reader.read(List.of(new Proposal(reader.lastSlot() + 1, new Ballot(1, SELF), batch.encode())));
    }

    @Test
    void aStartKeepsTheDirectoryOut() {
        read(Command.noOp());
        read(WRITE);

        assertEquals(12, reader.firstBarredSlot());
    }

    @Test
    void aStepOfAMembershipChangeIsBarredOnlyBehindACommand() {
        read(MembershipCommands.batchOf(MembershipCommands.complete(2), 0));
        read(WRITE);
        read(MembershipCommands.batchOf(MembershipCommands.complete(3), 0));

        assertEquals(12, reader.firstBarredSlot());
    }

    @Test
    void aRemovalBarsCommandsFromTheSwitchOn() {
        var removed = new AttendanceReader(SELF, pointOf(10, Attendance.ALL_IN), () -> 10, stored::addAll);
        for (int level : List.of(0, Batch.NEW_FORMATS_LEVEL, 0)) {
            var batch = new Batch(0, 0, level, List.of(WRITE));
            removed.read(List.of(new Proposal(removed.lastSlot() + 1, new Ballot(1, SELF), batch.encode())));
        }

        assertEquals(12, removed.firstBarredSlot());
    }

    @Test
    void aCommandInTheOldFormatIsBarredToo() {
        read(new Batch(0, 0, 0, List.of(WRITE)));

        assertEquals(11, reader.firstBarredSlot());
    }

    @Test
    void aSnapshotCanTakeTheDirectoryOut() {
        read(IN);
        reader.onSnapshotInstalled(pointOf(20, SELF_OUT));

        read(WRITE);

        assertEquals(21, reader.firstBarredSlot());
    }

    @Test
    void aSnapshotAdmitsNoLaterSlot() {
        read(WRITE);
        read(WRITE);

        reader.onSnapshotInstalled(pointOf(11, SELF_OUT));

        assertEquals(12, reader.firstBarredSlot());
    }

    @Test
    void aSkipInTheSlotOfTheEntryIsStoredToo() {
        read(WRITE);

        read(SkipCodec.commandFor(12, SKIP), IN);

        assertEquals(Long.MAX_VALUE, reader.firstBarredSlot());
        assertEquals(List.of(SKIP), stored);
    }
}
