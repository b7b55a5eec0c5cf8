// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeSessionTest {

    private static final SessionId ID = new SessionId(1, 11);
    private static final long BOOT = 3;

    /** The first delay is 50 to 100 ms, the longest 800. */
    private static final long RETRY_MILLIS = 100;

    private final SubmissionLimiter limiter = new SubmissionLimiter(1_000, 1 << 20);
    private final NodeSession session =
            new NodeSession(ID, BOOT, 77, 1_000, limiter, new RetryBackoff(RETRY_MILLIS, 800, 42));
    private long nowMillis = 5_000;

    // ---- sending --------------------------------------------------------------------------------------------

    @Test
    void theSessionOpensItselfBeforeItsFirstCommand() {
        session.onLeaderChanged(true);
        submit(1);
        List<Command> chunk = handOn();
        assertEquals(List.of(1L, 2L), sequences(chunk));
        assertEquals(Command.Kind.SESSION_OPEN, chunk.get(0).kind());
        assertEquals(Command.Kind.COMMAND, chunk.get(1).kind());
        assertEquals(ID, chunk.get(1).session());
        assertEquals(BOOT, chunk.get(1).boot());
        assertFalse(session.isOpen());
        applied(1);
        assertTrue(session.isOpen());
    }

    @Test
    void nothingIsSentWithoutALeader() {
        submit(3);
        assertEquals(List.of(), session.nextChunk(nowMillis));
        session.onLeaderChanged(true);
        assertEquals(List.of(1L, 2L, 3L, 4L), sequences(handOn()));
        assertEquals(List.of(), session.nextChunk(nowMillis));
        session.onLeaderChanged(false);
        submit(1);
        assertEquals(List.of(), session.nextChunk(nowMillis));
    }

    /** 45 bytes of overhead and 100 of payload: six commands and the opening fit into 1,000 bytes. */
    @Test
    void chunksAreBoundedInBytesAndFollowEachOther() {
        session.onLeaderChanged(true);
        for (int i = 0; i < 10; i++) {
            submitBytes(100);
        }
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L), sequences(handOn()));
        assertEquals(List.of(8L, 9L, 10L, 11L), sequences(handOn()));
        submitBytes(5_000);
        assertEquals(List.of(12L), sequences(handOn()));
    }

    @Test
    void commandAcknowledgesTheReceivedResults() {
        open();
        submit(2);
        assertEquals(2, handOn().get(1).acknowledgedBelow());
        applied(2, 3);
        submit(1);
        assertEquals(4, handOn().get(0).acknowledgedBelow());
    }

    @Test
    void anotherLeaderGetsEverythingThatIsNotAppliedAgainAndInOrder() {
        open();
        submit(4);
        handOn();
        applied(2);
        session.onLeaderChanged(false);
        submit(1);
        session.onLeaderChanged(true);
        assertEquals(List.of(3L, 4L, 5L, 6L), sequences(handOn()));
        assertEquals(List.of(), session.nextChunk(nowMillis));
    }

    // ---- refusals -------------------------------------------------------------------------------------------

    /** Locally refused commands were never sent, although they briefly had sequence numbers. */
    @Test
    void locallyRefusedCommandCountsAsNotSent() {
        open();
        List<CommandOutcome> first = submit(1);
        handOn();
        List<CommandOutcome> second = submit(1);
        List<Command> chunk = session.nextChunk(nowMillis);
        assertEquals(List.of(3L), sequences(chunk));
        session.onChunkRejected(chunk, RefusalReason.NO_LEADER, nowMillis);
        assertEquals(List.of(), session.nextChunk(nowMillis));
        session.expire(nowMillis + 60_000);
        assertEquals(List.of(NodeOutcomes.timedOut(ID, BOOT, 2)), first);
        assertEquals(List.of(NodeOutcomes.NO_LEADER), second);
        assertEquals(1, limiter.commands());
    }

    @Test
    void unusedSequenceGoesToTheNextCommand() {
        open();
        submit(1);
        List<Command> chunk = session.nextChunk(nowMillis);
        session.onChunkRejected(chunk, RefusalReason.OVERLOADED, nowMillis);
        session.expire(nowMillis + 60_000);
        nowMillis += 60_000;
        submit(1);
        assertEquals(List.of(2L), sequences(handOn()));
    }

    @Test
    void unsentCommandFailsAsOverloadedWhenTheLeaderIsFull() {
        open();
        List<CommandOutcome> outcome = submit(1);
        session.onChunkRejected(session.nextChunk(nowMillis), RefusalReason.OVERLOADED, nowMillis);
        session.expire(nowMillis + 60_000);
        assertEquals(List.of(NodeOutcomes.OVERLOADED), outcome);
        assertEquals(0, limiter.commands());
    }

    /** The leader may have accepted another copy of the forward, so the outcome is unknown. */
    @Test
    void remoteRefusalCausesADelayedResendFromItsSequence() {
        open();
        submit(4);
        handOn();
        session.onRejectedRemotely(4, RefusalReason.OVERLOADED, nowMillis);
        List<CommandOutcome> late = submit(1);
        assertEquals(List.of(), session.nextChunk(nowMillis + RETRY_MILLIS / 2 - 1));
        nowMillis += 2 * RETRY_MILLIS;
        // The oldest commands have timed out too. They go first, because later ones cannot be applied without them.
        assertEquals(List.of(2L, 3L, 4L, 5L), sequences(handOn()));
        assertEquals(List.of(6L), sequences(handOn()));
        session.onRejectedRemotely(4, RefusalReason.OVERLOADED, nowMillis);
        List<CommandOutcome> never = submit(1);
        session.expire(nowMillis + 60_000);
        assertEquals(List.of(NodeOutcomes.timedOut(ID, BOOT, 6)), late);
        assertEquals(List.of(NodeOutcomes.OVERLOADED), never);
    }

    /** If each refusal doubled the delay, one burst of chunks would raise it to the maximum. */
    @Test
    void burstOfRefusalsCausesOneBackoff() {
        open();
        for (int i = 0; i < 5; i++) {
            submit(1);
            handOn();
        }
        for (long sequence = 2; sequence <= 6; sequence++) {
            session.onRejectedRemotely(sequence, RefusalReason.OVERLOADED, nowMillis);
        }
        nowMillis += 2 * RETRY_MILLIS;
        assertEquals(List.of(2L, 3L, 4L, 5L, 6L), sequences(handOn()));
    }

    @Test
    void progressEndsALongWait() {
        open();
        submit(2);
        handOn();
        for (int i = 0; i < 5; i++) {
            session.onRejectedRemotely(3, RefusalReason.OVERLOADED, nowMillis);
            nowMillis += 800;
            handOn();
        }
        session.onRejectedRemotely(3, RefusalReason.OVERLOADED, nowMillis);
        applied(2);
        nowMillis += RETRY_MILLIS;
        assertEquals(List.of(3L), sequences(handOn()));
    }

    @Test
    void progressOfOtherSessionsShortensALongWait() {
        open();
        submit(1);
        for (int i = 0; i < 5; i++) {
            nowMillis += 800;
            handOn();
            session.onRejectedRemotely(2, RefusalReason.OVERLOADED, nowMillis);
        }
        session.onApplied(report(0, 0, 0), nowMillis);
        nowMillis += RETRY_MILLIS - 1;
        session.onApplied(report(0, 0, 0), nowMillis);
        assertEquals(List.of(), session.nextChunk(nowMillis));
        nowMillis++;
        assertEquals(List.of(2L), sequences(handOn()));
    }

    @Test
    void progressOfOtherSessionsDoesNotResetTheBackoff() {
        open();
        submit(1);
        for (int i = 0; i < 5; i++) {
            session.onApplied(report(0, 0, 0), nowMillis);
            nowMillis += 800;
            handOn();
            session.onRejectedRemotely(2, RefusalReason.OVERLOADED, nowMillis);
        }
        assertEquals(List.of(), session.nextChunk(nowMillis + 3 * RETRY_MILLIS));
    }

    @Test
    void aRefusalOfSomethingAppliedMeanwhileChangesNothing() {
        open();
        submit(2);
        handOn();
        applied(2, 3);
        session.onRejectedRemotely(2, RefusalReason.NO_LEADER, nowMillis);
        submit(1);
        assertEquals(List.of(4L), sequences(handOn()));
    }

    // ---- gaps and timeouts ----------------------------------------------------------------------------------

    @Test
    void gapCausesOneResendFromTheExpectedSequence() {
        open();
        submit(4);
        handOn();
        gap(2);
        assertEquals(List.of(2L, 3L, 4L, 5L), sequences(handOn()));
        gap(2);
        assertEquals(List.of(), session.nextChunk(nowMillis));
        applied(2);
        gap(3);
        assertEquals(List.of(3L, 4L, 5L), sequences(handOn()));
    }

    @Test
    void theEndOfEachLockCausesAResend() {
        open();
        submit(2);
        handOn();
        for (int locks = 0; locks < 2; locks++) {
            session.onApplied(report(0, 0, 2, true), nowMillis);
            assertEquals(List.of(2L, 3L), sequences(handOn()));
        }
    }

    @Test
    void aGapThatWasFilledMeanwhileIsIgnored() {
        open();
        submit(2);
        handOn();
        session.onApplied(report(2, 1, 2), nowMillis);
        assertEquals(List.of(), session.nextChunk(nowMillis));
    }

    /** Hazard V4: the session resends only its oldest page, with backoff, to avoid overloading a slow cluster. */
    @Test
    void oldestPageIsResentWithBackoff() {
        open();
        for (int i = 0; i < 20; i++) {
            submitBytes(100);
        }
        while (!handOn().isEmpty()) {}
        List<Long> sentAgain = new ArrayList<>();
        for (long end = nowMillis + 4_000; nowMillis < end; nowMillis += 10) {
            List<Command> chunk = handOn();
            if (!chunk.isEmpty()) {
                assertEquals(List.of(2L, 3L, 4L, 5L, 6L, 7L), sequences(chunk));
                sentAgain.add(nowMillis);
            }
        }
        assertTrue(sentAgain.size() >= 5 && sentAgain.size() <= 12, () -> "sent again at " + sentAgain);
        submit(1);
        assertEquals(List.of(22L), sequences(handOn()));
    }

    @Test
    void lostChunksFollowASuccessfulProbeWithoutFurtherTimeouts() {
        probeTheFirstOfThreeChunks();
        applied(2, 3, 4);
        assertEquals(List.of(), handOn());
        applied(5, 6, 7);
        assertEquals(List.of(8L, 9L, 10L, 11L, 12L, 13L), sequences(handOn()));
        submitBytes(100);
        assertEquals(List.of(20L), sequences(handOn()));
        applied(8, 9, 10, 11, 12, 13);
        assertEquals(List.of(14L, 15L, 16L, 17L, 18L, 19L), sequences(handOn()));
        applied(14, 15, 16, 17, 18, 19);
        assertEquals(List.of(), handOn(), "command 20 has not timed out");
    }

    @Test
    void resultsBeyondTheProbeShowThatNothingWasLost() {
        probeTheFirstOfThreeChunks();
        applied(2, 3, 4, 5, 6, 7, 8);
        assertEquals(List.of(), handOn());
    }

    private void probeTheFirstOfThreeChunks() {
        open();
        for (int i = 0; i < 18; i++) {
            submitBytes(100);
        }
        while (!handOn().isEmpty()) {}
        nowMillis += RETRY_MILLIS;
        assertEquals(List.of(2L, 3L, 4L, 5L, 6L, 7L), sequences(handOn()));
    }

    @Test
    void idleSessionSendsNothing() {
        open();
        submit(1);
        handOn();
        applied(2);
        nowMillis += 60_000;
        assertEquals(List.of(), session.nextChunk(nowMillis));
    }

    @Test
    void anOwnCommandAppliedOutOfOrderIsABug() {
        open();
        submit(2);
        handOn();
        assertThrows(IllegalStateException.class, () -> applied(3));
    }

    // ---- snapshots ------------------------------------------------------------------------------------------

    /** The snapshot covers commands 2 and 3, but has no result for 2. Command 4 remains pending. */
    @Test
    void snapshotCompletesTheCommandsItCoversAndLeavesTheOthersPending() {
        open();
        List<CommandOutcome> lost = submit(2);
        List<CommandOutcome> kept = submit(1);
        handOn();
        SessionResult third = result(3);
        session.onSnapshotInstalled(4, List.of(third), nowMillis);
        assertEquals(List.of(new CommandOutcome.ResultGone(null), CommandOutcome.of(third)), lost);
        assertEquals(List.of(), kept);
        assertTrue(session.isOpen());
        applied(4);
        assertEquals(1, kept.size());
        submit(1);
        assertEquals(List.of(5L), sequences(handOn()));
    }

    /** A node that waits for a snapshot sees no results, so its timeouts say nothing about the leader. */
    @Test
    void afterASnapshotTheRemainingCommandsAreResentWithTheShortestDelay() {
        open();
        submit(2);
        handOn();
        for (int timeout = 0; timeout < 5; timeout++) {
            nowMillis += 800;
            assertEquals(List.of(2L, 3L), sequences(handOn()));
        }
        session.onSnapshotInstalled(3, List.of(result(2)), nowMillis);
        nowMillis += RETRY_MILLIS;
        assertEquals(List.of(3L), sequences(handOn()));
    }

    /** The snapshot is from before this boot opened its session. */
    @Test
    void aSnapshotFromBeforeTheOpeningLosesNothing() {
        session.onLeaderChanged(true);
        submit(1);
        handOn();
        session.onSnapshotInstalled(1, List.of(), nowMillis);
        assertFalse(session.isOpen());
        session.onLeaderChanged(true);
        assertEquals(List.of(1L, 2L), sequences(handOn()));
    }

    private void open() {
        session.onLeaderChanged(true);
        handOn();
        applied(1);
    }

    private List<CommandOutcome> submit(int commands) {
        List<CommandOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            assertTrue(limiter.tryReserve(1));
            session.submit(new SubmittedCommand(new byte[1], 30_000, 0, outcomes::add), nowMillis);
        }
        return outcomes;
    }

    private void submitBytes(int length) {
        assertTrue(limiter.tryReserve(length));
        session.submit(new SubmittedCommand(new byte[length], 30_000, 0, outcome -> {}), nowMillis);
    }

    private List<Command> handOn() {
        List<Command> chunk = session.nextChunk(nowMillis);
        if (!chunk.isEmpty()) {
            session.onChunkAccepted(chunk, nowMillis);
        }
        return chunk;
    }

    private void applied(long... sequences) {
        session.onApplied(report(sequences[0], sequences.length, 0), nowMillis);
    }

    private void gap(long expected) {
        session.onApplied(report(0, 0, expected), nowMillis);
    }

    private static AppliedReport report(long first, int results, long missingSequence) {
        return report(first, results, missingSequence, false);
    }

    private static AppliedReport report(long first, int results, long missingSequence, boolean isResumed) {
        List<SessionResult> reported = new ArrayList<>();
        for (int i = 0; i < results; i++) {
            reported.add(result(first + i));
        }
        return new AppliedReport(
                1,
                0,
                reported,
                missingSequence,
                isResumed,
                false,
                77,
                0,
                Long.MAX_VALUE,
                List.of(),
                null,
                true,
                LogIndex.startingAfter(0, 0));
    }

    private static SessionResult result(long sequence) {
        return new SessionResult(sequence, Status.APPLIED, new Position(sequence, 0), new byte[0]);
    }

    private static List<Long> sequences(List<Command> commands) {
        return commands.stream().map(Command::sequence).toList();
    }
}
