// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.D;
import static io.paxos.internal.protocol.Given.E;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Wanted.wanted;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.FollowAnswer;
import io.paxos.internal.message.Message.Forward;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.message.Message.Remembered;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Given;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.internal.protocol.Stepper;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Single steps of one replica during a change from A, B, C to B, D, E. The change is in slot 2, and α is 2. */
class ChangeStepsTest {
    private static final Ballot LEADER = ballot(7, A);
    private static final Membership OLD = members(3, Given.MAJORITY, 2);
    private static final Membership NEW = new Membership(2, List.of(B, D, E), List.of(), Given.MAJORITY, 2);
    private static final MembershipHistory CHANGING = new MembershipHistory(1, 2, NEW, 4, OLD);
    private static final MembershipHistory CHANGED = new MembershipHistory(1, 4, NEW, 4, null);
    private static final List<Proposal> LOG = List.of(
            inSlot(1, MembershipCommands.featureLevel(1)),
            inSlot(2, MembershipCommands.change(NEW)),
            Given.proposal(3, LEADER, "x"),
            inSlot(4, MembershipCommands.complete(2)),
            inSlot(
                    5,
                    MembershipCommands.change(new Membership(3, NEW.voters(), List.of(C.node()), Given.MAJORITY, 2))));

    private static Proposal inSlot(long slot, Command command) {
        return new Proposal(slot, LEADER, MembershipCommands.batchOf(command, 0).encode());
    }

    private static Given.Memory stored(MemberId self, MembershipHistory history) {
        return memory(self, OLD).after(List.of(new DurableRecord.MembershipUpdated(history)));
    }

    /** Lets the replica fetch the log up to {@code last} from a member that knows it up to {@code reported}. */
    private static Effects fetch(Stepper replica, int last, int reported) {
        Effects asked = replica.hear(A, new ChosenNotice(LEADER, Given.slot(reported), reported));
        long nonce = Stepper.messageIn(asked.sendNow(), CatchUpRequest.class).nonce();
        return replica.hear(A, new CatchUpPage(nonce, 1, LOG.subList(0, last), 0, reported));
    }

    @Test
    void theHistoryIsWrittenBeforeThePrefixThatCoversIt() {
        List<DurableRecord> writes = fetch(Stepper.of(memory(B, OLD)), 2, 2).writes();
        assertEquals(
                List.of(new DurableRecord.MembershipUpdated(CHANGING), new DurableRecord.KnownChosen(2)),
                writes.subList(2, writes.size()));
    }

    @Test
    void aSnapshotBringsACompletionAlthoughTheVersionIsTheSame() {
        Stepper b = Stepper.of(stored(B, CHANGING).known(2, 0));
        assertEquals(
                List.of(
                        new DurableRecord.MembershipUpdated(CHANGED),
                        new DurableRecord.Trimmed(9),
                        new DurableRecord.KnownChosen(9)),
                b.step(new Event.SnapshotInstalled(9, 0, CHANGED, false)).writes());
    }

    @Test
    void anOlderSnapshotDoesNotBringAnOldMembershipBack() {
        Stepper b = Stepper.of(stored(B, CHANGED));
        b.step(new Event.SnapshotInstalled(3, 0, CHANGING, false));
        assertEquals(CHANGED, b.replica.history());
    }

    @Test
    void aNewVoterPromisesOnlyAfterItHasWrittenItsRightToVote() {
        Stepper d = Stepper.of(memory(D, OLD).voteless().chosen(LOG.get(0), LOG.get(1)));
        assertEquals(
                List.of(), d.step(new Event.HealthChanged(false, false, true)).writes());
        assertEquals(Role.FOLLOWER_WITHOUT_VOTE, d.replica.status().role());
        assertEquals(
                new DurableRecord.MembershipUpdated(CHANGING),
                d.step(new Event.HealthChanged(true, true, true)).writes().get(0));
        assertEquals(
                List.of(new DurableRecord.Promised(ballot(8, B), 1)),
                d.hear(B, new Prepare(ballot(8, B), 1, 4)).writes());
    }

    @Test
    void progressIsReportedAfterThePrefixIsForced() {
        Stepper b = Stepper.of(memory(B, OLD));
        b.hear(A, new Accept(Given.proposal(1, LEADER, "x")));
        b.hear(A, new ChosenNotice(LEADER, Given.slot(1), 1));
        Effects effects = b.hear(A, new ProgressRequest(1));
        assertEquals(List.of(new DurableRecord.KnownChosen(1)), effects.writes());
        assertEquals(
                new DurableProgress(1, 0, LEADER, 0, 0),
                Stepper.messageIn(effects.sendAfterWrites(), DurableProgress.class));
    }

    @Test
    void reportedProgressEndsBeforeALostValue() {
        Stepper b = Stepper.of(stored(B, CHANGING).known(3, 0).unknown(Given.slot(2)));
        assertEquals(1, reportedPrefix(b));
    }

    @Test
    void supportOfAnOldVoterDoesNotCountOnceTheNewVotersGovern() {
        Stepper b = Stepper.of(memory(B, OLD));
        Canvass canvass = b.canvass();
        fetch(b, 3, 3);
        CanvassReply yes = new CanvassReply(canvass.nonce(), true, Ballot.NONE, Ballot.NONE, 3);
        b.hear(C, yes);
        assertEquals(Role.CANVASSING, b.replica.status().role());
        b.hear(D, yes);
        assertEquals(Role.PREPARING, b.replica.status().role());
    }

    @Test
    void aNewLeaderInheritsNoSlotOfVotersThatItHasNotAsked() {
        Stepper b = Stepper.of(stored(B, CHANGING).known(2, 0).promised(LEADER, 0));
        Prepare prepare = Stepper.prepareIn(b.stand(C));
        b.force();
        Effects leads = b.hear(C, Stepper.report(prepare, 2, LOG.get(2), LOG.get(3)));
        assertEquals(
                List.of(3L),
                Stepper.acceptsTo(C, leads).stream().map(Proposal::slot).toList());
        b.force();
        Prepare again = Stepper.prepareIn(b.votes(C, prepare.ballot(), Given.slot(3)));
        assertEquals(new Prepare(ballot(9, B), again.attempt(), 4), again);
    }

    @Test
    void aBallotInheritsABoundedNumberOfSlots() {
        BallotScope scope = new BallotScope(Given.memberships(A, OLD));
        scope.begin(11);
        long last = scope.limitInheritedSlots(10, 1L << 40);
        assertEquals(10 + BallotScope.INHERITED_SLOTS_MAX, last);
        assertEquals(List.of(false, true), List.of(scope.hasEnded(last - 1), scope.hasEnded(last)));
    }

    @Test
    void aNodeThatWasAddedAgainPassesItsOwnRemoval() {
        Stepper c = Stepper.of(
                memory(new MemberId(C.node(), new Incarnation(4_711)), OLD).voteless());
        long nonce = Stepper.messageIn(fetch(c, 4, 5).sendNow(), CatchUpRequest.class)
                .nonce();
        assertEquals(Role.FOLLOWER_WITHOUT_VOTE, c.replica.status().role());
        c.hear(A, new CatchUpPage(nonce, 5, LOG.subList(4, 5), 0, 5));
        assertEquals(Role.LEARNER, c.replica.status().role());
    }

    @Test
    void aNewDirectoryIgnoresWhatAPeerRemembersOfTheLostOne() {
        Stepper d = Stepper.of(memory(D, OLD).voteless());
        fetch(d, 2, 2);
        wanted().of(d.hear(B, new Remembered(LEADER, 3, LEADER)));
    }

    @Test
    void aLeaderRefusesAForwardedMembershipCommand() {
        Stepper a = Stepper.of(memory(A, OLD));
        a.lead(B);
        assertEquals(
                List.of(), Stepper.acceptsTo(B, a.hear(B, new Forward(1, List.of(MembershipCommands.change(NEW))))));
    }

    @Test
    void aFoundingVoterThatMissedTheActivationBelievesALaterVoter() {
        Stepper b = Stepper.of(
                Given.fresh(B).after(List.of(new DurableRecord.FoundingAdopted(new Founding(Given.FOUNDING, OLD)))));
        b.hear(D, new Heartbeat(ballot(9, D), 1, true, 5));
        b.force();
        assertEquals(Role.FOLLOWER, b.replica.status().role());
    }

    @Test
    void aVoterWithoutAnIntactSnapshotReportsNoProgress() {
        Stepper b = Stepper.of(stored(B, CHANGING).floor(2).known(3, 0));
        b.step(new Event.SnapshotLost());
        assertEquals(0, reportedPrefix(b));
        b.step(new Event.SnapshotInstalled(2, 0, CHANGING, false));
        assertEquals(3, reportedPrefix(b));
    }

    @Test
    void changesThatAnOlderReleaseHasSkippedAreTakenFromTheAppliedLog() {
        Stepper c = Stepper.of(memory(C, OLD).promised(LEADER, 0).known(4, 0));
        assertEquals(
                List.of(new DurableRecord.MembershipUpdated(CHANGED)),
                c.step(new Event.MembershipApplied(CHANGED)).writes());
        assertEquals(Role.REMOVED, c.replica.status().role());
    }

    @Test
    void aFormerMemberThatHasFoundedAnotherClusterStopsNoLearner() {
        Stepper c = Stepper.of(stored(C, CHANGED).known(4, 0).chosen(LOG.get(4)));
        c.at(0);
        wanted().of(c.hear(A, new FollowAnswer(new Founding(new FoundingId(7, 7), members(1)), Ballot.NONE, 0)));
    }

    private static long reportedPrefix(Stepper replica) {
        Effects effects = replica.hear(A, new ProgressRequest(3));
        return Stepper.messageIn(effects.sendAfterWrites(), DurableProgress.class)
                .knownChosen();
    }
}
