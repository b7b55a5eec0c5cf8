// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.host.link.ElectionPermits.Rank;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionPermitsTest {
    private long nowMillis;
    private final ElectionPermits permits = new ElectionPermits(1, Timing.DEFAULT, () -> nowMillis);
    private final List<Integer> granted = new ArrayList<>();

    private Runnable request(int group, Rank rank) {
        Runnable replica = () -> granted.add(group);
        permits.request(replica, rank);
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
