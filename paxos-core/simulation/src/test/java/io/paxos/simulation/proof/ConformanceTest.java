// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Given;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Correct runs cannot show that the check is too lenient. These steps are wrong. */
class ConformanceTest {
    private static final Ballot BALLOT = Given.ballot(1, A);

    private final Conformance run = new Conformance(MembershipHistory.founded(Given.members(3)));

    @Test
    void aBallotCannotBeginTwice() {
        Runnable begin = () -> run.state.take("begin", A, BALLOT, run.epochOf(Given.members(3)));
        begin.run();

        assertBreaks("begin.newBallot", begin::run);
    }

    @Test
    void aMessageCannotClaimAnUnforcedWrite() {
        assertBreaks(
                "acknowledge.durable", () -> run.onSent(B, new Message.Accepted(BALLOT, Given.slot(1), BALLOT, 0)));
        assertBreaks("report.durable", () -> run.onSent(B, new Message.DurableProgress(1, 1, BALLOT, 0, 0)));
    }

    @Test
    void aReadPointCannotBeInventedByItsRelay() {
        var reads = new ReadSteps(run, B, new ReplicaSteps(run, B, MembershipHistory.founded(Given.members(3))));
        reads.onEvent(new Event.MessageArrived(A, new Message.ReadPointAnswer(B.node(), 7, BALLOT, 5)));

        assertBreaks("beginRound.elected", () -> reads.onNotice(new Notice.ReadPointReady(7, 4, 0)));
    }

    @Test
    void aViolationFailsTheSimulatedRun() {
        var model = new FollowsModel();
        var _ = model.observe(new TraceEvent.RunBegan(0, Given.members(3), 1, null));

        String verdict = model.observe(new TraceEvent.Forced(0, A, List.of(new DurableRecord.Promised(BALLOT, 1))));

        assertEquals("forcePromise.written", ruleIn(verdict));
    }

    private static void assertBreaks(String rule, Executable step) {
        assertEquals(rule, ruleIn(assertThrows(ModelViolation.class, step).getMessage()));
    }

    private static String ruleIn(String violation) {
        return violation.split(" ", 2)[0];
    }
}
