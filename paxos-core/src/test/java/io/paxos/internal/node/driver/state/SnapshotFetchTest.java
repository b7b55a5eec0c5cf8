// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.CountedMemory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a snapshot transfer step by step.
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>storing a piece of another snapshot or request (R5, P10)
 *   <li>storing pieces out of order, or fetching stored pieces again
 *   <li>too many requests in flight
 *   <li>accepting an outdated snapshot
 *   <li>waiting for a silent source, or never finishing
 * </ul>
 */
class SnapshotFetchTest {

    private static final NodeId A = new NodeId(1);
    private static final NodeId B = new NodeId(2);
    private static final NodeId C = new NodeId(3);
    private static final long TIMEOUT_MILLIS = 100;
    private static final SnapshotId TEN = new SnapshotId(30, 10_000, 77);
    private static final SnapshotId OTHER = new SnapshotId(30, 9_000, 78);

    private record Asked(NodeId member, SnapshotRequest request) {}

    private final List<Asked> asked = new ArrayList<>();
    private final AskedOfSnapshots ports = new AskedOfSnapshots();
    private final SnapshotFetch fetch = fetch(0);

    private SnapshotFetch fetch(long bytesPerSecond) {
        SnapshotFetch made = new SnapshotFetch(
                new SnapshotOptions(0, 0, 0, 1_000, 3, bytesPerSecond, 600_000, 1_000),
                TIMEOUT_MILLIS,
                ports,
                (to, request) -> asked.add(new Asked(to, (SnapshotRequest) request)),
                4);
        made.members(List.of(A, B, C));
        return made;
    }

    private List<Asked> takeAsked() {
        List<Asked> all = List.copyOf(asked);
        asked.clear();
        return all;
    }

    private static Value bytes(int length) {
        return Value.of(new byte[length]);
    }

    private static SnapshotPiece piece(Asked of, SnapshotId id) {
        int left =
                (int) Math.min(of.request().length(), id.bytes() - of.request().offset());
        return new SnapshotPiece(of.request().nonce(), id, of.request().offset(), bytes(left));
    }

    private static List<Long> offsets(List<Asked> of) {
        return of.stream().map(each -> each.request().offset()).toList();
    }

    /** Starts fetching {@link #TEN} from B, and returns the first piece requests. */
    private List<Asked> begun() {
        fetch.onSnapshotNeeded(B, 25, 3, 0);
        Asked which = takeAsked().get(0);
        assertEquals(B, which.member());
        assertTrue(which.request().wanted().isNone());
        fetch.onPiece(B, piece(which, TEN), 1);
        assertEquals(List.of("receive " + TEN), ports.take());
        fetch.stored(TEN, 0, 2);
        return takeAsked();
    }

    @Test
    void requestsInFlightAreBoundedAndAdvanceAsPiecesAreStored() {
        List<Asked> first = begun();
        assertEquals(List.of(0L, 1_000L, 2_000L), offsets(first));
        fetch.onPiece(B, piece(first.get(0), TEN), 3);
        assertEquals(List.of("store " + TEN + " at 0, 1000"), ports.take());
        assertEquals(List.of(), takeAsked(), "it is not stored yet");
        fetch.stored(TEN, 1_000, 4);
        assertEquals(List.of(3_000L), offsets(takeAsked()));
    }

    @Test
    void aPieceThatWaitsForAnEarlierOneOutlivesItsMemory() {
        List<Asked> first = begun();
        var memory = new CountedMemory(1_000);
        fetch.onPiece(B, new SnapshotPiece(first.get(1).request().nonce(), TEN, 1_000, Value.borrow(memory)), 3);
        memory.release();
        fetch.onPiece(B, piece(first.get(0), TEN), 3);
        assertEquals(List.of("store " + TEN + " at 0, 1000", "store " + TEN + " at 1000, 1000"), ports.take());
    }

    @Test
    void newMemberWaitsForTheNameOfTheLeaderAndAsksAnotherMember() {
        fetch.onSnapshotNeeded(A, 25, 0, 0);
        fetch.onTime(TIMEOUT_MILLIS / 2);
        assertEquals(List.of(), takeAsked());

        fetch.leader(A);
        fetch.onTime(TIMEOUT_MILLIS / 2);

        assertEquals(List.of(B), takeAsked().stream().map(Asked::member).toList());
    }

    @Test
    void newMemberFetchesAfterOneTimeoutIfThereIsNoLeader() {
        fetch.onSnapshotNeeded(A, 25, 0, 0);
        fetch.onSnapshotNeeded(B, 25, 0, TIMEOUT_MILLIS - 1);
        assertEquals(List.of(), takeAsked());

        fetch.onTime(TIMEOUT_MILLIS);

        assertEquals(List.of(A), takeAsked().stream().map(Asked::member).toList());
    }

    @Test
    void silentMemberIsSkippedUntilItAnswers() {
        fetch.onSnapshotNeeded(A, 25, 3, 0);
        for (long now = TIMEOUT_MILLIS; asked.size() < 6; now += TIMEOUT_MILLIS) {
            Asked last = asked.get(asked.size() - 1);
            if (!last.member().equals(A)) {
                fetch.onPiece(last.member(), piece(last, SnapshotId.NONE), now);
            }
            if (asked.size() == 5) {
                fetch.onPiece(A, piece(new Asked(A, SnapshotFetch.PROBE), SnapshotId.NONE), now);
            }
            fetch.onTime(now);
        }
        assertEquals(
                List.of(A, B, C, B, C, A), asked.stream().map(Asked::member).toList());
    }

    @Test
    void aPieceThatIsLongerThanItsRequestIsFetchedAgain() {
        List<Asked> first = begun();
        fetch.onPiece(B, new SnapshotPiece(first.get(0).request().nonce(), TEN, 0, bytes(1_200)), 3);
        fetch.onPiece(B, piece(first.get(1), TEN), 3);
        assertEquals(List.of(), ports.take());

        fetch.onTime(2 + TIMEOUT_MILLIS);
        List<Asked> repeated = takeAsked();
        assertEquals(List.of(0L), offsets(repeated));
        fetch.onPiece(B, piece(repeated.get(0), TEN), 3 + TIMEOUT_MILLIS);
        assertEquals(List.of("store " + TEN + " at 0, 1000", "store " + TEN + " at 1000, 1000"), ports.take());
    }

    @Test
    void piecesThatComeOutOfOrderAreStoredInOrder() {
        List<Asked> first = begun();
        fetch.onPiece(B, piece(first.get(2), TEN), 3);
        fetch.onPiece(B, piece(first.get(1), TEN), 3);
        assertEquals(List.of(), ports.take());
        fetch.onPiece(B, piece(first.get(0), TEN), 3);
        assertEquals(
                List.of(
                        "store " + TEN + " at 0, 1000",
                        "store " + TEN + " at 1000, 1000",
                        "store " + TEN + " at 2000, 1000"),
                ports.take());
    }

    @Test
    void duplicateOrUnrequestedPieceIsNotStored() {
        List<Asked> first = begun();
        SnapshotPiece right = piece(first.get(0), TEN);
        fetch.onPiece(C, right, 3);
        fetch.onPiece(B, new SnapshotPiece(right.nonce() + 1, TEN, 0, right.piece()), 3);
        assertEquals(List.of(), ports.take());
        fetch.onPiece(B, right, 3);
        fetch.onPiece(B, right, 3);
        assertEquals(1, ports.take().size());
    }

    @Test
    void aPieceOfAnotherSnapshotEndsTheTransferFromThatMember() {
        List<Asked> first = begun();
        fetch.onPiece(B, new SnapshotPiece(first.get(0).request().nonce(), OTHER, 0, bytes(1_000)), 3);
        assertEquals(List.of(), ports.take());
        Asked next = takeAsked().get(0);
        assertEquals(C, next.member());
        assertEquals(TEN, next.request().wanted());
    }

    @Test
    void aShortPieceIsFollowedByARequestForTheRest() {
        List<Asked> first = begun();
        fetch.onPiece(B, new SnapshotPiece(first.get(0).request().nonce(), TEN, 0, bytes(400)), 3);
        Asked rest = takeAsked().get(0);
        assertEquals(400, rest.request().offset());
        assertEquals(600, rest.request().length());
    }

    @Test
    void completeTransferInstallsTheSnapshot() {
        List<Asked> under = new ArrayList<>(begun());
        long stored = 0;
        while (!under.isEmpty()) {
            fetch.onPiece(B, piece(under.remove(0), TEN), 3);
            ports.take();
            stored += 1_000;
            fetch.stored(TEN, stored, 3);
            under.addAll(takeAsked());
        }
        assertEquals(10_000, stored);
        assertEquals(List.of("install " + TEN), ports.take());
        assertTrue(fetch.isInstalling());
        fetch.onTime(1_001);
        Asked kept = takeAsked().get(0); // makes the source keep its hold
        assertEquals(9_999, kept.request().offset());
        fetch.onTime(1_002);
        assertEquals(List.of(), takeAsked());
        fetch.onPiece(B, new SnapshotPiece(kept.request().nonce(), TEN, 9_999, bytes(1)), 1_003);
        assertEquals(List.of(), ports.take());
        fetch.onInstallFinished(TEN);
        assertFalse(fetch.isInstalling());
        assertTrue(fetch.fetching().isNone());
        fetch.onTime(10_000);
        assertEquals(List.of(), takeAsked());
    }

    @Test
    void overdueRequestIsRepeatedWithANewNonceAndThenSentElsewhere() {
        List<Asked> first = begun();
        fetch.onTime(2 + TIMEOUT_MILLIS);
        List<Asked> again = takeAsked();
        assertEquals(List.of(0L), offsets(again), "one is enough to find out whether they are lost");
        assertTrue(first.get(0).request().nonce() != again.get(0).request().nonce());
        fetch.onTime(2 + 4 * TIMEOUT_MILLIS);
        Asked next = takeAsked().get(0);
        assertEquals(C, next.member());
        assertEquals(TEN, next.request().wanted());
    }

    /** The first requests are lost in a connection failure. */
    @Test
    void answeredRetryCausesEarlierRequestsToBeRepeated() {
        List<Asked> first = begun();
        fetch.onTime(2 + TIMEOUT_MILLIS);
        Asked again = takeAsked().get(0);
        fetch.onPiece(B, piece(again, TEN), 3 + TIMEOUT_MILLIS);
        assertEquals(offsets(first.subList(1, first.size())), offsets(takeAsked()));
    }

    /** On a slow link every answer is overdue, and repeated requests would add to the delay. */
    @Test
    void latePiecesAreAcceptedAndOnlyOvertakenRequestsAreRepeated() {
        List<Asked> first = begun();
        fetch.onTime(2 + TIMEOUT_MILLIS);
        List<Asked> again = takeAsked();
        fetch.onPiece(B, piece(first.get(0), TEN), 3 + TIMEOUT_MILLIS);
        fetch.onPiece(B, piece(again.get(0), TEN), 4 + TIMEOUT_MILLIS); // a duplicate
        assertEquals(List.of("store " + TEN + " at 0, 1000"), ports.take());
        fetch.onTime(2 + 2 * TIMEOUT_MILLIS);
        assertEquals(List.of(), takeAsked(), "pieces are still arriving");
        fetch.onPiece(B, piece(first.get(2), TEN), 2 + 2 * TIMEOUT_MILLIS);
        fetch.onTime(3 + 2 * TIMEOUT_MILLIS);
        assertEquals(List.of(1_000L), offsets(takeAsked()), "it was overtaken");
    }

    @Test
    void transferResumesFromAnotherMemberWithTheSameSnapshot() {
        List<Asked> first = begun();
        fetch.onPiece(B, piece(first.get(0), TEN), 3);
        fetch.stored(TEN, 1_000, 3);
        takeAsked();
        fetch.onTime(3 + 4 * TIMEOUT_MILLIS);
        fetch.onPiece(C, piece(takeAsked().get(0), TEN), 500);
        assertEquals(List.of(1_000L, 2_000L, 3_000L), offsets(takeAsked()));
        assertEquals(List.of("store " + TEN + " at 0, 1000"), ports.take());
    }

    private void hasNot(Asked what, long nowMillis) {
        fetch.onPiece(
                what.member(), new SnapshotPiece(what.request().nonce(), SnapshotId.NONE, 0, bytes(0)), nowMillis);
    }

    @Test
    void newestSnapshotIsRequestedWhenNoMemberHasTheCurrentOne() {
        begun();
        fetch.onTime(2 + 4 * TIMEOUT_MILLIS); // B is silent
        for (NodeId each : List.of(C, A)) {
            Asked same = takeAsked().get(0);
            assertEquals(each, same.member());
            assertEquals(TEN, same.request().wanted());
            hasNot(same, 500);
        }
        assertEquals(B, takeAsked().get(0).member());
        fetch.onTime(500 + TIMEOUT_MILLIS);
        hasNot(takeAsked().get(0), 601);
        hasNot(takeAsked().get(0), 601);
        Asked newest = takeAsked().get(0);
        assertEquals(A, newest.member());
        assertTrue(newest.request().wanted().isNone());
        fetch.onPiece(A, piece(newest, OTHER), 602);
        assertEquals(List.of("stop receiving", "receive " + OTHER), ports.take());
    }

    /** The node had nine of ten pieces when it crashed. Only A still has that snapshot. */
    @Test
    void partialSnapshotIsResumedAfterARestart() {
        fetch.resumeFrom(TEN);
        fetch.onSnapshotNeeded(B, 25, 3, 0);
        Asked first = takeAsked().get(0);
        assertEquals(B, first.member());
        assertEquals(TEN, first.request().wanted());
        hasNot(first, 1);
        hasNot(takeAsked().get(0), 2);
        Asked third = takeAsked().get(0);
        assertEquals(A, third.member());
        fetch.onPiece(A, piece(third, TEN), 3);
        assertEquals(List.of("receive " + TEN), ports.take());
        fetch.stored(TEN, 9_000, 4);
        Asked last = takeAsked().get(0);
        assertEquals(9_000, last.request().offset());
        assertEquals(9_000, fetch.storedBytes());
        fetch.onPiece(A, piece(last, TEN), 5);
        assertEquals(List.of("store " + TEN + " at 9000, 1000"), ports.take());
        fetch.stored(TEN, 10_000, 6);
        assertEquals(List.of("install " + TEN), ports.take());
    }

    @Test
    void partialSnapshotIsAbandonedWhenNoMemberHasIt() {
        fetch.resumeFrom(TEN);
        fetch.onSnapshotNeeded(B, 25, 3, 0);
        for (int each = 0; each < 3; each++) {
            Asked asked = takeAsked().get(0);
            assertEquals(TEN, asked.request().wanted());
            hasNot(asked, 1);
        }
        Asked newest = takeAsked().get(0);
        assertTrue(newest.request().wanted().isNone());
        fetch.onPiece(newest.member(), piece(newest, OTHER), 2);
        assertEquals(List.of("receive " + OTHER), ports.take());
    }

    @Test
    void outdatedPartialSnapshotIsNotResumed() {
        fetch.resumeFrom(new SnapshotId(24, 10_000, 77));
        fetch.onSnapshotNeeded(B, 25, 3, 0);
        assertTrue(takeAsked().get(0).request().wanted().isNone());

        SnapshotFetch rising = fetch(0);
        rising.resumeFrom(TEN);
        rising.onSnapshotNeeded(B, 25, 3, 0);
        Asked asked = takeAsked().get(0);
        rising.onSnapshotNeeded(C, 31, 3, 1);
        rising.onPiece(B, piece(asked, TEN), 2);
        assertEquals(List.of(), ports.take(), "it was enough when it was asked for, and is not any more");
        assertTrue(takeAsked().get(0).request().wanted().isNone());
    }

    @Test
    void outdatedSnapshotIsSkippedAndTheNextMemberIsAsked() {
        fetch.onSnapshotNeeded(B, 25, 3, 0);
        fetch.onPiece(B, piece(takeAsked().get(0), new SnapshotId(24, 500, 1)), 1);
        assertEquals(List.of(), ports.take());
        fetch.onTime(TIMEOUT_MILLIS);
        assertEquals(C, takeAsked().get(0).member());
    }

    @Test
    void fetchIsSkippedOrCancelledOnceItsSlotIsApplied() {
        fetch.onSnapshotNeeded(B, 25, 25, 0);
        assertEquals(List.of(), takeAsked());
        begun();
        fetch.onApplied(25);
        assertEquals(List.of("stop after catching up"), ports.take());
        fetch.onTime(10_000);
        assertEquals(List.of(), takeAsked());
    }

    @Test
    void theLeaderIsAskedLast() {
        fetch.leader(B);
        fetch.onSnapshotNeeded(B, 25, 3, 0);
        assertEquals(A, takeAsked().get(0).member());
        fetch.onTime(TIMEOUT_MILLIS);
        assertEquals(C, takeAsked().get(0).member());
        fetch.onTime(2 * TIMEOUT_MILLIS);
        assertEquals(B, takeAsked().get(0).member());

        SnapshotFetch two = fetch(0);
        two.members(List.of(B));
        two.leader(B);
        two.onSnapshotNeeded(NodeId.NONE, 25, 3, 0);
        assertEquals(B, takeAsked().get(0).member());
    }

    @Test
    void fetchRestartsWithADelayAfterAStorageFailure() {
        begun();
        fetch.onStoreFailed(TEN, 10);
        fetch.onTime(11);
        assertEquals(List.of(), takeAsked());
        fetch.onTime(10 + 4 * TIMEOUT_MILLIS);
        Asked next = takeAsked().get(0);
        assertTrue(next.request().wanted().isNone());
    }

    @Test
    void aLateNameOfTheLeaderDoesNotEndTheDelayAfterAStorageFailure() {
        fetch.onSnapshotNeeded(A, 25, 0, 0);
        fetch.onTime(TIMEOUT_MILLIS);
        fetch.onPiece(A, piece(takeAsked().get(0), TEN), TIMEOUT_MILLIS);
        fetch.onStoreFailed(TEN, TIMEOUT_MILLIS);
        takeAsked();

        fetch.leader(B);
        fetch.onTime(TIMEOUT_MILLIS + 1);

        assertEquals(List.of(), takeAsked());
    }

    @Test
    void fetchObeysTheRateLimit() {
        SnapshotFetch slow = fetch(10_000); // ten pieces a second
        slow.onSnapshotNeeded(B, 25, 3, 0);
        slow.onPiece(B, piece(takeAsked().get(0), TEN), 0);
        slow.stored(TEN, 0, 0);
        List<Asked> under = new ArrayList<>();
        long stored = 0;
        for (long now = 0; now <= 500; now += 10) {
            slow.onTime(now);
            under.addAll(takeAsked());
            while (!under.isEmpty()) {
                slow.onPiece(B, piece(under.remove(0), TEN), now);
                stored += 1_000;
                slow.stored(TEN, stored, now);
                under.addAll(takeAsked());
            }
        }
        assertTrue(stored >= 4_000 && stored <= 7_000, "stored " + stored + " bytes in half a second");
    }

    @Test
    void aSourceThatHasDeletedTheSnapshotIsLeftAtOnce() {
        List<Asked> first = begun();
        fetch.onPiece(B, piece(first.get(0), TEN), 3);
        hasNot(first.get(0), 4);
        assertEquals(List.of(), takeAsked(), "that request is already answered");
        hasNot(first.get(1), 4);
        assertEquals(List.of(C), takeAsked().stream().map(Asked::member).toList());
    }

    @Test
    void aVeryLowRateStillCompletesFromOneSource() {
        SnapshotFetch slow = fetch(50);
        slow.onSnapshotNeeded(B, 25, 3, 0);
        slow.onPiece(B, piece(takeAsked().get(0), TEN), 0);
        slow.stored(TEN, 0, 0);
        for (long now = 0; now <= 200_000 && !slow.isInstalling(); now += 10) {
            List<Asked> inFlight = takeAsked();
            slow.onTime(now);
            for (Asked each : inFlight) {
                assertEquals(B, each.member());
                slow.onPiece(B, piece(each, TEN), now);
                slow.stored(TEN, each.request().offset() + 1_000, now);
            }
        }
        assertTrue(slow.isInstalling());
    }
}
