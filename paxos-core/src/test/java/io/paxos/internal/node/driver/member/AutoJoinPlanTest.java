// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.health.Problem;
import io.paxos.internal.message.Message.Declaration;
import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The plans of the leader n1 for single sets of declarations. The directory of n3 sends its last frame at time 0. */
class AutoJoinPlanTest {
    private static final long SILENCE_MILLIS = 4 * Timing.DEFAULT.electionTimeoutMaxMillis();
    private static final List<NodeId> THREE = nodes(3);
    private static final List<MemberId> VOTERS = List.of(full(1, 1), full(2, 1), full(3, 1));
    private static final Membership CURRENT = new Membership(1, VOTERS, List.of(), new QuorumSystem.Majority(), 64);
    private static final MemberId SUCCESSOR = full(3, 2);

    private final Declarations declarations = new Declarations(Timing.DEFAULT);

    private static List<NodeId> nodes(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList();
    }

    private static MemberId full(int node, long incarnation) {
        return new MemberId(new NodeId(node), new Incarnation(incarnation));
    }

    private static MemberId witness(int node) {
        return new MemberId(new NodeId(node), Incarnation.ofWitness(2));
    }

    @BeforeEach
    void startTheClock() {
        declarations.advance(VOTERS, 0);
    }

    private AutoJoinPlan planAt(long millis, List<NodeId> list, MemberId... senders) {
        for (MemberId sender : senders) {
            declarations.add(sender, new Declaration(list, List.of(), VOTERS.contains(sender)), millis);
        }
        declarations.advance(VOTERS, millis);
        return new AutoJoinPlan(
                CURRENT, list, declarations, new AutoJoinPlan.PeerFacts(node -> true, member -> true, List.of()));
    }

    private static List<String> problemsOf(AutoJoinPlan plan) {
        return plan.problems().stream().map(Problem::text).toList();
    }

    @Test
    void aReplacementWaitsForFourElectionTimeouts() {
        MemberId[] running = {VOTERS.get(0), VOTERS.get(1), SUCCESSOR};

        assertEquals(List.of(), planAt(SILENCE_MILLIS - 1, THREE, running).admitted());
        assertEquals(List.of(SUCCESSOR), planAt(SILENCE_MILLIS, THREE, running).admitted());
    }

    @Test
    void aWitnessDoesNotReplaceAFullVoter() {
        AutoJoinPlan plan = planAt(SILENCE_MILLIS, THREE, VOTERS.get(0), VOTERS.get(1), witness(3));

        assertEquals(List.of(), plan.admitted());
        assertEquals(
                List.of("n3 runs on another directory without a vote: only one of the two is a witness. Correct that,"
                        + " or run `member replace n3`"),
                problemsOf(plan));
    }

    @Test
    void aRunningVoterWithoutAutomaticJoinsBlocksAReplacement() {
        AutoJoinPlan plan = planAt(SILENCE_MILLIS, THREE, VOTERS.get(0), SUCCESSOR);

        assertEquals(List.of(), plan.admitted());
        assertEquals(
                List.of("n3 runs on another directory without a vote: [n2] must first run with automatic joins, and"
                        + " list n3"),
                problemsOf(plan));
    }

    @Test
    void aNewWitnessIsAddedAsOne() {
        AutoJoinPlan plan = planAt(0, nodes(5), VOTERS.get(0), VOTERS.get(1), VOTERS.get(2), full(4, 1), witness(5));

        assertEquals(
                List.of(MembershipEdits.EditKind.ADD, MembershipEdits.EditKind.ADD_WITNESS),
                plan.change().edits().stream().map(MembershipEdits.Edit::kind).toList());
    }

    @Test
    void aListThatOmitsAVoterIsReported() {
        declarations.add(VOTERS.get(1), new Declaration(nodes(2), List.of(), true), 0);

        assertEquals(
                List.of("the voters are [n1, n2, n3], but the configuration of [n2] lists [n1, n2]; correct the list,"
                        + " or run `member remove` for each other voter"),
                problemsOf(planAt(0, THREE, VOTERS.get(0), VOTERS.get(2))));
    }
}
