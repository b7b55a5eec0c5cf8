// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import static io.paxos.internal.simulation.synod.Given.A;
import static io.paxos.internal.simulation.synod.Given.ABC;
import static io.paxos.internal.simulation.synod.Given.B;
import static io.paxos.internal.simulation.synod.Given.C;
import static io.paxos.internal.simulation.synod.Given.X;
import static io.paxos.internal.simulation.synod.Given.Y;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import io.paxos.internal.simulation.synod.SynodMessage.Accepted;
import io.paxos.internal.simulation.synod.SynodMessage.Chosen;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

class FastMemberTest {

    private static final Ballot FAST = FastMember.fastBallot(ABC);

    private FastMember member = FastMember.start(A, ABC, Memory.BLANK);

    private Effects receive(MemberId from, SynodMessage message) {
        Step<FastMember> step = member.onMessage(from, message);
        member = step.next();
        return step.effects();
    }

    @Test
    void fastQuorumIsTheSmallestThatSatisfiesTheRule() {
        for (int voters = 1; voters <= 9; voters++) {
            for (int phase1 = 1; phase1 <= voters; phase1++) {
                int size = FastVotes.quorumSize(new QuorumSystem.FlexibleSizes(phase1, voters), voters);
                assertTrue(size <= voters && phase1 + 2 * size > 2 * voters && phase1 + 2 * (size - 1) <= 2 * voters);
            }
        }
    }

    @Test
    void acceptorForcesItsFirstVoteAndRepeatsItAfterARestart() {
        Memory voted = new Memory(FAST, new Vote(FAST, X));
        assertEquals(Given.writes(voted, Given.to(B, new Accepted(FAST, X))), receive(B, new Accept(FAST, X)));

        member = FastMember.start(A, ABC, voted);
        assertEquals(Given.afterwards(Given.to(C, new Accepted(FAST, X))), receive(C, new Accept(FAST, Y)));
    }

    @Test
    void threeOfThreeFastVotesChooseAValue() {
        List.of(A, B, B).forEach(voter -> receive(voter, new Accepted(FAST, X)));
        assertNull(member.classic().chosen());
        assertFalse(member.needsRecovery());

        assertEquals(Given.now(Given.toAll(new Chosen(FAST, X), B, C)), receive(C, new Accepted(FAST, X)));
        assertEquals(X, member.classic().chosen());
    }

    @Test
    void splitVotesNeedOneRecovery() {
        receive(A, new Accepted(FAST, X));
        receive(B, new Accepted(FAST, Y));

        assertTrue(member.needsRecovery());
        assertFalse(member.recover(X).next().needsRecovery());
    }
}
