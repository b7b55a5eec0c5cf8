// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.Notice.LeaderChanged;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderReporterTest {

    private final List<Runnable> queue = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final LeaderReporter reporter = new LeaderReporter(
            new NodeId(1),
            (leader, leadsHere) ->
                    events.add((leader.isNone() ? "none" : leader.owner().node()) + " " + leadsHere),
            (name, call) -> queue.add(call));

    private void elect(int number) {
        Ballot ballot = new Ballot(number, new MemberId(new NodeId(number), new Incarnation(7)));
        reporter.onLeaderChanged(new LeaderChanged(ballot, number == 1));
    }

    private List<String> deliver() {
        queue.forEach(Runnable::run);
        queue.clear();
        return events;
    }

    @Test
    void aLeaderDoesNotLeadWhileItsCoreHangs() {
        elect(1);
        reporter.setCoreStalled(true);
        reporter.setCoreStalled(true);
        reporter.setCoreStalled(false);
        assertEquals(List.of("n1 true", "none false", "n1 true"), deliver());
    }

    @Test
    void aFollowerReportsNeitherItsStallNorItsEnd() {
        elect(2);
        reporter.setCoreStalled(true);
        assertEquals(List.of("n2 false"), deliver());
        assertNull(reporter.end());
    }

    @Test
    void aQueuedClaimIsDroppedAtTheEnd() {
        elect(1);
        assertNull(reporter.end());
        assertEquals(List.of(), deliver());
    }

    @Test
    void aChangeAfterTheEndIsNotReported() {
        assertNull(reporter.end());
        elect(2);
        assertEquals(List.of(), deliver());
    }

    @Test
    void theEndIsReportedIfTheListenerHasNotYetLearnedOfTheSuccessor() {
        elect(1);
        deliver();
        elect(2);
        reporter.end().run();
        assertEquals(List.of("n1 true", "none false"), events);
    }
}
