// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The limits of the stall detector, in virtual time. */
class StallDetectorTest {

    private long nowMillis;
    private final NodeClock clock = new NodeClock(() -> nowMillis * 1_000_000);
    private final StallDetector stalls = new StallDetector("n1", clock, new FlightEvents("n1"), 10);

    private StallReport reportWithHealthyCoreAt(long millis) {
        nowMillis = millis;
        stalls.onStatus(clock.nowNanos());
        return stalls.report();
    }

    private static Proposal slot(long slot) {
        return new Proposal(
                slot,
                new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1))),
                Batch.noOp(0).encode());
    }

    @Test
    void applyIsStalledAfterTenSeconds() {
        stalls.beginSlots(List.of(slot(7), slot(8)));
        assertEquals(new StallReport(9_999, List.of(), false), reportWithHealthyCoreAt(9_999));
        assertEquals(
                List.of("the state machine has not returned for 10 s, at slots 7 to 8"),
                reportWithHealthyCoreAt(10_000).reasons());
        stalls.endWork();
        assertEquals(StallReport.NONE, reportWithHealthyCoreAt(60_000));
    }

    @Test
    void aQueryStallsApplyToo() {
        stalls.beginTask("a query", 5);
        assertEquals(
                List.of("the state machine has not returned for 12 s, in a query after slot 5"),
                reportWithHealthyCoreAt(12_000).reasons());
    }

    @Test
    void anInstallationIsStalledOnlyWhenItsRestoreStopsReading() {
        stalls.beginInstall("restore()", 5);
        nowMillis = 25_000;
        stalls.onRestoreProgress();
        assertEquals(List.of(), reportWithHealthyCoreAt(34_999).reasons());
        assertEquals(
                List.of("the state machine has not returned for 10 s, in restore() after slot 5"),
                reportWithHealthyCoreAt(35_000).reasons());
    }

    @Test
    void aRestoreDuringATransferDoesNotExcuseAQuery() {
        stalls.beginInstall("restore()", 5);
        stalls.endWork();
        stalls.beginTask("a query", 5);
        nowMillis = 9_000;
        stalls.onRestoreProgress();
        assertEquals(10_000, reportWithHealthyCoreAt(10_000).applyMillis());
    }

    @Test
    void theCoreIsStalledAfterTwoSecondsUnlessItsTickIsLonger() {
        nowMillis = 1_999;
        assertEquals(StallReport.NONE, stalls.report());
        nowMillis = 2_000;
        assertEquals(
                List.of("this node has not worked for 2 s"), stalls.report().reasons());
        assertEquals(StallReport.NONE, new StallDetector("n1", clock, new FlightEvents("n1"), 4_000).report());
    }

    @Test
    void aSleepIsNoStallButAMissingIterationAfterItIs() {
        var host = new HostParts();
        var load = new HostParts.Load();
        NodeTicks ticks = host.newReplica(load).ticks();
        stalls.excuseSleepOf(ticks);
        HostParts.sleepFor(ticks, Long.MAX_VALUE, load);
        nowMillis = 60_000;
        assertFalse(stalls.isCoreStalled());
        host.ticks.tick(clock.nowNanos(), Runnable::run);
        ticks.onInput();
        nowMillis = 61_999;
        assertFalse(stalls.isCoreStalled());
        nowMillis = 62_000;
        assertTrue(stalls.isCoreStalled());
    }
}
