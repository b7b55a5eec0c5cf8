// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.TimedReadsTest;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the applier derives, stores and lists commit times. */
class CommitTimeApplierTest {
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(1));
    private static final SessionId SESSION = SessionId.ofNode(SELF);

    private final List<Long> applied = new ArrayList<>();
    private final List<Proposal> log = new ArrayList<>();

    private LogApplier newApplier() {
        return Appliers.of(
                new TimedReadsTest.Historic() {
                    @Override
                    public byte[] apply(Entry entry) {
                        applied.add(CommitTimes.toMicros(entry.commitTime()));
                        return new byte[0];
                    }

                    @Override
                    public CapturedState capture() {
                        return out -> {};
                    }

                    @Override
                    public void restore(DataInput in) {}
                },
                SESSION,
                1);
    }

    private void apply(LogApplier applier, long... timestamps) {
        for (long micros : timestamps) {
            long slot = log.size() + 1L;
            Command.Kind kind = slot == 1 ? Command.Kind.SESSION_OPEN : Command.Kind.COMMAND;
            Value value =
                    new Batch(0, 0, 0, List.of(new Command(kind, SESSION, 1, slot, 0, new byte[0])), micros).encode();
            log.add(new Proposal(slot, new Ballot(1, SELF), value));
            applier.apply(log.subList(log.size() - 1, log.size()));
        }
    }

    @Test
    void aLateVoteOrABatchWithoutATimeFollowsItsPredecessorAlsoForReaders() {
        LogApplier applier = newApplier();

        apply(applier, 0, 0, 500, 400, 0, 502, 900);

        assertEquals(List.of(0L, 500L, 501L, 502L, 503L, 900L), applied);
        assertEquals(
                applied,
                new LogSlice(log, applier.recording().index())
                        .entriesFrom(Position.FIRST, applier.rules()).stream()
                                .map(entry -> CommitTimes.toMicros(entry.commitTime()))
                                .toList());
        assertEquals(3, applier.recording().index().notes().size());
    }

    @Test
    void anInstalledSnapshotEndsTheHistoryBecauseTheSlotsBetweenAreMissing() throws IOException {
        LogApplier lagging = newApplier();
        apply(lagging, 100);
        LogApplier leader = newApplier();
        leader.apply(log);
        apply(leader, 200, 300);
        var state = new DataInputStream(InputStream.nullInputStream());
        lagging.snapshots()
                .restore(new SnapshotId(3, 1, 0), 0, 0, leader.snapshots().encodeTables(), state);

        var outcome = new TimedReadsTest.Outcome();
        lagging.rules().runReadAtTime(outcome.taskAt(ReadTask.Kind.AT_LEAST, 250), lagging);

        assertEquals("TIME_PASSED", outcome.text);
    }

    @Test
    void aSnapshotCarriesTheTimeAndOneWithoutItKeepsItsFormat() throws IOException {
        LogApplier first = newApplier();
        apply(first, 0, 0);
        assertEquals(-2, ByteBuffer.wrap(first.snapshots().encodeTables()).getInt());
        apply(first, 0x0102);
        byte[] tables = first.snapshots().encodeTables();
        assertEquals("fffffff80000000000000102", HexFormat.of().formatHex(tables, 0, 12));
        assertTrue(HexFormat.of().formatHex(log.get(2).value().bytes()).matches("0002.*0000000000000102"));

        LogApplier second = newApplier();
        second.snapshots()
                .restore(new SnapshotId(3, 1, 0), 0, 0, tables, new DataInputStream(InputStream.nullInputStream()));
        apply(second, 7);

        assertEquals(List.of(0L, 0x0102L, 0x0103L), applied);
    }
}
