// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import io.paxos.internal.simulation.epaxos.EPaxosMessage.Accept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Accepted;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Answer;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Commit;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Commits a proposal once a majority has accepted it. This ends the slow path, and each recovery. */
final class AcceptRound implements Round {

    private final Quorums quorums;
    private final Accept request;
    private final BitSet votes = new BitSet();

    AcceptRound(Quorums quorums, Accept request) {
        this.quorums = quorums;
        this.request = request;
    }

    @Override
    public Accept request() {
        return request;
    }

    @Override
    public @Nullable EPaxosMessage onAnswer(int from, Answer answer) {
        if (answer instanceof Accepted) {
            votes.set(from);
        }
        return votes.cardinality() >= quorums.majority() ? new Commit(request.id(), request.proposal()) : null;
    }
}
