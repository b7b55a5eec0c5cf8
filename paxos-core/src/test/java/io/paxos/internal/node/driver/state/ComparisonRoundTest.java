// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message.ComparisonAnswer;
import io.paxos.internal.model.Membership;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ComparisonRoundTest {

    @Test
    void aVoterThatBytesOutvoteIsNotTheKeeper() {
        List<MemberId> voters = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new MemberId(new NodeId(number), new Incarnation(number)))
                .toList();
        var membership = new Membership(1, voters, List.of(), new QuorumSystem.Majority(), 64);
        Map<NodeId, ComparisonAnswer> answers = new TreeMap<>();
        for (MemberId voter : voters) { // All results differ, and so do the bytes of n1.
            var results = OptionalLong.of(voter.node().number());
            var bytes = OptionalLong.of(voter.node().number() == 1 ? 7 : 8);
            answers.put(
                    voter.node(), new ComparisonAnswer(5, 1, OptionalLong.empty(), results, bytes, bytes, false, 0));
        }

        List<String> rulings = voters.stream()
                .map(voter -> new ComparisonRound(voter.node(), membership, answers, _ -> true).judge(_ -> true, false))
                .map(ruling -> ruling.getClass().getSimpleName())
                .toList();

        assertEquals(List.of("Outvoted", "Serve", "Yield"), rulings);
    }
}
