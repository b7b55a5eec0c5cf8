// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.Incarnation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class BeatLinkTest {
    private static final Claim ACTIVE = new Claim(Claim.State.ACTIVE, new Incarnation(1), Ballot.NONE, 0);

    private BeatLink a = new BeatLink(1);
    private final BeatLink b = new BeatLink(2);
    private final List<Message.Beat> ofA = new ArrayList<>();
    private long bootOfA = 1;
    private long nowMillis;

    /** The link from B to A loses nothing. */
    private void run(long millis, boolean reachesB) {
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += 10) {
            for (Message.Beat beat : a.poll(Timing.DEFAULT, HostView.Load.LIGHT, nowMillis)) {
                ofA.add(beat);
                if (reachesB) {
                    b.receive(beat, bootOfA, nowMillis, group -> {});
                }
            }
            b.poll(Timing.DEFAULT, HostView.Load.LIGHT, nowMillis)
                    .forEach(beat -> a.receive(beat, 1, nowMillis, group -> {}));
            a.updateState(300, nowMillis);
            b.updateState(300, nowMillis);
        }
    }

    BeatLinkTest() {
        for (int group = 1; group <= 1_000; group++) {
            a.outgoing.put(new Claim.OfGroup(group, ACTIVE));
        }
        b.outgoing.put(new Claim.OfGroup(1, ACTIVE));
        run(500, true);
        assertEquals(ACTIVE, a.claimOf(1));
        assertEquals(ACTIVE, b.claimOf(1_000));
    }

    @Test
    void unchangedClaimsCostTenEmptyBeatsPerSecond() {
        ofA.clear();
        run(1_000, true);
        assertEquals(
                Collections.nCopies(10, List.of()),
                ofA.stream().map(Message.Beat::claims).toList());
    }

    @Test
    void aLostWithdrawalIsRepeatedAndOldBeatsDoNotUndoIt() {
        a.outgoing.put(new Claim.OfGroup(1, Claim.NONE));
        run(100, false);
        run(400, true);
        b.receive(ofA.get(0), 1, nowMillis, group -> {});
        assertNull(b.claimOf(1));
        assertEquals(ACTIVE, b.claimOf(2));
    }

    @Test
    void aPartitionInOneDirectionSuspendsTheClaimsOnBothSides() {
        run(800, false);
        assertNull(a.claimOf(1));
        assertNull(b.claimOf(1));
        run(300, true);
        assertEquals(ACTIVE, a.claimOf(1));
        assertEquals(ACTIVE, b.claimOf(1));
    }

    @Test
    void aNewProcessInheritsNoClaimAndGetsThoseOfItsPeer() {
        a = new BeatLink(3);
        bootOfA = 2;
        run(300, true);
        b.receive(ofA.get(0), 1, nowMillis, group -> {});
        assertEquals(BeatLink.State.ALIVE, b.state());
        assertNull(b.claimOf(1));
        assertEquals(ACTIVE, a.claimOf(1));
    }
}
