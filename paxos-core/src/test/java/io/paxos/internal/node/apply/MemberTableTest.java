// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The member table as the {@link LogApplier} builds it, and as snapshots store it. */
class MemberTableTest {
    private static final MemberId A = new MemberId(new NodeId(1), new Incarnation(0xa));
    private static final MemberId B = new MemberId(new NodeId(2), new Incarnation(0xb));
    private static final String FIRST = "0001 0000000000000001 00000004 01 0001 00000001 000000000000000a 0000";
    private static final String SECOND = "0001 0000000000000002 00000004 01 0001 00000002 000000000000000b 0000";
    /** The format of a table with a change in progress. Every later version must read it. */
    private static final byte[] SAMPLE = HexFormat.of()
            .parseHex(String.join(
                            "",
                            "fffffffd 000000c8",
                            "00000054 0001 0000000000000008 0000000000000004",
                            SECOND,
                            "0000001f",
                            FIRST,
                            "0002 0000000000000000 0000000000000001",
                            FIRST,
                            "0000000000000004 0000000000000008",
                            SECOND,
                            "0001 00000001 0003 613a31 0003 613a32")
                    .replace(" ", ""));

    private final LogApplier applier = newApplier();

    private static LogApplier newApplier() {
        Application stateless = new Application() {
            @Override
            public byte[] apply(Entry entry) {
                return entry.command();
            }

            @Override
            public CapturedState capture() {
                return out -> {};
            }

            @Override
            public void restore(DataInput in) {}
        };
        LogApplier applier = Appliers.of(stateless, SessionId.ofNode(B), 1);
        applier.setFoundingMembership(membership(1, A));
        return applier;
    }

    private static Membership membership(long version, MemberId voter, NodeId... learners) {
        return new Membership(version, List.of(voter), List.of(learners), new QuorumSystem.Majority(), 4);
    }

    private static Command ofA(Command.Kind kind, long sequence, byte[] payload) {
        return new Command(kind, SessionId.ofNode(A), 1, sequence, 0, payload);
    }

    private static Command address(long sequence, MemberId member, String forMembers, String forClients) {
        return ofA(
                Command.Kind.NODE_ADDRESS,
                sequence,
                MemberTableCodec.encodeAddress(member.node(), new NodeAddress(forMembers, forClients)));
    }

    /** Applies each command in a slot of its own. */
    private MemberTable apply(Command... commands) {
        List<Proposal> slots = new ArrayList<>();
        for (Command command : commands) {
            slots.add(new Proposal(
                    applier.applied() + slots.size() + 1,
                    new Ballot(1, A),
                    MembershipCommands.batchOf(command, 0).encode()));
        }
        return applier.apply(slots).members();
    }

    private void enableChanges() {
        apply(ofA(Command.Kind.SESSION_OPEN, 1, new byte[0]), MembershipCommands.featureLevel(1));
    }

    private MemberTable beginMoveToB() {
        enableChanges();
        return apply(address(2, A, "a:1", "a:2"), MembershipCommands.change(membership(2, B)));
    }

    @Test
    void snapshotHasNoTableBeforeTheFeatureLevelRises() throws IOException {
        assertNull(apply(
                ofA(Command.Kind.SESSION_OPEN, 1, new byte[0]),
                address(2, A, "a:1", ""),
                MembershipCommands.change(membership(2, B))));
        assertEquals(
                -2, ByteBuffer.wrap(applier.snapshots().capture().sessions()).getInt());
        apply(MembershipCommands.featureLevel(1));
        assertEquals(
                1,
                MemberTableCodec.read(applier.snapshots().capture().sessions())
                        .history()
                        .featureLevel());
    }

    @Test
    void snapshotKeepsAChangeThatIsNotInForceYet() throws IOException {
        MemberTable table = beginMoveToB();
        byte[] stored = applier.snapshots().capture().sessions();
        assertArrayEquals(SAMPLE, Arrays.copyOf(stored, SAMPLE.length));

        MemberTable restored = newApplier()
                .snapshots()
                .restore(new SnapshotId(4, 500, 7), 0, 0, stored, input(new byte[0]))
                .restored()
                .members();
        assertEquals(table, restored);
        assertEquals(membership(1, A), restored.forSlot(7));
        assertEquals(membership(2, B), restored.forSlot(8));
    }

    private static DataInput input(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    @Test
    void readerOfTheSessionTableAloneRefusesTheSection() {
        assertEquals(
                "session table: level 3 is unknown to this version",
                assertThrows(IOException.class, () -> SessionTable.readFrom(input(SAMPLE)))
                        .getMessage());
    }

    @Test
    void levelThatOverflowsWhenNegatedIsRefused() {
        byte[] table = {Byte.MIN_VALUE, 0, 0, 0, 0, 0, 0, 0};
        assertEquals(
                "session table: level 2147483648 is unknown to this version",
                assertThrows(IOException.class, () -> SessionTable.readFrom(input(table)))
                        .getMessage());
    }

    @Test
    void truncatedTableIsRefused() {
        for (int length = 8; length < SAMPLE.length; length++) {
            byte[] truncated = Arrays.copyOf(SAMPLE, length);
            assertThrows(IOException.class, () -> MemberTableCodec.read(truncated));
            ByteBuffer.wrap(truncated).putInt(4, length - 8);
            assertThrows(IOException.class, () -> MemberTableCodec.read(truncated));
        }
    }

    @Test
    void completionDeletesTheResultsOfARemovedNodeButKeepsItsSession() {
        beginMoveToB();
        Command command = ofA(Command.Kind.COMMAND, 3, new byte[] {7});
        apply(command, Command.noOp(), Command.noOp());
        assertEquals(
                SessionResult.Status.APPLIED,
                applier.state().statusOf(command.session(), 1, 3).result().status());
        apply(MembershipCommands.complete(2), command);
        assertEquals(
                SessionResult.Status.RESULT_GONE,
                applier.state().statusOf(command.session(), 1, 3).result().status());
        assertEquals(1, applier.state().appliedCommands());
    }

    @Test
    void addressLastsUntilItsNodeIsAddedAgain() {
        enableChanges();
        assertEquals(Map.of(), apply(address(2, B, "early:1", "")).addresses());
        apply(
                MembershipCommands.change(membership(2, A, B.node())),
                address(3, B, "b:1", "b:2"),
                address(4, B, "c:1", ""));
        assertEquals(
                new NodeAddress("c:1", "b:2"),
                apply(MembershipCommands.change(membership(3, A))).addressOf(B.node()));
        assertEquals(
                Map.of(),
                apply(MembershipCommands.change(membership(4, A, B.node()))).addresses());
    }

    @Test
    void addressWithALineBreakOrOfExcessiveLengthIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> new NodeAddress("a:1\n", ""));
        assertThrows(IllegalArgumentException.class, () -> new NodeAddress("", "a".repeat(NodeAddress.LENGTH_MAX + 1)));
    }
}
