// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.facade.node.StateMachineAdapter;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the tables keep who is out. */
class AttendanceInTablesTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final MemberId OTHER = new MemberId(new NodeId(2), new Incarnation(12));
    private static final AttendanceNotice OUT = new AttendanceNotice.Out(OTHER.node());
    private static final AttendanceNotice IN = new AttendanceNotice.In(new Attendance.Entrant(OTHER, 3), 40);

    private static LogApplier newLog() {
        return Appliers.of(StateMachineAdapter.of(_ -> new byte[0], Path.of("unused")), SessionId.ofNode(SELF), 1);
    }

    private static Value batchOf(int level, AttendanceNotice notice) {
        return new Batch(0, 1_000, level, List.of(notice.toCommand())).encode();
    }

    private static LogApplier logOf(int level, AttendanceNotice... notices) {
        LogApplier log = newLog();
        for (AttendanceNotice notice : notices) {
            log.apply(List.of(new Proposal(log.applied() + 1, new Ballot(1, SELF), batchOf(level, notice))));
        }
        return log;
    }

    private static Attendance restoredFrom(byte[] tables) throws IOException {
        return newLog().snapshots()
                .restore(new SnapshotId(2, 500, 7), 1_000, 0, tables, () -> {})
                .restored()
                .attendance();
    }

    @Test
    void aSnapshotKeepsWhoIsOut() throws IOException {
        assertTrue(restoredFrom(logOf(Batch.NEW_FORMATS_LEVEL, OUT).snapshots().encodeTables())
                .isOut(OTHER));
    }

    @Test
    void anEntryAdmitsOnlyItsOwnDirectory() {
        Attendance attendance = logOf(Batch.NEW_FORMATS_LEVEL, OUT, IN).state().attendance();

        assertEquals(List.of(OTHER), attendance.directoriesOf(OTHER.node()));
        assertTrue(attendance.isOut(new MemberId(OTHER.node(), new Incarnation(13))));
    }

    @Test
    void noticesThatTheOldVersionWouldIgnoreChangeNothing() {
        assertEquals(Attendance.ALL_IN, logOf(0, OUT, IN).state().attendance());
    }

    @Test
    void aChildAndARestoredLogBeginWithAllDirectoriesIn() throws IOException {
        LogApplier old = logOf(Batch.NEW_FORMATS_LEVEL, OUT, IN);
        LogApplier restored = newLog();

        restored.snapshots().beginOldCluster(old.snapshots().encodeTables(), 1_000);
        restored.replayUnreported(batchOf(Batch.NEW_FORMATS_LEVEL, OUT), 3, null);

        assertEquals(Attendance.ALL_IN, restored.state().attendance());
        assertEquals(Attendance.ALL_IN, restoredFrom(old.state().tables().encodeForNewLog(new byte[0])));
    }

    private static void assertLikeSample(String name, AttendanceNotice notice) throws IOException {
        assertArrayEquals(GoldenFile.read("switch", name), notice.toCommand().payload());
        assertEquals(notice, AttendanceNotice.in(notice.toCommand()));
    }

    @Test
    void theNoticesAndTheSectionAreWrittenAsInTheirSamplesAndReadBack() throws IOException {
        assertLikeSample("attendance-out.hex", OUT);
        assertLikeSample("attendance-in.hex", IN);
        assertLikeSample("attendance-passed.hex", new AttendanceNotice.Passed(40));

        byte[] sample = GoldenFile.read("switch", "attendance-section.hex");
        Attendance attendance = logOf(Batch.NEW_FORMATS_LEVEL, OUT, new AttendanceNotice.Out(new NodeId(3)), IN)
                .state()
                .attendance();
        var written = new ByteArrayOutputStream();
        attendance.writeSection(new DataOutputStream(written));
        assertArrayEquals(sample, written.toByteArray());
        assertEquals(attendance, Attendance.readSection(ByteBuffer.wrap(sample)));
    }
}
