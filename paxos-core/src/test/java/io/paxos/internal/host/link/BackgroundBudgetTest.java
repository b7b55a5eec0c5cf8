// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostSettings.Crowding;
import io.paxos.internal.host.link.BackgroundBudget.Rank;
import io.paxos.internal.host.link.BackgroundBudget.Work;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackgroundBudgetTest {
    private long nowMillis;
    private final BackgroundBudget permits =
            new BackgroundBudget(new Crowding(0, 1, Crowding.DEFAULT.waves(), 4, 2), Timing.DEFAULT, () -> nowMillis);
    private final List<Integer> granted = new ArrayList<>();

    private Runnable request(int group, Rank rank) {
        Runnable replica = () -> granted.add(group);
        permits.request(group, replica, rank);
        return replica;
    }

    @Test
    void requestsComeFirstAndOnlyFastElectionsRaiseTheLimit() {
        Runnable slow = request(1, Rank.ORDINARY);
        List.of(2, 3, 4).forEach(group -> request(group, Rank.ORDINARY));
        Runnable fast = request(5, Rank.REQUESTED);
        nowMillis = 1_000;
        permits.release(slow);
        assertEquals(List.of(1, 5), granted);
        permits.release(fast);
        assertEquals(List.of(1, 5, 2, 3), granted);
    }

    @Test
    void lessUrgentWorkGivesWayButElectionsNever() {
        Runnable election = request(1, Rank.ORDINARY);
        assertTrue(permits.tryBegin(2, Work.START));
        assertEquals(List.of(6, 2, 0), freeFor(Work.REQUESTED_START, Work.START, Work.TRANSFER));

        permits.release(election);
        List.of(3, 4, 5).forEach(group -> assertTrue(permits.tryBegin(group, Work.START)));
        assertFalse(permits.tryBegin(6, Work.START));
        request(2, Rank.ORDINARY);
        assertEquals(List.of(1, 2), granted);
        assertEquals(List.of(4), freeFor(Work.REQUESTED_START), "the election uses the place of its start");

        List.of(3, 4, 5).forEach(group -> permits.end(group, Work.START));
        assertEquals(List.of(3, 1), freeFor(Work.START, Work.TRANSFER));
    }

    /** The elections on two hosts can each need a replica that waits for its start on the other. */
    @Test
    void electionsThatKeepFailingLetOneStartPassAfterTenTimeouts() {
        var budget = new BackgroundBudget(
                new Crowding(8, 1, Crowding.DEFAULT.waves(), 1, 2), Timing.DEFAULT, () -> nowMillis);
        budget.request(1, () -> granted.add(1), Rank.ORDINARY);
        assertFalse(budget.tryBegin(2, Work.START));

        nowMillis = 10 * Timing.DEFAULT.electionTimeoutMaxMillis() - 1;
        assertFalse(budget.tryBegin(2, Work.START));
        nowMillis++;
        assertTrue(budget.tryBegin(2, Work.START));
        assertFalse(budget.tryBegin(3, Work.START));
    }

    @Test
    void onlyAFewReplicasWakeAtOnceAndAsManyMoreForPeers() {
        List.of(1, 2).forEach(group -> assertTrue(permits.tryBegin(group, Work.WAKE)));

        assertEquals(List.of(0, 2, 2), freeFor(Work.WAKE, Work.WAKE_FOR_PEER, Work.CLOSE));
    }

    private List<Integer> freeFor(Work... kinds) {
        return Stream.of(kinds).map(permits::free).toList();
    }

    @Test
    void groupsWithoutAQuorumDelayNoOther() {
        request(1, Rank.WITHOUT_QUORUM);
        request(2, Rank.WITHOUT_QUORUM);
        request(3, Rank.ORDINARY);
        assertEquals(List.of(1, 3), granted);
    }

    @Test
    void anElectionThatNeverEndsDelaysTheNextForTenTimeouts() {
        request(1, Rank.ORDINARY);
        request(2, Rank.ORDINARY);
        nowMillis = 4_500;
        permits.expire(HostView.Load.LIGHT);
        nowMillis++;
        permits.expire(new HostView.Load(true, true));
        assertEquals(List.of(1), granted);
        permits.expire(HostView.Load.LIGHT);
        assertEquals(List.of(1, 2), granted);
    }
}
