// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Membership;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FullLeaderReadTest {

    private static final Membership MEMBERS = Given.members(3, Given.MAJORITY, 1_024);
    private static final ProtocolLimits LIMITS =
            new ProtocolLimits(64, 1_024, 4_096, 1 << 20, 4_096, 1_024, 8_192, Long.MAX_VALUE);

    private final Stepper a = Stepper.of(Given.memory(A, MEMBERS), LIMITS);
    private final Stepper b = Stepper.of(Given.memory(B, MEMBERS), LIMITS);
    private final Stepper c = Stepper.of(Given.memory(C, MEMBERS), LIMITS);
    private long point = -1;

    @Test
    void aLeaderAnnouncesNoSlotThatItsReadsWouldMiss() {
        exchange(a.stand(B));
        Effects delayed = submit(1);
        Effects last = submit(2);
        for (int sequence = 3; !last.writes().isEmpty(); sequence++) { // until the leader's open votes are full
            exchange(last);
            last = submit(sequence);
        }
        exchange(a.step(new Event.HealthChanged(false, false, true)));
        exchange(last);
        exchange(delayed);
        long deliveredAtB = b.replica.status().knownChosen();

        exchange(a.step(new Event.ReadPointWanted(71, false)));

        assertEquals(deliveredAtB, point);

        exchange(a.step(new Event.HealthChanged(true, true, true)));
        assertEquals(deliveredAtB + 1, b.replica.status().knownChosen());
    }

    private Effects submit(int sequence) {
        List<Effects> steps = new ArrayList<>(List.of(a.submit(Given.command(sequence, "x".repeat(900)))));
        while (Stepper.acceptsTo(B, steps.get(0)).isEmpty()) {
            exchange(steps.get(0));
            assertTrue(a.nowMillis() < 10_000, "the command is not proposed");
            steps.set(0, a.later(1));
        }
        return steps.get(0);
    }

    /** Passes A's messages to B and C, and the answers back. The offer of leadership is delayed. */
    private void exchange(Effects ofA) {
        for (Notice notice : ofA.notices()) {
            if (notice instanceof Notice.ReadPointReady ready) {
                point = ready.point();
            }
        }
        if (!a.toItself().isEmpty()) {
            exchange(a.force());
        }
        List<Event> answers = new ArrayList<>();
        for (Message message : messagesTo(C, ofA)) {
            messagesTo(A, c.hear(A, message)).forEach(answer -> answers.add(new Event.MessageArrived(C, answer)));
        }
        for (Message message : messagesTo(B, ofA)) {
            messagesTo(A, b.hear(A, message)).forEach(answer -> answers.add(new Event.MessageArrived(B, answer)));
        }
        answers.forEach(answer -> exchange(a.step(answer)));
    }

    private static List<Message> messagesTo(MemberId to, Effects effects) {
        return Stream.concat(effects.sendNow().stream(), effects.sendAfterWrites().stream())
                .filter(each -> each.to().equals(to.node()) && !(each.message() instanceof Message.LeadershipOffer))
                .map(Effects.Envelope::message)
                .toList();
    }
}
