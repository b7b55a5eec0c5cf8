// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.simulation.epaxos.EPaxosMessage.Accept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Promise;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Recover;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Rivals;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Validate;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.WidelySupported;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The rare steps of a recovery. Replicas 0 to 2 of five recover an instance of replica 4, and find one rival. */
class RecoveryRoundTest {

    private static final int BALLOT = 5;
    private static final InstanceId ID = new InstanceId(true, 4, 1);
    private static final InstanceId RIVAL = new InstanceId(true, 2, 1);
    private static final Proposal ORIGINAL = new Proposal(7, InstanceSet.empty(5));
    private static final Recover RECOVER = new Recover(ID, BALLOT);
    private static final Accept DROP = new Accept(ID, BALLOT, Proposal.noOp(5));

    private static final class NoPorts implements EPaxosPorts {
        @Override
        public long nowMicros() {
            return 0;
        }

        @Override
        public void write(InstanceId id, Instance instance) {}

        @Override
        public void send(int to, EPaxosMessage message) {}

        @Override
        public void execute(long operation, boolean isShared) {}

        @Override
        public void countProposal(int proposer, boolean isRefused) {}
    }

    private final InstanceTable table = new InstanceTable(5, new NoPorts(), Map.of());
    private final Set<InstanceId> widelySupported = new TreeSet<>();

    private Round waitingRound(int supporters) {
        Round round = new RecoveryRound(new Quorums(5), table, widelySupported, RECOVER);
        for (int from = 0; from < 3; from++) {
            Instance state =
                    from < supporters ? Instance.preAccepted(ORIGINAL, ORIGINAL.dependencies()) : table.get(ID);
            var _ = round.onAnswer(from, new Promise(ID, BALLOT, state));
        }
        for (int from = 0; from < 3; from++) {
            var _ = round.onAnswer(from, new Rivals(ID, BALLOT, List.of(RIVAL), false));
        }
        assertNull(round.poll());
        return round;
    }

    @Test
    void onlyMoreSupportersThanAFastQuorumCanOmitAreAnnounced() {
        assertEquals(RECOVER, waitingRound(1).onTimeout());
        assertEquals(new WidelySupported(ID), waitingRound(2).onTimeout());
    }

    @Test
    void aWidelySupportedRivalEndsTheWait() {
        Round round = waitingRound(2);

        widelySupported.add(RIVAL);

        assertEquals(DROP, round.poll());
    }

    @Test
    void aLatePromiseOfTheCoordinatorEndsTheWait() {
        assertEquals(DROP, waitingRound(1).onAnswer(4, new Promise(ID, BALLOT, table.get(ID))));
    }

    @Test
    void aRivalWithoutItsCommandLetsTheProposalPass() {
        Round round = waitingRound(1);

        table.put(RIVAL, table.get(RIVAL).committed(Proposal.noOp(5)));

        assertEquals(new Accept(ID, BALLOT, ORIGINAL), round.poll());
    }

    @Test
    void aValidatedProposalIsTheRivalOfALaterOne() {
        var acceptor = new InstanceAcceptor(table);

        var _ = acceptor.answer(new Validate(RIVAL, BALLOT, new Proposal(8, InstanceSet.empty(5))));

        assertEquals(
                new Rivals(ID, BALLOT, List.of(RIVAL), false), acceptor.answer(new Validate(ID, BALLOT, ORIGINAL)));
    }
}
