// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.D;
import static io.paxos.internal.protocol.Given.E;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.LeadershipOffer;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.ChangingCluster.Packet;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.internal.protocol.proposer.LeaderClock;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * A leader or candidate is paused, misses a change and its reversal, and then installs a snapshot that covers both. Its
 * ballot must end. H has the highest id, so its ballot outranks the one that decided the slots in between.
 * {@link ChosenLog} checks every chosen value.
 */
class ChangeReversalsTest {
    private static final MemberId F = Given.member(6);
    private static final MemberId G = Given.member(7);
    private static final MemberId H = Given.member(8);
    private static final List<MemberId> FOUNDERS = List.of(A, B, C, G, H);

    private final ChangingCluster cluster =
            new ChangingCluster(new Membership(1, FOUNDERS, List.of(), Given.MAJORITY, Given.ALPHA), LeaseTerms.OFF);

    @Test
    void aLeaderThatMissedAReversalCausesNoSecondValueInASlot() {
        long slot = replaceVotersAndReturn();
        cluster.lose(cutOff(G, E, F));
        cluster.await(() -> cluster.knownChosen(E) >= slot);
    }

    @Test
    void aLeaderThatMissedAReversalDoesNotStopALaggingVoter() {
        replaceVotersAndReturn();
        cluster.lose(cutOff(A, B, C, G));
        cluster.awaitService(A, B, C, G);
    }

    /**
     * D, E and F replace A, B and C, and choose a command. E and F vote for it, but do not learn that it is chosen. In
     * the end, G receives any proposal of H for that slot. Returns the slot.
     */
    private long replaceVotersAndReturn() {
        cluster.addLearners(A, D, E, F);
        cluster.choose(A, cluster.next(List.of(D, E, F, G, H), List.of(A, B, C)));
        long slot = awaitLastOldSlot() + 2;
        Predicate<Packet> hidesSlot = packet -> List.of(E, F).contains(packet.to()) && announces(packet, slot);
        cluster.lose(cutOff(C, G, H).or(hidesSlot).or(candidatesOtherThan(D)));
        cluster.await(() -> cluster.role(D) == Role.RECOVERING);
        cluster.submit(D);
        cluster.await(cluster.log()::isComplete);
        cluster.lose(cutOff(C, G, H).or(hidesSlot).or(candidatesOtherThan(H)));
        pauseAs(Role.RECOVERING);

        cluster.lose(cutOff(G, H).or(hidesSlot));
        cluster.change(D, cluster.next(FOUNDERS, List.of(D, E, F)));
        cluster.submit(H);
        skipToSnapshot(D, slot);
        return slot;
    }

    @Test
    void aLeaderThatMissedTwoVotersComingAndGoingDoesNotStopALaggingVoter() {
        long slot = addTwoVoters() + 2;
        cluster.lose(cutOff(C, G, H).or(candidatesOtherThan(H)));
        pauseAs(Role.RECOVERING);
        removeTwoVoters();

        skipToSnapshot(A, slot);
        cluster.heal();
        cluster.awaitService(A, B, C, G);
    }

    @Test
    void promisesFromBeforeAChangeAndItsReversalElectNoLeader() {
        addTwoVoters();
        List<Packet> delayed = new ArrayList<>();
        Predicate<Packet> delaysPromise =
                packet -> packet.to().equals(H) && packet.message() instanceof Promise && delayed.add(packet);
        cluster.lose(cutOff(C, G, H).or(candidatesOtherThan(H)).or(delaysPromise));
        cluster.await(() -> delayed.size() == 2);
        cluster.run(1); // H receives its own promise
        pauseAs(Role.PREPARING);
        removeTwoVoters();

        cluster.installSnapshot(H, A);
        delayed.forEach(packet -> cluster.step(H, new Event.MessageArrived(packet.from(), packet.message())));
        assertEquals(Role.FOLLOWER, cluster.role(H));
    }

    /** Returns the last slot of the founding voters. */
    private long addTwoVoters() {
        cluster.addLearners(A, D, E);
        cluster.choose(A, cluster.next(A, B, C, D, E, G, H));
        return awaitLastOldSlot();
    }

    private void removeTwoVoters() {
        cluster.await(cluster.log()::isComplete);
        cluster.lose(cutOff(G, H));
        cluster.change(A, cluster.next(FOUNDERS, List.of()));
        cluster.await(() -> cluster.knownChosen(A) == cluster.log().length());
    }

    @Test
    void aLeaderThatMissedAChangeOfQuorumsAndBackResigns() {
        cluster.choose(A, cluster.next(FOUNDERS, List.of(), new QuorumSystem.FlexibleSizes(4, 2)));
        cluster.pause(A);
        cluster.await(cluster.log()::isComplete);
        cluster.change(B, cluster.next(FOUNDERS, List.of()));
        cluster.awaitService(B, C, G, H);

        assertEquals(Role.LEADING, cluster.role(A));
        cluster.installSnapshot(A, B);
        assertEquals(Role.FOLLOWER, cluster.role(A));
        cluster.resume(A);
        cluster.awaitService(A, B, C, G, H);
    }

    /** Runs until A, and no other member, knows the last slot of the founding voters. Returns that slot. */
    private long awaitLastOldSlot() {
        long slot = cluster.log().effectiveFrom() - 1;
        cluster.await(() -> cluster.knownChosen(A) == slot);
        return slot;
    }

    private void pauseAs(Role role) {
        cluster.await(() -> cluster.role(H) == role);
        cluster.pause(H);
    }

    /** Installs the source's snapshot at H. Of all that H then sends, only a proposal in the slot reaches G. */
    private void skipToSnapshot(MemberId source, long slot) {
        Ballot decider = cluster.log().read(Given.slot(slot)).get(0).ballot();
        assertTrue(cluster.replica(H).status().promised().isAbove(decider));
        cluster.await(() -> cluster.knownChosen(source) == cluster.log().length());
        cluster.lose(packet -> !(packet.from().equals(H)
                && packet.to().equals(G)
                && packet.message() instanceof Accept accept
                && accept.proposal().slot() == slot));
        cluster.installSnapshot(H, source);
        cluster.resume(H);
        cluster.run(LeaderClock.LEAD_MILLIS_MAX); // a new leader may wait this long before it proposes
        cluster.pause(H);
    }

    /** Matches the packets between these members and the others. */
    private static Predicate<Packet> cutOff(MemberId... members) {
        List<MemberId> group = List.of(members);
        return packet -> group.contains(packet.from()) != group.contains(packet.to());
    }

    private static Predicate<Packet> candidatesOtherThan(MemberId member) {
        return packet -> (packet.message() instanceof Canvass && !packet.from().equals(member))
                || (packet.message() instanceof LeadershipOffer && !packet.to().equals(member));
    }

    private static boolean announces(Packet packet, long slot) {
        return (packet.message() instanceof ChosenNotice notice
                        && notice.slots().contains(slot))
                || (packet.message() instanceof CatchUpPage page
                        && page.from() + page.chosen().size() > slot);
    }
}
