// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.protocol.MessageSizes;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.MemberId;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the leader's command queue.
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>proposing every retry again, which makes a slow cluster even slower (hazard V4)
 *   <li>dropping a necessary retry
 * </ul>
 */
class PendingCommandsTest {

    /** Limits a batch and the whole queue to 1 KiB. */
    private static final ProtocolLimits ONE_KIB = new ProtocolLimits(1, 1_024, 4, 1_024, 1_024, 4, 4, Long.MAX_VALUE);

    private static Command one(MemberId owner, long boot, long sequence) {
        return new Command(Command.Kind.COMMAND, SessionId.ofNode(owner), boot, sequence, 0, new byte[] {1});
    }

    private static List<Command> of(MemberId owner, long... sequences) {
        List<Command> commands = new ArrayList<>();
        for (long sequence : sequences) {
            commands.add(one(owner, 1, sequence));
        }
        return commands;
    }

    private static List<Long> drained(PendingCommands pending) {
        List<Long> sequences = new ArrayList<>();
        while (!pending.isEmpty()) {
            pending.takeBatch(Integer.MAX_VALUE).forEach(command -> sequences.add(command.sequence()));
        }
        return sequences;
    }

    @Test
    void lateCommandsMergeWithTheQueuedOnesAndAreQueuedOnce() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        assertEquals(List.of(), pending.offer(of(A, 2, 5, 7)));
        assertEquals(List.of(), pending.offer(of(A, 6, 1, 3, 4, 3, 6, 5, 8)));
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L), drained(pending));
    }

    @Test
    void duplicateOfAQueuedCommandIsDropped() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        assertEquals(List.of(), pending.offer(of(A, 1, 2, 3)));
        long bytes = pending.bytes();
        assertEquals(List.of(), pending.offer(of(A, 1, 2, 3)));

        assertEquals(bytes, pending.bytes());
        assertEquals(List.of(1L, 2L, 3L), drained(pending));
    }

    @Test
    void duplicateOfAProposedCommandIsDropped() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(of(A, 1, 2, 3));
        drained(pending);
        assertEquals(List.of(), pending.offer(of(A, 2, 3, 4, 5)));

        assertEquals(List.of(4L, 5L), drained(pending));
    }

    /** A new leader first sees a session in the middle of its numbering. */
    @Test
    void duplicateOfTheFirstCommandOfARunIsDropped() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(of(A, 4, 5));
        drained(pending);
        pending.offer(of(A, 4, 5, 6));

        assertEquals(List.of(6L), drained(pending));
    }

    /** Commands 1 to 3 were lost in transit, so every applier skipped commands 4 to 6. */
    @Test
    void commandsSkippedAfterAGapAreQueuedAgain() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(of(A, 4, 5, 6));
        drained(pending);
        pending.offer(of(A, 1, 2));
        pending.offer(of(A, 3, 4, 5, 6));

        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L), drained(pending));
    }

    @Test
    void resentCommandPassesTheQueuedCommandsThatFollowItsGap() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(of(A, 1, 2));
        pending.offer(of(B, 21));
        pending.offer(of(A, 5, 6, 8));
        pending.offer(of(B, 22));
        pending.offer(of(A, 1, 2, 3, 4, 5, 6, 7, 8));

        assertEquals(List.of(1L, 2L, 21L, 3L, 4L, 5L, 22L, 6L, 7L, 8L), drained(pending));
    }

    @Test
    void proposedCommandsAreQueuedAgainWhileALowerOneIsQueued() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(of(A, 2, 3));
        drained(pending);
        pending.offer(of(A, 4, 1));
        pending.offer(of(A, 2, 3, 4));

        assertEquals(List.of(1L, 2L, 3L, 4L), drained(pending));
    }

    /** A client resends its opening after each answer timeout, however long the leader's queue is. */
    @Test
    void resentOpeningAndItsWindowAreQueuedOnce() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        for (int round = 0; round < 3; round++) {
            assertEquals(List.of(), pending.offer(List.of(opening(0), ofClient(2), ofClient(3))));
        }

        assertEquals(List.of(1L, 2L, 3L), drained(pending));
    }

    /** If the leader dropped a copy of a proposed opening, a client could not keep its session alive. */
    @Test
    void proposedOpeningIsQueuedAgain() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(List.of(opening(0)));
        drained(pending);
        pending.offer(List.of(opening(0)));

        assertEquals(List.of(1L), drained(pending));
    }

    /** The ids of two clients collide. Their commands must not mix. */
    @Test
    void anotherOpeningRestartsTheNumberingAfterTheQueuedCommands() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(List.of(opening(0), ofClient(2)));
        drained(pending);
        pending.offer(List.of(ofClient(3)));
        pending.offer(List.of(opening(1), ofClient(2), ofClient(3)));

        assertEquals(List.of(3L, 1L, 2L, 3L), drained(pending));
    }

    /** One of them is answered as a collision, or comes too late. */
    @Test
    void differentOpeningsOfOneSessionAreAllQueued() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(List.of(opening(0), opening(1)));

        assertEquals(List.of(opening(0), opening(1)), pending.takeBatch(Integer.MAX_VALUE));
    }

    /** A node's session never expires, so its opening is no keepalive. */
    @Test
    void proposedOpeningOfANodeIsNotQueuedAgain() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        Command opening = new Command(Command.Kind.SESSION_OPEN, SessionId.ofNode(A), 1, 1, 0, new byte[8]);
        pending.offer(List.of(opening));
        assertEquals(List.of(1L), drained(pending));
        pending.offer(List.of(opening));

        assertEquals(List.of(), drained(pending));
    }

    /** A remembered opening uses memory outside the byte limit. The queue cannot recognize a copy without it. */
    @Test
    void oversizedOpeningIsNotRemembered() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        Command opening = new Command(Command.Kind.SESSION_OPEN, new SessionId(0, 7), 1, 1, 0, new byte[65]);
        pending.offer(List.of(opening, opening));

        assertEquals(List.of(1L, 1L), drained(pending));
    }

    private static Command opening(int variant) {
        byte[] payload = new byte[32];
        payload[31] = (byte) variant;
        return new Command(Command.Kind.SESSION_OPEN, new SessionId(0, 7), 1, 1, 0, payload);
    }

    private static Command ofClient(long sequence) {
        return new Command(Command.Kind.COMMAND, new SessionId(0, 7), 1, sequence, 0, new byte[1]);
    }

    @Test
    void aNewBallotTakesProposedCommandsAgainButNoQueuedOnes() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(of(A, 1, 2));
        drained(pending);
        pending.offer(of(A, 3, 4));
        pending.forgetProposed();
        pending.offer(of(A, 1, 2, 3, 4));

        assertEquals(List.of(1L, 2L, 3L, 4L), drained(pending));
    }

    @Test
    void evictedSessionKeepsItsQueuedCommands() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        for (int boot = 1; boot <= SessionQueues.SESSIONS_MAX + 1; boot++) {
            pending.offer(List.of(one(A, boot, 1)));
        }
        pending.offer(of(A, 1, 2));

        assertEquals(SessionQueues.SESSIONS_MAX + 3, drained(pending).size());
        assertEquals(0, pending.bytes());
    }

    @Test
    void recentlyUsedSessionIsNotEvicted() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        for (int boot = 1; boot <= SessionQueues.SESSIONS_MAX; boot++) {
            pending.offer(List.of(one(A, boot, 1)));
        }
        pending.offer(of(A, 2));
        pending.offer(of(B, 1));
        drained(pending);
        pending.offer(of(A, 1, 2));

        assertEquals(List.of(), drained(pending));
    }

    @Test
    void longQueueKeepsItsOrderWhileItDrains() {
        long[] sequences = LongStream.rangeClosed(1, 5_000).toArray();
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(of(A, sequences));
        assertEquals(4_096, pending.takeBatch(Integer.MAX_VALUE).size());
        pending.offer(of(A, sequences));

        assertEquals(LongStream.rangeClosed(4_097, 5_000).boxed().toList(), drained(pending));
    }

    /** No history of losses, copies and reordering may make the queue drop a retry that the session table needs. */
    @Test
    void oneResendInOrderAlwaysCompletesTheSession() {
        int last = 12;
        for (long seed = 0; seed < 2_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            PendingCommands pending =
                    new PendingCommands(new ProtocolLimits(1, 1_024, 1, 1_024, 1_024, 4, 4, Long.MAX_VALUE));
            List<Long> log = new ArrayList<>();
            for (int step = 0; step < 30; step++) {
                if (random.nextInt(3) == 0) {
                    int from = random.nextInt(1, last + 1);
                    int to = Math.min(last, from + random.nextInt(4));
                    pending.offer(of(A, LongStream.rangeClosed(from, to).toArray()));
                } else {
                    pending.takeBatch(Integer.MAX_VALUE).forEach(command -> log.add(command.sequence()));
                }
            }
            pending.offer(of(A, LongStream.rangeClosed(1, last).toArray()));
            log.addAll(drained(pending));

            long applied = 0;
            for (long sequence : log) {
                applied += sequence == applied + 1 ? 1 : 0;
            }
            assertEquals(last, applied, "seed " + seed + ", log " + log);
            assertEquals(0, pending.bytes(), "seed " + seed);
        }
    }

    @Test
    void anotherBootAndAnotherOwnerHaveSequencesOfTheirOwn() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(List.of(one(A, 1, 1), one(A, 2, 1), one(B, 1, 1)));

        assertEquals(List.of(1L, 1L, 1L), drained(pending));
    }

    @Test
    void commandsWithoutASessionAreAllTaken() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(List.of(Command.noOp()));
        pending.offer(List.of(Command.noOp()));

        assertEquals(List.of(0L, 0L), drained(pending));
    }

    /** The proposals of an earlier leadership may never be chosen. */
    @Test
    void aNewLeadershipTakesEverythingAgain() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        pending.offer(of(A, 1, 2));
        pending.clear();
        pending.offer(of(A, 1, 2));

        assertEquals(List.of(1L, 2L), drained(pending));
    }

    @Test
    void aListThatDoesNotFitIsNotTakenAndNotRemembered() {
        PendingCommands pending = new PendingCommands(ONE_KIB);
        List<Command> two = List.of(large(1), large(2));
        assertEquals(List.of(), pending.offer(two));
        assertFalse(pending.offer(List.of(large(2), large(3))).isEmpty());
        assertEquals(List.of(), pending.offer(two));
        assertEquals(List.of(1L, 2L), drained(pending));
        assertEquals(List.of(), pending.offer(List.of(large(2), large(3))));

        assertEquals(List.of(3L), drained(pending));
    }

    @Test
    void requeuedCommandsCountTowardsTheByteLimit() {
        PendingCommands pending = new PendingCommands(ONE_KIB);
        assertEquals(List.of(), pending.offer(List.of(large(2))));
        assertEquals(List.of(2L), drained(pending));
        assertEquals(List.of(), pending.offer(List.of(large(3))));
        assertEquals(List.of(large(1)), pending.offer(List.of(large(1), large(2))));
        assertEquals(List.of(3L), drained(pending));
        assertEquals(List.of(), pending.offer(List.of(large(1), large(2))));

        assertEquals(List.of(1L, 2L), drained(pending));
    }

    @Test
    void commandsAfterAnotherOpeningCountTowardsTheByteLimit() {
        PendingCommands pending = new PendingCommands(ONE_KIB);
        Command second = new Command(Command.Kind.COMMAND, new SessionId(0, 7), 1, 2, 0, new byte[600]);
        assertEquals(List.of(), pending.offer(List.of(opening(0), second)));

        assertEquals(List.of(opening(1)), pending.offer(List.of(opening(1), second)));
    }

    @Test
    void commandsWithoutASessionCountTowardsTheByteLimit() {
        PendingCommands pending = new PendingCommands(ONE_KIB);
        for (int i = 0; i < 1_024 / Command.OVERHEAD_BYTES; i++) {
            assertEquals(List.of(), pending.offer(List.of(Command.tick())));
        }

        assertEquals(List.of(Command.tick()), pending.offer(List.of(Command.tick())));
    }

    /** Command 4 would fit, but it would follow a gap. */
    @Test
    void refusalCoversTheLaterCommandsOfItsSessionOnly() {
        PendingCommands pending = new PendingCommands(ONE_KIB);
        pending.offer(List.of(large(1), large(2)));

        assertEquals(List.of(large(3)), pending.offer(List.of(large(3), one(B, 1, 21), one(A, 1, 4))));
        assertEquals(List.of(1L, 2L, 21L), drained(pending));
    }

    @Test
    void commandMayFillAWholeBatch() {
        PendingCommands pending = new PendingCommands(ONE_KIB);
        byte[] payload = new byte[1_024 - Batch.HEADER_BYTES - Command.OVERHEAD_BYTES];
        List<Command> full = List.of(new Command(Command.Kind.COMMAND, SessionId.ofNode(A), 1, 1, 0, payload));
        assertEquals(List.of(), pending.offer(full));

        assertEquals(full, pending.takeBatch(Integer.MAX_VALUE));
    }

    @Test
    void aCommandAboveAllLimitsOfTheLeaderGetsASlotOfItsOwn() {
        PendingCommands pending = new PendingCommands(ONE_KIB);
        Command huge = new Command(Command.Kind.COMMAND, SessionId.ofNode(A), 1, 2, 0, new byte[5_000]);
        Command second = new Command(Command.Kind.COMMAND, SessionId.ofNode(B), 1, 1, 0, new byte[5_000]);

        assertEquals(List.of(), pending.offer(List.of(one(A, 1, 1), huge, one(A, 1, 3))));
        assertEquals(List.of(second), pending.offer(List.of(second)), "only one such run may wait");
        assertEquals(pending.bytes(), pending.oversizeBytes());
        assertEquals(List.of(one(A, 1, 1)), pending.takeBatch(Integer.MAX_VALUE));
        assertEquals(List.of(huge), pending.takeBatch(Integer.MAX_VALUE));
        assertEquals(0, pending.oversizeBytes());
        assertEquals(List.of(), pending.offer(List.of(second)));
    }

    @Test
    void aBatchFitsIntoTheFramesOfTheMemberWithTheLowestLimit() {
        MessageSizes sizes = new MessageSizes(ProtocolLimits.DEFAULT);
        PendingCommands pending = new PendingCommands(sizes);
        pending.offer(List.of(large(1), large(2), large(3)));

        sizes.fitInto(MessageSizes.FRAME_OVERHEAD_BYTES + MessageSizes.SLOT_OVERHEAD_BYTES + 1_024);

        assertEquals(List.of(large(1), large(2)), pending.takeBatch(Integer.MAX_VALUE));
    }

    @Test
    void membershipCommandIsRefused() {
        PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        List<Command> change = List.of(new Command(Command.Kind.MEMBERSHIP, SessionId.NONE, 0, 0, 0, new byte[1]));

        assertEquals(change, pending.offer(change));
        assertEquals(List.of(), drained(pending));
    }

    private static Command large(long sequence) {
        return new Command(Command.Kind.COMMAND, SessionId.ofNode(A), 1, sequence, 0, new byte[400]);
    }
}
