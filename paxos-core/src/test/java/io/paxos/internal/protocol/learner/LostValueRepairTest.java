// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.proposal;
import static io.paxos.internal.protocol.Given.slot;
import static io.paxos.internal.protocol.Given.slots;
import static io.paxos.internal.protocol.Stepper.messageIn;
import static io.paxos.internal.protocol.Stepper.messagesIn;
import static io.paxos.internal.protocol.Wanted.wanted;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.LeadershipOffer;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Stepper;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the repair of values that the journal has lost (hazards S9, S10, S14).
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>a prefix that decreases
 *   <li>serving a lost value, or proposing in its slot
 *   <li>accepting a value that was not requested
 *   <li>asking a member that lacks the value in a tight loop
 *   <li>a cluster that stalls because only the leader knew that its lost value was chosen
 * </ul>
 */
class LostValueRepairTest {

    private static final Ballot OLD = ballot(1, B);
    private static final ProtocolLimits PAGES_OF_TWO =
            new ProtocolLimits(4, 1_024, 4, 1_024, 1_024, 2, 16, Long.MAX_VALUE);

    private static Proposal x(long slot) {
        return proposal(slot, OLD, "x" + slot);
    }

    private static Stepper knowing(long prefix, SlotRange... unknown) {
        return Stepper.of(memory(A, members(3)).known(prefix, 0).unknown(unknown), PAGES_OF_TWO);
    }

    private static Effects hears(Stepper a, MemberId from, long knownChosen) {
        return a.hear(from, new HeartbeatAck(ballot(1, A), 1, OLD, Ballot.NONE, knownChosen, true));
    }

    private static long nonceIn(Effects effects) {
        return messageIn(effects.sendNow(), CatchUpRequest.class).nonce();
    }

    @Test
    void lostValuesAreRequestedInOrderAndWrittenAsChosen() {
        Stepper a = knowing(9, slots(3, 5), slot(8));
        wanted().of(a.at(1_000));
        wanted().of(hears(a, B, 2));
        wanted().of(hears(a, B, 9));
        Effects asked = a.at(1_000 + Timing.DEFAULT.heartbeatMillis());
        long nonce = nonceIn(asked);
        wanted().now(B, new CatchUpRequest(nonce, slots(3, 4), 9)).of(asked);
        Effects page = a.hear(B, new CatchUpPage(nonce, 3, List.of(x(3), x(4)), 0, 9));
        long next = nonceIn(page);
        wanted().write(new DurableRecord.Chosen(x(3)), new DurableRecord.Chosen(x(4)))
                .now(B, new CatchUpRequest(next, slot(5), 9))
                .notice(new Notice.ValueRepaired(3, B))
                .notice(new Notice.ValueRepaired(4, B))
                .of(page);
        Effects last = a.hear(B, new CatchUpPage(next, 5, List.of(x(5)), 0, 9));
        long end = nonceIn(last);
        wanted().write(new DurableRecord.Chosen(x(5)))
                .now(B, new CatchUpRequest(end, slot(8), 9))
                .notice(new Notice.ValueRepaired(5, B))
                .of(last);
        wanted().write(new DurableRecord.Chosen(x(8)))
                .notice(new Notice.ValueRepaired(8, B))
                .of(a.hear(B, new CatchUpPage(end, 8, List.of(x(8)), 0, 9)));
        wanted().of(a.hear(B, new CatchUpPage(end, 8, List.of(x(8)), 0, 9)));
    }

    @Test
    void valueLostAtRuntimeIsRequested() {
        Stepper a = knowing(9);
        hears(a, C, 9);
        Effects asked = a.step(new Event.ValuesUnknown(slot(7)));
        long nonce = nonceIn(asked);
        wanted().now(C, new CatchUpRequest(nonce, slot(7), 9)).of(asked);
        wanted().of(a.step(new Event.ValuesUnknown(slot(7))));
        // A ignores a page of another request, and values for intact slots.
        wanted().of(a.hear(C, new CatchUpPage(nonce + 1, 7, List.of(x(7)), 0, 9)));
        Effects more = a.hear(C, new CatchUpPage(nonce, 7, List.of(x(7), x(8)), 0, 9));
        wanted().write(new DurableRecord.Chosen(x(7)))
                .notice(new Notice.ValueRepaired(7, C))
                .of(more);
    }

    @Test
    void emptyPageMovesTheRepairToTheNextMemberAfterAHeartbeat() {
        Stepper a = knowing(9, slot(3));
        long nonce = nonceIn(hears(a, B, 9));
        wanted().of(hears(a, C, 9));
        wanted().of(a.hear(B, new CatchUpPage(nonce, 3, List.of(), 0, 9)));
        wanted().of(a.at(Timing.DEFAULT.heartbeatMillis() - 1));
        Effects again = a.at(Timing.DEFAULT.heartbeatMillis());
        wanted().now(C, new CatchUpRequest(nonceIn(again), slot(3), 9)).of(again);
    }

    // ---- promises -------------------------------------------------------------------------------------------

    private static Promise promised(Stepper a, long from) {
        return messageIn(a.hear(B, new Prepare(ballot(2, B), 5, from)).sendAfterWrites(), Promise.class);
    }

    private static void assertVouchesFor(long prefix, List<SlotRange> unknown, Promise page) {
        assertEquals(prefix, page.knownChosen());
        assertEquals(unknown, page.unknown());
    }

    /**
     * Candidate B has prefix 1. A has prefix 9, but has lost slot 3. If A reported 9, B would have to fetch slot 3
     * before leading, and A could not supply it.
     */
    @Test
    void promisedPrefixEndsBeforeTheFirstLostValue() {
        Stepper a = knowing(9, slot(3), slot(11));
        assertVouchesFor(2, List.of(slots(3, 9), slot(11)), promised(a, 2));
        assertVouchesFor(2, List.of(slots(3, 9), slot(11)), promised(a, 3));
    }

    @Test
    void prepareAfterTheLostValueGetsTheWholePrefix() {
        Stepper a = knowing(9, slot(3), slot(11));
        assertVouchesFor(9, List.of(slot(11)), promised(a, 4));
        assertVouchesFor(9, List.of(slot(11)), promised(a, 9));
    }

    /** A later page of a promise must not report a higher prefix than the first page. */
    @Test
    void pageAboveThePrefixReportsOnlyThePrefixBeforeTheLostValue() {
        Stepper a = knowing(9, slot(3), slot(11));
        assertVouchesFor(2, List.of(slot(11)), promised(a, 10));
    }

    @Test
    void repairRestoresThePromisedPrefix() {
        Stepper a = knowing(9, slot(3));
        long nonce = nonceIn(hears(a, B, 9));
        a.hear(B, new CatchUpPage(nonce, 3, List.of(x(3)), 0, 9));
        assertVouchesFor(9, List.of(), promised(a, 2));
    }

    // ---- a value that only this member knew chosen -----------------------------------------------------------

    /** Returns leader A, which had prefix 9 at startup and has lost slot 3. */
    private static Stepper leading() {
        Stepper a = knowing(9, slot(3));
        Ballot mine = a.lead(B);
        a.force();
        a.votes(B, mine, slot(10));
        Heartbeat beat = messagesIn(a.later(50).sendNow(), Heartbeat.class).get(0);
        for (MemberId each : List.of(B, C)) {
            a.hear(each, new HeartbeatAck(mine, beat.sequence(), mine, mine, 2, true));
        }
        return a;
    }

    private static List<LeadershipOffer> offered(Stepper a) {
        List<LeadershipOffer> offers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            offers.addAll(messagesIn(a.later(25).sendNow(), LeadershipOffer.class));
        }
        return offers;
    }

    /** B and C voted in slot 3, but do not know that it is chosen. One of them must lead to recover the value. */
    @Test
    void leaderTransfersLeadershipWhenALaggingMemberNeedsItsLostValue() {
        Stepper a = leading();
        a.hear(B, new CatchUpRequest(7, slots(3, 4), 2));
        assertEquals(2, offered(a).get(0).knownChosen(), "the offer requires only the prefix that A can serve");
    }

    @Test
    void leaderStaysWhenAskedForIntactValuesOrForARepair() {
        Stepper a = leading();
        a.hear(B, new CatchUpRequest(7, slots(4, 5), 3));
        a.hear(C, new CatchUpRequest(8, slots(2, 3), 1));
        a.hear(C, new CatchUpRequest(9, slots(3, 3), 9)); // a repair request: C has also lost slot 3
        assertEquals(List.of(), offered(a));
    }

    @Test
    void memberDoesNotCanvassWhileAPeerNeedsItsLostValue() {
        Stepper a = knowing(9, slot(3));
        a.at(0);
        a.hear(B, new CatchUpRequest(7, slot(3), 2));
        long quiet = 2 * Timing.DEFAULT.electionTimeoutMaxMillis();
        for (int now = 0; now < quiet; now += 10) {
            assertEquals(List.of(), messagesIn(a.at(now).sendNow(), Canvass.class));
        }
        List<Canvass> canvasses = new ArrayList<>();
        for (long now = quiet; now <= quiet + Timing.DEFAULT.electionTimeoutMaxMillis(); now += 10) {
            canvasses.addAll(messagesIn(a.at(now).sendNow(), Canvass.class));
        }
        assertEquals(false, canvasses.isEmpty());
    }

    @Test
    void memberCanvassesAgainAfterTheRepair() {
        Stepper a = knowing(9, slot(3));
        a.at(0);
        a.hear(B, new CatchUpRequest(7, slot(3), 2));
        hears(a, C, 9);
        long asked = Timing.DEFAULT.heartbeatMillis();
        long nonce = nonceIn(a.at(asked));
        a.hear(C, new CatchUpPage(nonce, 3, List.of(x(3)), 0, 9));
        List<Canvass> canvasses = new ArrayList<>();
        for (long now = asked; now <= Timing.DEFAULT.electionTimeoutMaxMillis() + 10; now += 10) {
            canvasses.addAll(messagesIn(a.at(now).sendNow(), Canvass.class));
        }
        assertEquals(false, canvasses.isEmpty());
    }
}
