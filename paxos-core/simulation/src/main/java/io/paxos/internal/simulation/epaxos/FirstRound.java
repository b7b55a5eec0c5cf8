// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import io.paxos.internal.simulation.epaxos.EPaxosMessage.Accept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Answer;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Commit;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.PreAccept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.PreAccepted;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The coordinator's first round. It commits on the fast path, or collects the dependencies for the slow path. */
final class FirstRound implements Round {

    private final Quorums quorums;
    private final PreAccept request;
    private final BitSet answered = new BitSet();
    private Proposal union;

    FirstRound(Quorums quorums, PreAccept request) {
        this.quorums = quorums;
        this.request = request;
        this.union = request.proposal();
    }

    @Override
    public PreAccept request() {
        return request;
    }

    @Override
    public @Nullable EPaxosMessage onAnswer(int from, Answer answer) {
        if (answer instanceof PreAccepted reply) {
            answered.set(from);
            union = union.withDependencies(reply.proposal().dependencies());
        }
        if (union.equals(request.proposal())) {
            return answered.cardinality() >= quorums.fast() ? new Commit(request.id(), union) : null;
        }
        return slowPath();
    }

    @Override
    public EPaxosMessage onTimeout() {
        Accept accept = slowPath();
        return accept == null ? request : accept;
    }

    private @Nullable Accept slowPath() {
        return answered.cardinality() >= quorums.majority() ? new Accept(request.id(), 0, union) : null;
    }
}
