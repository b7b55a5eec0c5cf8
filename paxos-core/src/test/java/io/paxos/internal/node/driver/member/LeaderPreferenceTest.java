// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.member.MemberStates.Report;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The leader n3 prefers n1. Each poll advances the time by 100 ms, and the base wait is one second. */
class LeaderPreferenceTest {

    private static final MemberId N1 = member(1, 1);
    private static final MemberId N2 = member(2, 1);
    private static final MemberId SELF = member(3, 1);
    private static final long NEVER = -1;

    private final MembershipHistory history = MembershipHistory.founded(
            new Membership(1, List.of(N1, N2, SELF), List.of(), new QuorumSystem.Majority(), 8));
    private final LeaderPreference preference = new LeaderPreference(
            SELF.node(), new PreferredLeaders(List.of(N1.node(), SELF.node(), N2.node()), 1_000), Timing.DEFAULT);
    private long now;
    private long chosen;

    private static MemberId member(int number, long incarnation) {
        return new MemberId(new NodeId(number), new Incarnation(incarnation));
    }

    private Report report(MemberId sender, long boot, long applied, boolean canLead, long atMillis) {
        return new Report(
                sender, boot, new Message.MemberState(1, applied, canLead, false), OptionalInt.empty(), atMillis);
    }

    private Report healthy() {
        return report(N1, 1, chosen, true, now);
    }

    private void elect(MemberId leader) {
        preference.onLeaderChanged(new Notice.LeaderChanged(Ballot.NONE, false), now);
        preference.onLeaderChanged(new Notice.LeaderChanged(new Ballot(1, leader), leader.equals(SELF)), now);
    }

    /** Polls under load. The lower node n2 is always healthy. */
    private long millisUntilTransfer(Supplier<Report> ofN1) {
        for (long start = now; now - start < 600_000; now += 100, chosen += 10) {
            NodeId target = preference.poll(
                    node -> node.equals(N1.node()) ? ofN1.get() : report(N2, 1, chosen, true, now),
                    history,
                    chosen,
                    now);
            if (target != null) {
                assertEquals(N1.node(), target);
                preference.onLeaderChanged(new Notice.LeaderChanged(new Ballot(1, SELF), false), now);
                return now - start;
            }
        }
        return NEVER;
    }

    @Test
    void aNodeThatLagsSlightlyTakesOverAfterTheWait() {
        chosen = 100;
        assertEquals(1_300, millisUntilTransfer(() -> report(N1, 1, chosen - 30, true, now)));
    }

    @Test
    void anUnsuitableNodeNeverTakesOver() {
        chosen = 100;
        assertEquals(NEVER, millisUntilTransfer(() -> null));
        assertEquals(NEVER, millisUntilTransfer(() -> report(N1, 1, chosen - 50, true, now)), "lags");
        assertEquals(NEVER, millisUntilTransfer(() -> report(N1, 1, chosen, true, now - 1_000)), "is silent");
        assertEquals(NEVER, millisUntilTransfer(() -> report(member(1, 2), 1, chosen, true, now)), "has no vote");
        assertEquals(NEVER, millisUntilTransfer(() -> report(N1, 1, chosen, now % 900 != 0, now)), "is often slow");
        assertEquals(NEVER, millisUntilTransfer(() -> report(N1, now / 900, chosen, true, now)), "restarts often");
    }

    @Test
    void theWaitDoublesWithEachFailureUntilTheNodeHasLedForLong() {
        elect(SELF);
        List<Long> seconds = new ArrayList<>();
        for (int failure = 0; failure < 10; failure++) {
            seconds.add(millisUntilTransfer(this::healthy) / 1_000);
            if (failure % 2 == 0) { // Otherwise the transfer itself fails.
                elect(N1);
                now += 255_000;
            }
            elect(SELF);
        }
        assertEquals(List.of(1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 256L), seconds);

        elect(N1);
        now += 256_000;
        elect(SELF);
        assertEquals(1_000, millisUntilTransfer(this::healthy));
    }

    @Test
    void aFollowerCountsFailuresTooButNotItsOwnLossOfContact() {
        elect(N1);
        elect(N1);
        elect(N2);
        elect(SELF);

        assertEquals(2_000, millisUntilTransfer(this::healthy));
    }

    @Test
    void aNodeMayAppearOnlyOnce() {
        assertThrows(IllegalArgumentException.class, () -> new PreferredLeaders(List.of(N1.node(), N1.node()), 1));
    }

    @Test
    void noTransferStartsDuringAMembershipChange() {
        Membership next = new Membership(2, List.of(N1, SELF), List.of(), new QuorumSystem.Majority(), 8);
        MembershipHistory changing = new MembershipHistory(1, 5, next, 13, history.current());

        for (; now < 2_000; now += 100) {
            assertNull(preference.poll(node -> healthy(), changing, chosen, now));
        }
    }
}
