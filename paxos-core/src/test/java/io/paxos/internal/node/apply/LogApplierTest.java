// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Command.Kind;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.MissedSkipException;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LogApplierTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId OWN = SessionId.ofNode(SELF);
    private static final SessionId OTHER = SessionId.ofNode(new MemberId(new NodeId(2), new Incarnation(22)));
    private static final long BOOT = 3;

    private final List<Entry> entries = new ArrayList<>();
    private final LogApplier sequence = Appliers.of(this::apply, OWN, BOOT);

    private byte[] apply(Entry entry) {
        entries.add(entry);
        return ("r" + text(entry.command())).getBytes(StandardCharsets.UTF_8);
    }

    /** A leader change replaces command 5 with a no-op, but command 6 is chosen. The session then resends both. */
    @Test
    void lostCommandIsNotOvertakenByTheNextOne() {
        sequence.apply(List.of(slot(1, 0, open(OWN, BOOT), command(2), command(3), command(4))));
        AppliedReport holed = sequence.apply(List.of(slot(2, 0, Command.noOp()), slot(3, 0, command(6))));
        assertEquals(5, holed.missingSequence());
        assertEquals(List.of(), holed.results());
        AppliedReport again = sequence.apply(List.of(slot(4, 0, command(5)), slot(5, 0, command(6))));
        assertEquals(0, again.missingSequence());
        assertEquals(5, again.results().get(0).sequence());
        assertEquals(List.of("r5", "r6"), texts(again.results()));
        assertEquals(List.of("2", "3", "4", "5", "6"), applied());
    }

    @Test
    void largeResultsOfAnAttachedSessionAreDeliveredBeforeTheSlotEnds() {
        List<List<Long>> deliveries = new ArrayList<>();
        LogApplier large = Appliers.of(entry -> new byte[512 << 10], OWN, BOOT);
        large.apply(List.of(slot(1, 0, open(OTHER, 1))));
        large.sessions().attach(OTHER, 1, new SessionReceiver() {
            @Override
            public void attached(long nextSequence, List<SessionResult> cached) {}

            @Override
            public void results(List<SessionResult> results) {
                deliveries.add(results.stream().map(SessionResult::sequence).toList());
            }

            @Override
            public void gap(long nextSequence) {}

            @Override
            public void refused(long firstSequence, Refusal reason) {}

            @Override
            public void ended(String reason) {}
        });
        Command[] commands = new Command[5];
        Arrays.setAll(commands, i -> commandOf(OTHER, 1, i + 2L));
        large.apply(List.of(slot(2, 0, commands)));
        assertEquals(List.of(List.of(2L, 3L), List.of(4L, 5L), List.of(6L)), deliveries);
    }

    @Test
    void theHashCoversTheMessagesThatACommandSends() {
        assertEquals(chainAfterSending((byte) 1), chainAfterSending((byte) 1));
        assertNotEquals(chainAfterSending((byte) 1), chainAfterSending((byte) 2));
    }

    private static long chainAfterSending(byte message) {
        Application sender = entry -> {
            entry.send(GroupMessage.of(new byte[] {message}));
            return new byte[0];
        };
        LogApplier log = Appliers.of(sender, OWN, BOOT);
        log.apply(List.of(slot(1, 0, open(OWN, BOOT), command(2))));
        return log.snapshots().chainValue();
    }

    @Test
    void aDuplicateHasNoEffectAndNoResult() {
        AppliedReport report = sequence.apply(List.of(slot(1, 0, open(OWN, BOOT), command(2), command(2))));
        assertEquals(1, report.results().get(0).sequence());
        assertEquals(List.of("", "r2"), texts(report.results()));
        assertEquals(List.of("2"), applied());
        assertEquals(1, sequence.state().appliedCommands());
    }

    @Test
    void aCommandBeforeItsSessionIsOpenIsAGapAtTheOpening() {
        assertEquals(1, sequence.apply(List.of(slot(1, 0, command(2)))).missingSequence());
    }

    @Test
    void commandsOfAnEarlierBootApplyWithoutResultsUntilTheNextBootOpens() {
        AppliedReport report = sequence.apply(List.of(
                slot(1, 0, open(OWN, 2), commandOf(OWN, 2, 2)),
                slot(2, 0, open(OWN, BOOT)),
                slot(3, 0, commandOf(OWN, 2, 3))));
        assertEquals(List.of("2"), applied());
        assertEquals(List.of(""), texts(report.results()));
        assertEquals(0, report.missingSequence());
    }

    @Test
    void entryHasItsPositionTimeAndSession() {
        sequence.apply(List.of(slot(1, 500, open(OTHER, 9), Command.noOp(), commandOf(OTHER, 9, 2))));
        assertEquals(new Position(1, 2), entries.get(0).position());
        assertEquals(500, entries.get(0).agreedTimeMillis());
        assertEquals(OTHER, entries.get(0).session());
    }

    /** Timestamps can decrease along the log when a new leader recovers the values of two earlier leaders. */
    @Test
    void agreedTimeDoesNotDecreaseWithAnOlderTimestamp() {
        sequence.apply(List.of(slot(1, 500, open(OTHER, 9), commandOf(OTHER, 9, 2))));
        sequence.apply(List.of(slot(2, 400, commandOf(OTHER, 9, 3)), slot(3, 600, commandOf(OTHER, 9, 4))));
        assertEquals(
                List.of(500L, 500L, 600L),
                entries.stream().map(Entry::agreedTimeMillis).toList());
    }

    /** The core thread reads a report while the apply thread already applies the next slots. */
    @Test
    void returnedReportIsNotModified() {
        LogApplier digesting = Appliers.of(this::apply, OWN, 1, 2);
        AppliedReport first = digesting.apply(List.of(slot(1, 0, open(OWN, 1))));
        AppliedReport second = digesting.apply(List.of(slot(2, 0, commandOf(OWN, 1, 2))));
        AppliedReport third = digesting.apply(List.of(slot(3, 0, Command.noOp())));
        AppliedReport fourth = digesting.apply(List.of(slot(4, 0, commandOf(OWN, 1, 3))));
        assertEquals(List.of(), first.digests());
        assertEquals(
                List.of(2L), second.digests().stream().map(StateDigest::slot).toList());
        assertEquals(List.of(), third.digests());
        assertEquals(
                List.of(4L), fourth.digests().stream().map(StateDigest::slot).toList());
        assertEquals(List.of(""), texts(first.results()));
        assertEquals(List.of("r2"), texts(second.results()));
        assertEquals(List.of(), third.results());
    }

    @Test
    void reportContainsTheAppliedSlotAndBytes() {
        Proposal first = slot(1, 0, Command.noOp());
        Proposal second = slot(2, 0, open(OTHER, 1));
        AppliedReport report = sequence.apply(List.of(first, second));
        assertEquals(2, report.slot());
        assertEquals(first.value().length() + second.value().length(), report.bytes());
    }

    // ---- fatal errors ---------------------------------------------------------------------------------------

    @Test
    void aSlotOutOfOrderIsRefused() {
        sequence.apply(List.of(slot(1, 0, Command.noOp())));
        assertThrows(IllegalStateException.class, () -> sequence.apply(List.of(slot(3, 0, Command.noOp()))));
        assertEquals(1, sequence.applied());
    }

    @ParameterizedTest
    @EnumSource(
            value = Kind.class,
            names = {"MEMBERSHIP", "MEMBERSHIP_COMPLETE", "FEATURE_LEVEL"})
    void malformedMembershipCommandIsNeverSkipped(Kind kind) {
        sequence.setFoundingMembership(new Membership(1, List.of(SELF), List.of(), new QuorumSystem.Majority(), 4));
        Command command = new Command(kind, SessionId.NONE, 0, 0, 0, new byte[0]);
        assertThrows(CorruptValueException.class, () -> sequence.apply(List.of(slot(1, 0, command))));
        assertEquals(0, sequence.applied());
    }

    @Test
    void aFeatureLevelThatThisVersionDoesNotKnowIsRefused() {
        Batch batch = new Batch(0, 0, 3, List.of(Command.noOp()));
        Proposal proposal = new Proposal(1, new Ballot(1, SELF), batch.encode());
        assertThrows(IllegalStateException.class, () -> sequence.apply(List.of(proposal)));
    }

    /** After the failure, the applier refuses both the remaining slots and a retry of the failed slot. */
    @Test
    void stateMachineExceptionStopsApplyingAndKeepsTheAppliedSlot() {
        StackOverflowError bug = new StackOverflowError("bug");
        LogApplier broken = Appliers.of(
                entry -> {
                    throw bug;
                },
                OWN,
                BOOT);
        broken.apply(List.of(slot(1, 0, open(OWN, BOOT))));
        ApplyFailedException thrown = assertThrows(
                ApplyFailedException.class,
                () -> broken.apply(List.of(slot(2, 0, command(2)), slot(3, 0, command(3)))));
        assertSame(bug, thrown.getCause());
        assertEquals(2, thrown.slot());
        assertEquals(1, broken.applied());
        assertThrows(IllegalStateException.class, () -> broken.apply(List.of(slot(2, 0, Command.noOp()))));
        assertEquals(1, broken.applied());
    }

    @Test
    void aStateMachineThatReturnsNullHasABug() {
        LogApplier broken = Appliers.of(entry -> null, OWN, BOOT);
        var thrown = assertThrows(
                ApplyFailedException.class, () -> broken.apply(List.of(slot(1, 0, open(OWN, BOOT), command(2)))));
        assertEquals("apply() returned null", thrown.getCause().getMessage());
    }

    @Test
    void aReplicaThatHasAppliedASkippedCommandStopsAtTheDecision() {
        var skip = new Skip(new Position(1, 1), 0, "");
        sequence.apply(List.of(slot(1, 0, open(OWN, BOOT), command(2)), slot(2, 0, SkipCodec.commandFor(9, skip))));

        var missed = assertThrows(
                MissedSkipException.class, () -> sequence.apply(List.of(slot(3, 0, SkipCodec.commandFor(3, skip)))));

        assertEquals(skip, missed.skip());
    }

    // ---- snapshots ------------------------------------------------------------------------------------------

    /** A state machine that keeps the commands, and writes them to its snapshots. */
    private static final class Keeping implements Application {
        private final List<String> kept = new ArrayList<>();

        @Override
        public byte[] apply(Entry entry) {
            kept.add(text(entry.command()) + "@" + entry.agreedTimeMillis());
            return entry.command();
        }

        @Override
        public CapturedState capture() {
            List<String> now = List.copyOf(kept);
            return out -> out.writeUTF(String.join(" ", now));
        }

        @Override
        public void restore(DataInput in) throws IOException {
            kept.clear();
            kept.addAll(List.of(in.readUTF().split(" ")));
        }
    }

    private static byte[] written(SnapshotContent capture) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        capture.state().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static InstallResult restored(LogApplier into, SnapshotContent from) throws IOException {
        return into.snapshots()
                .restore(
                        new SnapshotId(from.slot(), 500, 7),
                        from.agreedTimeMillis(),
                        from.chain(),
                        from.sessions(),
                        new DataInputStream(new ByteArrayInputStream(written(from))));
    }

    /** The slot after the snapshot contains a retry of command 3. Without the sessions, it would be applied twice. */
    @Test
    void aSnapshotHoldsTheSessionsAndTheAgreedTimeToo() throws IOException {
        Keeping first = new Keeping();
        LogApplier captured = Appliers.of(first, OTHER, 1);
        captured.apply(List.of(slot(1, 500, open(OWN, BOOT), command(2)), slot(2, 400, command(3))));
        SnapshotContent capture = captured.snapshots().capture();
        captured.apply(List.of(slot(3, 600, command(4))));

        Keeping second = new Keeping();
        LogApplier into = Appliers.of(second, OWN, BOOT);
        InstallResult report = restored(into, capture);
        assertEquals(new RestorePoint(2, 500, 500, null, true, 0, Attendance.ALL_IN), report.restored());
        assertEquals(4, report.ownNextSequence());
        assertEquals(List.of("", "2", "3"), texts(report.ownResults()));
        assertFalse(report.skipped() || report.superseded());
        AppliedReport more = into.apply(List.of(slot(3, 450, command(3), command(4))));
        assertEquals(List.of("2@500", "3@500", "4@500"), second.kept);
        assertEquals(4, more.results().get(0).sequence());
        assertEquals(3, into.applied());
    }

    @Test
    void anOlderSnapshotChangesNothing() throws IOException {
        Keeping first = new Keeping();
        LogApplier one = Appliers.of(first, OWN, BOOT);
        one.apply(List.of(slot(1, 0, open(OWN, BOOT), command(2))));
        SnapshotContent old = one.snapshots().capture();
        one.apply(List.of(slot(2, 0, command(3))));
        InstallResult report = restored(one, old);
        assertTrue(report.skipped());
        assertEquals(List.of("2@0", "3@0"), first.kept);
        assertEquals(2, one.applied());
        SnapshotContent same = one.snapshots().capture();
        assertTrue(restored(one, same).skipped(), "a snapshot of the applied slot is also skipped");
    }

    @Test
    void slotsOfTheSnapshotAreNotAppliedAfterIt() throws IOException {
        LogApplier one = Appliers.of(new Keeping(), OWN, BOOT);
        one.apply(List.of(slot(1, 0, open(OWN, BOOT)), slot(2, 0, command(2))));
        LogApplier into = Appliers.of(new Keeping(), OWN, BOOT);
        restored(into, one.snapshots().capture());
        assertThrows(IllegalStateException.class, () -> into.apply(List.of(slot(2, 0, command(2)))));
    }

    @Test
    void aSnapshotThatCannotBeReadEndsApplying() {
        LogApplier into = Appliers.of(new Keeping(), OWN, BOOT);
        assertThrows(
                IOException.class,
                () -> into.snapshots()
                        .restore(
                                new SnapshotId(9, 500, 7),
                                0,
                                0,
                                new byte[] {0, 0, 0, 0},
                                new DataInputStream(new ByteArrayInputStream(new byte[0]))));
        assertThrows(IllegalStateException.class, () -> into.apply(List.of(slot(1, 0, open(OWN, BOOT)))));
    }

    @Test
    void aLaterBootInTheSnapshotIsNoticed() throws IOException {
        LogApplier one = Appliers.of(new Keeping(), OTHER, 1);
        one.apply(List.of(slot(1, 0, open(OWN, BOOT + 1))));
        assertTrue(
                restored(Appliers.of(new Keeping(), OWN, BOOT), one.snapshots().capture())
                        .superseded());
    }

    @Test
    void aSnapshotKeepsTheProcessIdOfAnOpening() throws IOException {
        LogApplier one = Appliers.of(new Keeping(), OTHER, 1);
        one.apply(List.of(
                slot(1, 0, new Command(Kind.SESSION_OPEN, OWN, BOOT, 1, 0, NodeProcesses.openingPayloadOf(42)))));
        assertEquals(
                42,
                restored(Appliers.of(new Keeping(), OWN, BOOT), one.snapshots().capture())
                        .ownProcessId());
    }

    @Test
    void aRestoredNodeOmitsTheHashesOfAnIncompleteIntervalAndAgreesOnTheNext() throws IOException {
        LogApplier original = Appliers.of(new Keeping(), OTHER, 1, 2);
        original.apply(List.of(slot(1, 0, open(OWN, BOOT), command(2))));
        LogApplier copy = Appliers.of(new Keeping(), OWN, BOOT, 2);
        restored(copy, original.snapshots().capture());
        List<Proposal> rest = List.of(slot(2, 0, command(3)), slot(3, 0, command(4)), slot(4, 0, command(5)));
        StateDigest complete = original.apply(rest).digests().get(1);
        OptionalLong none = OptionalLong.empty();
        assertEquals(
                List.of(new StateDigest(2, 0, none, none, none), complete),
                copy.apply(rest).digests());
        assertTrue(complete.log().isPresent() && complete.results().isPresent());
    }

    private static Proposal slot(long slot, long agreedTimeMillis, Command... commands) {
        Batch batch = new Batch(0, agreedTimeMillis, 0, List.of(commands));
        return new Proposal(slot, new Ballot(1, SELF), batch.encode());
    }

    private static Command open(SessionId session, long boot) {
        return new Command(Kind.SESSION_OPEN, session, boot, 1, 0, new byte[0]);
    }

    private static Command command(long sequence) {
        return commandOf(OWN, BOOT, sequence);
    }

    private static Command commandOf(SessionId session, long boot, long sequence) {
        byte[] payload = Long.toString(sequence).getBytes(StandardCharsets.UTF_8);
        return new Command(Kind.COMMAND, session, boot, sequence, 0, payload);
    }

    private List<String> applied() {
        return entries.stream().map(entry -> text(entry.command())).toList();
    }

    private static List<String> texts(List<SessionResult> results) {
        return results.stream().map(result -> text(result.result())).toList();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
