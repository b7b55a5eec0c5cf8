// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Two witness replicas have one incarnation. Until the first restart, the host does not know that, like 0.4.0. */
class EqualIncarnationsTest {
    private static final Incarnation TAKEN = Incarnation.draw(new SplittableRandom(1), true);

    private final HostLogRig rig;
    private final HostLogRig.Voter a;
    private final HostLogRig.Voter b;

    EqualIncarnationsTest() throws IOException {
        rig = new HostLogRig(1, HostLogOptions.Sharing.ALWAYS, 128 << 10, new JournalOptions(64 << 10, true));
        a = rig.new Voter(4, TAKEN);
        b = rig.new Voter(5, TAKEN);
        rig.voters.addAll(List.of(a, b));
    }

    /** Returns whether the last vote went to the host log. */
    private boolean keepBusy(HostLogRig.Voter voter) throws IOException {
        boolean isShared = false;
        for (int i = 0; i < 5; i++) {
            isShared = voter.vote(10);
            rig.writeBatch();
        }
        return isShared;
    }

    private void restart() throws IOException {
        rig.crash(true);
        rig.openLog();
        rig.voters.forEach(voter -> rig.journals.registerIfReadable(voter.disk));
    }

    @Test
    void idleReplicaLeavesTheEntryOfTheBusyOne() throws IOException {
        assertTrue(keepBusy(a));
        restart();
        b.openAndCheck();
        a.openAndCheck();
    }

    @Test
    void replicaThatHasLostItsEntryDoesNotTakeTheOtherOne() throws IOException {
        assertTrue(keepBusy(a));
        b.stop();
        b.open(); // This start removes the entry.
        assertTrue(keepBusy(b));
        restart();
        assertEquals(
                JournalException.Kind.PROMISE_LOST,
                assertThrows(JournalException.class, a::open).kind());
        b.openAndCheck();
    }

    @Test
    void bothReplicasForceAlone() throws IOException {
        restart();
        a.open();
        b.open();
        assertFalse(keepBusy(a));
        assertFalse(keepBusy(b));
        restart();
        a.openAndCheck();
        b.openAndCheck();
    }

    private boolean drawsTakenIncarnation() {
        return TAKEN.equals(rig.journals.drawIncarnation(new ClusterId("new"), new SplittableRandom(1), true));
    }

    @Test
    void drawSkipsEarlierDrawsAndExistingDirectories() throws IOException {
        assertTrue(drawsTakenIncarnation());
        assertFalse(drawsTakenIncarnation());
        restart();
        assertFalse(drawsTakenIncarnation());
    }

    @Test
    void drawSkipsTheEntryOfADirectoryThatWasMovedAway() throws IOException {
        assertTrue(keepBusy(a));
        rig.crash(true);
        rig.openLog();
        assertFalse(drawsTakenIncarnation());
    }
}
