// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.command;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.slots;
import static io.paxos.internal.protocol.Given.value;
import static io.paxos.internal.protocol.Stepper.acceptsTo;
import static io.paxos.internal.protocol.Stepper.messagesIn;
import static io.paxos.internal.protocol.Stepper.prepareIn;
import static io.paxos.internal.protocol.Stepper.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.LeadershipOffer;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Rejected;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Given;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.internal.protocol.Stepper;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The timestamps that a leader gives to its batches. */
class LeaderClockTest {
    private final Stepper a = Stepper.of(memory(A, members(3)));
    private long sequence;

    @Test
    void onlyTheSlotAfterThePrefixCarriesTheIdleTime() {
        lead();
        run(30_000);
        assertEquals(List.of(30_000L, 1_000L, 1_000L), List.of(submit(), submit(), submit()));
    }

    @Test
    void anIdleLeaderRecordsItsTimeOnceAMinute() {
        Ballot mine = lead();
        assertEquals(List.of(), run(59_990));
        assertEquals(List.of(60_000L), run(10));
        choose(mine, 2);
        assertEquals(List.of(), run(59_990));
        assertEquals(List.of(120_000L), run(10));
    }

    @Test
    void aLeaderRecordsItsIdleTimeBeforeItOffersLeadership() {
        Ballot mine = lead();
        run(20_000);

        Effects draining = a.step(new Event.TransferRequested(null));
        assertEquals(
                List.of(20_000L),
                Stepper.acceptsTo(B, draining).stream()
                        .map(each -> Batch.agreedTimeMillisOf(each.value()))
                        .toList());
        assertEquals(List.of(), Stepper.messagesIn(draining.sendNow(), LeadershipOffer.class));

        a.force();
        assertEquals(
                1,
                Stepper.messagesIn(a.votes(B, mine, Given.slot(2)).sendNow(), LeadershipOffer.class)
                        .size());
    }

    @Test
    void aLeaderWithAFullDiskRecordsNoTime() {
        lead();
        run(20_000);

        assertEquals(List.of(), acceptsTo(B, a.step(new Event.HealthChanged(false, false, true))));
    }

    @Test
    void aShortIdleTimeCostsATransferNoSlot() {
        lead();
        run(990);
        Effects offered = a.step(new Event.TransferRequested(null));
        assertEquals(List.of(), Stepper.acceptsTo(B, offered));
        assertEquals(
                1, Stepper.messagesIn(offered.sendNow(), LeadershipOffer.class).size());
    }

    @Test
    void timeThatTheLimitCutsOffIsLost() {
        Ballot mine = lead();
        run(30_000);
        submit();
        run(40);
        submit();
        choose(mine, 3);
        run(10);
        assertEquals(30_010, submit());
    }

    @Test
    void aNewLeaderWaitsAsLongAsInheritedValuesAreAhead() {
        inherit(700);
        assertEquals(List.of(), run(690));
        assertEquals(List.of(0L, 700L, 700L), run(10));
    }

    @Test
    void aNewLeaderWaitsOneSecondAtMostAndContinuesFromTheChosenTime() {
        Ballot mine = inherit(30_000);
        assertEquals(List.of(), run(990));
        assertEquals(List.of(0L, 30_000L, 1_000L), run(10));
        choose(mine, 3);
        run(500);
        assertEquals(30_500, submit());
    }

    @Test
    void aPauseDoesNotAdvanceTheClock() {
        lead();
        a.step(new Event.PauseDetected());
        a.later(50);
        run(20);
        assertEquals(20, submit());
    }

    @Test
    void aRestartedLeaderContinuesFromTheAppliedTime() {
        lead();
        a.step(new Event.TimeApplied(3_600_000));
        run(20);
        assertEquals(3_600_020, submit());
    }

    @Test
    void aLeaderResignsWhenAHigherBallotHasChosenItsSlot() {
        Ballot mine = lead();
        submit();
        Effects asks = a.hear(B, new Rejected(mine, 0, 2, mine, mine, 2));
        long nonce = messagesIn(asks.sendNow(), CatchUpRequest.class).get(0).nonce();
        a.hear(B, new CatchUpPage(nonce, 2, List.of(new Proposal(2, ballot(5, B), value("other", 0))), 0, 2));
        assertEquals(Role.FOLLOWER, a.replica.status().role());
    }

    @Test
    void aLeaderResignsOnlyWhenASnapshotMovesItsPrefix() {
        lead();
        a.step(new Event.SnapshotInstalled(1, 0, null, false));
        assertEquals(Role.LEADING, a.replica.status().role());
        a.step(new Event.SnapshotInstalled(2, 0, null, false));
        assertNotEquals(Role.LEADING, a.replica.status().role());
    }

    private Ballot lead() {
        Prepare prepare = prepareIn(a.stand(B));
        a.force();
        a.hear(B, report(prepare, 0));
        choose(prepare.ballot(), 1);
        return prepare.ballot();
    }

    /** Elects A with a report of one vote, in slot 2. */
    private Ballot inherit(long timestampMillis) {
        Prepare prepare = prepareIn(a.stand(B));
        a.force();
        Effects elected = a.hear(B, report(prepare, 0, new Proposal(2, ballot(1, B), value("x", timestampMillis))));
        assertEquals(List.of(), timestampsIn(elected));
        return prepare.ballot();
    }

    private void choose(Ballot mine, long lastSlot) {
        a.force();
        a.votes(B, mine, slots(1, lastSlot));
    }

    private long submit() {
        return timestampsIn(a.submit(command(++sequence, "y"))).get(0);
    }

    /** Lets time pass while B acknowledges the heartbeats. Returns the timestamps that A proposes meanwhile. */
    private List<Long> run(long millis) {
        List<Long> timestamps = new ArrayList<>();
        for (long elapsed = 0; elapsed < millis; elapsed += 10) {
            Effects effects = a.later(10);
            timestamps.addAll(timestampsIn(effects));
            for (Heartbeat beat : messagesIn(effects.sendNow(), Heartbeat.class)) {
                a.hear(B, new HeartbeatAck(beat.ballot(), beat.sequence(), beat.ballot(), beat.ballot(), 0, true));
            }
        }
        return timestamps;
    }

    private static List<Long> timestampsIn(Effects effects) {
        return acceptsTo(B, effects).stream()
                .map(proposal -> Batch.agreedTimeMillisOf(proposal.value()))
                .toList();
    }
}
