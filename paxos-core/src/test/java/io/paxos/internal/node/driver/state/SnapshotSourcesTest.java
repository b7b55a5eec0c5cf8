// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the order in which a member asks its peers for a snapshot. */
class SnapshotSourcesTest {

    private static final long TIMEOUT_MILLIS = 100;
    private static final SnapshotId PARTIAL = new SnapshotId(60, 10_000, 77);
    private static final Value NOTHING = Value.of(new byte[0]);

    private final List<NodeId> asked = new ArrayList<>();
    private final List<NodeId> probed = new ArrayList<>();
    private final List<SnapshotRequest> requests = new ArrayList<>();
    private final SnapshotFetch fetch =
            new SnapshotFetch(SnapshotOptions.DEFAULT, TIMEOUT_MILLIS, new AskedOfSnapshots(), this::send, 1);
    private long nowMillis;

    private void send(NodeId to, Message message) {
        if (message.equals(SnapshotFetch.PROBE)) {
            probed.add(to);
        } else {
            asked.add(to);
            requests.add((SnapshotRequest) message);
        }
    }

    private SnapshotRequest lastRequest() {
        return requests.get(requests.size() - 1);
    }

    private void refuse() {
        var refusal = new SnapshotPiece(lastRequest().nonce(), SnapshotId.NONE, 0, NOTHING);
        fetch.onPiece(asked.get(asked.size() - 1), refusal, nowMillis);
    }

    private void offer() {
        fetch.onPiece(fetch.source(), new SnapshotPiece(lastRequest().nonce(), PARTIAL, 0, NOTHING), nowMillis);
    }

    /** Lets one timeout pass, in which only these members answer their probes. */
    private void passTimeout(int... alive) {
        var answer = new SnapshotPiece(SnapshotFetch.PROBE.nonce(), SnapshotId.NONE, 0, NOTHING);
        for (int millis = 0; millis < TIMEOUT_MILLIS; millis++) {
            int before = probed.size();
            fetch.onTime(++nowMillis);
            probed.stream()
                    .skip(before)
                    .filter(nodes(alive)::contains)
                    .forEach(member -> fetch.onPiece(member, answer, nowMillis));
        }
    }

    private void startWithFiveMembers() {
        fetch.members(nodes(1, 2, 3, 4, 5));
        fetch.onSnapshotNeeded(NodeId.NONE, 50, 10, 0);
    }

    @Test
    void allDeadMembersTogetherCostOneTimeout() {
        startWithFiveMembers();
        passTimeout(4, 5);
        assertEquals(nodes(1, 4), asked);
        assertEquals(nodes(1, 2, 3, 4, 5, 1, 2, 3, 1, 2, 3), probed);
    }

    @Test
    void membersThatAnswerOnlyProbesDoNotKeepTheFetchFromAnother() {
        fetch.resumeFrom(PARTIAL);
        fetch.members(nodes(1, 2, 3));
        fetch.onSnapshotNeeded(NodeId.NONE, 50, 10, 0);
        refuse();
        for (int timeouts = 0; timeouts < 4; timeouts++) {
            passTimeout(1, 2, 3);
        }
        refuse();
        assertEquals(SnapshotId.NONE, lastRequest().wanted());
        refuse();
        assertEquals(nodes(1, 2, 3, 2, 3, 1, 1, 2), asked);
    }

    @Test
    void oneLostRequestDoesNotDiscardAPartialSnapshot() {
        fetch.resumeFrom(PARTIAL);
        fetch.members(nodes(1, 2));
        fetch.onSnapshotNeeded(NodeId.NONE, 50, 10, 0);
        passTimeout(1, 2);
        refuse();
        assertEquals(nodes(1, 2, 1), asked);
        assertEquals(PARTIAL, lastRequest().wanted());
    }

    @Test
    void memberThatReturnsIsAskedAgain() {
        startWithFiveMembers();
        passTimeout(5);
        refuse();
        passTimeout(2);
        assertEquals(nodes(1, 5, 2), asked);
    }

    @Test
    void memberBehindASlowLinkIsNotSkipped() {
        startWithFiveMembers();
        fetch.onTime(TIMEOUT_MILLIS / 2);
        fetch.onBacklog(new NodeId(3), TIMEOUT_MILLIS / 2);
        fetch.onTime(TIMEOUT_MILLIS);
        assertEquals(nodes(1, 3), asked);
    }

    @Test
    void partialSnapshotIsDiscardedOnceAllLiveMembersLackIt() {
        fetch.resumeFrom(PARTIAL);
        startWithFiveMembers();
        passTimeout(3, 5);
        refuse();
        assertEquals(PARTIAL, lastRequest().wanted());
        refuse();
        assertEquals(SnapshotId.NONE, lastRequest().wanted());
        refuse();
        assertEquals(nodes(1, 3, 5, 5, 3), asked);
    }

    @Test
    void nodeThatWasCutOffAsksAllMembersForItsPartialSnapshot() {
        fetch.resumeFrom(PARTIAL);
        startWithFiveMembers();
        for (int timeouts = 0; timeouts < 10; timeouts++) {
            passTimeout();
        }
        for (int members = 0; members < 4; members++) {
            refuse();
        }
        assertEquals(PARTIAL, lastRequest().wanted());
    }

    @Test
    void lastMemberThatRefusedIsAskedInTheNextRound() {
        startWithFiveMembers();
        passTimeout(4, 5);
        refuse();
        refuse();
        passTimeout(4);
        refuse();
        assertEquals(nodes(1, 4, 5, 4, 5), asked);
    }

    @Test
    void probeForAnEarlierSourceMarksNoMemberAsSilent() {
        startWithFiveMembers();
        nowMillis = TIMEOUT_MILLIS / 2;
        fetch.onTime(nowMillis);
        refuse();
        fetch.onTime(nowMillis + TIMEOUT_MILLIS);
        assertEquals(nodes(1, 2, 3), asked);
    }

    @Test
    void fetchInProgressIgnoresTheSilenceDuringASearchForTheLog() {
        startWithFiveMembers();
        fetch.skip(nodes(2));
        refuse();
        assertEquals(nodes(1, 2), asked);
    }

    @Test
    void interruptedTransferAsksTheMembersThatWereSilentOrRefusedBefore() {
        fetch.members(nodes(1, 2, 3));
        fetch.onSnapshotNeeded(NodeId.NONE, 50, 10, 0);
        passTimeout(2, 3);
        refuse();
        offer();
        fetch.stored(PARTIAL, 0, nowMillis);
        for (int interruptions = 0; interruptions < 2; interruptions++) {
            refuse();
            assertEquals(new NodeId(1), fetch.source());
            refuse();
            assertEquals(new NodeId(2), fetch.source());
            refuse();
            assertEquals(PARTIAL, lastRequest().wanted());
            offer();
        }
    }

    /** If all followers lag, only the leader has the required snapshot. */
    @Test
    void theLeaderIsAskedLastButItIsAsked() {
        fetch.members(nodes(1, 2, 3, 4));
        fetch.leader(new NodeId(2));
        fetch.onSnapshotNeeded(new NodeId(2), 50, 10, 0);
        for (long now = 0; now < 7 * TIMEOUT_MILLIS; now += TIMEOUT_MILLIS) {
            fetch.onTime(now);
        }
        assertEquals(nodes(1, 3, 4, 2, 1, 3, 4), asked);
    }

    @Test
    void memberThatReportedASnapshotIsAskedFirstUnlessItLeads() {
        fetch.members(nodes(1, 2, 3));
        fetch.leader(new NodeId(1));
        fetch.onSnapshotNeeded(new NodeId(3), 50, 10, 0);
        fetch.onTime(TIMEOUT_MILLIS);
        assertEquals(nodes(3, 1), asked);
    }

    /** Waiting for the timeout after each negative answer would delay the transfer by one timeout per member. */
    @Test
    void memberWithoutASnapshotIsSkippedImmediately() {
        fetch.members(nodes(1, 2, 3));
        fetch.onSnapshotNeeded(NodeId.NONE, 50, 10, 0);
        for (int answers = 0; answers < 4; answers++) {
            refuse();
        }
        assertEquals(nodes(1, 2, 3), asked, "each member is asked once");

        fetch.onTime(1 + TIMEOUT_MILLIS);
        assertEquals(nodes(1, 2, 3, 1), asked, "the next round waits for the timeout");
    }

    private static List<NodeId> nodes(int... numbers) {
        List<NodeId> nodes = new ArrayList<>();
        for (int number : numbers) {
            nodes.add(new NodeId(number));
        }
        return nodes;
    }
}
