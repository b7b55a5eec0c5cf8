// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates the linearizable reads of one process into actions. Leased reads depend on clocks, and have none. */
final class ReadSteps {

    record Request(NodeId origin, long nonce) {}

    static final class Round {
        final List<Request> requests;
        final Set<MemberId> confirmations = new LinkedHashSet<>();

        Round(List<Request> requests) {
            this.requests = List.copyOf(requests);
        }

        @Override
        public String toString() {
            return "the round for " + requests;
        }
    }

    private final Conformance run;
    private final MemberId self;
    private final ReplicaSteps replica;
    private final List<Request> waiting = new ArrayList<>();

    // These fields describe the current step.
    private @Nullable Round confirmed;
    private @Nullable Round begun;
    private boolean relays;
    private @Nullable Request leased;

    ReadSteps(Conformance run, MemberId self, ReplicaSteps replica) {
        this.run = run;
        this.self = self;
        this.replica = replica;
    }

    void onEvent(Event event) {
        confirmed = null;
        begun = null;
        relays = false;
        leased = null;
        if (event instanceof Event.MessageArrived arrived) {
            onArrival(arrived.from(), arrived.message());
        } else if (event instanceof Event.ReadPointWanted wanted) {
            Request request = new Request(self.node(), wanted.nonce());
            if (wanted.byLease()) {
                leased = request;
            } else {
                run.state.take("ask", request);
                waiting.add(request);
            }
        }
    }

    private void onArrival(MemberId from, Message message) {
        if (message instanceof Message.ReadPointRequest request) {
            waiting.add(new Request(request.origin(), request.nonce()));
        } else if (message instanceof Message.ReadPointAnswer) {
            relays = true;
        } else if (message instanceof Message.ReadRoundAnswer answer) {
            confirmed = roundOf(answer);
            confirmed.confirmations.add(from);
        }
    }

    void onOutput(Message message) {
        if (message instanceof Message.ReadRound round) {
            roundsAt(round.ballot()).computeIfAbsent(round.round(), number -> begin(round.ballot()));
        } else if (message instanceof Message.ReadRoundAnswer answer) {
            run.state.take("confirm", self, roundOf(answer));
        } else if (message instanceof Message.ReadPointAnswer answer) {
            answer(new Request(answer.origin(), answer.nonce()), answer.point());
        }
    }

    void onNotice(Notice notice) {
        if (notice instanceof Notice.ReadPointReady ready) {
            answer(new Request(self.node(), ready.nonce()), ready.point());
        }
    }

    private Round begin(Ballot ballot) {
        begun = new Round(waiting);
        waiting.clear();
        long slot = replica.prefix() + 1;
        run.state.take("beginRound", self, begun, slot, ballot, replica.tally(slot, Ballot.NONE));
        run.state.take("confirm", self, begun);
        begun.confirmations.add(self);
        return begun;
    }

    private void answer(Request request, long point) {
        if (request.equals(leased) || (relays && run.state.holds("answered", request, point))) {
            return;
        }
        Round round = confirmed != null && confirmed.requests.contains(request) ? confirmed : begun;
        if (round == null) {
            round = begin(replica.attempt()); // the round of a sole voter has no messages
        }
        run.state.take("answer", request, round, point, round.confirmations);
    }

    private Round roundOf(Message.ReadRoundAnswer answer) {
        return roundsAt(answer.ballot()).computeIfAbsent(answer.round(), neverBegun -> new Round(List.of()));
    }

    private Map<Long, Round> roundsAt(Ballot ballot) {
        return run.rounds.computeIfAbsent(ballot, key -> new HashMap<>());
    }
}
