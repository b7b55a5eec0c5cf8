// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.group.GroupRules;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The reports that a client receives from a group whose only key a transaction locks. */
final class DeferralOfferTest implements SessionReceiver {
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId OWN = SessionId.ofNode(SELF);
    private static final SessionId CLIENT = new SessionId(0, 7);
    private static final byte[] PAYLOAD = {9};

    private final List<String> reports = new ArrayList<>();
    private final LogApplier log;
    private long ownSequence = 1;

    DeferralOfferTest() {
        Application application = Entry::command;
        var rules = new GroupRules(application, new ClusterId("bank.g2of2"), ExchangeLimits.STANDARD);
        log = new LogApplier(application, rules, OWN, 1, Long.MAX_VALUE);
        apply(new Command(Command.Kind.SESSION_OPEN, OWN, 1, 1, 0, new byte[0]));
        log.sessions().attach(CLIENT, 1, this);
    }

    @Override
    public void attached(long nextSequence, List<SessionResult> cached) {}

    @Override
    public void results(List<SessionResult> results) {
        for (SessionResult each : results) {
            if (each.sequence() == 1) {
                reports.add(each.result().length == 0 ? "opened" : "offer");
            } else {
                reports.add(each.sequence() + " " + (each.isDeferral() ? "deferred" : each.status()));
            }
        }
    }

    @Override
    public void gap(long nextSequence) {
        reports.add("gap " + nextSequence);
    }

    @Override
    public void refused(long firstSequence, Refusal reason) {
        throw new AssertionError(reason);
    }

    @Override
    public void ended(String reason) {
        throw new AssertionError(reason);
    }

    /** Applies one slot, and returns its reports. */
    private List<String> apply(Command... commands) {
        reports.clear();
        var batch = new Batch(0, 0, 0, List.of(commands));
        log.apply(List.of(new Proposal(log.applied() + 1, new Ballot(1, SELF), batch.encode())));
        return reports;
    }

    private Command request(Step step, int version) {
        var request = new Request(Position.FIRST, step, List.of(PAYLOAD), null, null);
        var all = new Requests(new Sender(1, 0), Position.FIRST, List.of(request));
        return new Command(Command.Kind.EXCHANGE, OWN, 1, ++ownSequence, 0, ExchangeCodec.encode(all, version == 2));
    }

    private static Command opening() {
        return new Command(
                Command.Kind.SESSION_OPEN,
                CLIENT,
                1,
                1,
                1,
                SessionOpening.at(0, 1, 2, 60_000).encode());
    }

    private static Command deferrable(long sequence, long predecessor) {
        return Command.deferrable(CLIENT, sequence, 2, predecessor, PAYLOAD);
    }

    @Test
    void theOfferWaitsForTheUpgradeAndArrivesOnce() {
        assertEquals(List.of("opened"), apply(opening(), request(Step.LOCK, 1)));
        assertEquals(List.of("offer"), apply(request(Step.COMMIT, 2)));
        assertEquals(List.of(), apply(Command.noOp()));
    }

    @Test
    void theOfferWaitsForTheOpening() {
        assertEquals(List.of(), apply(request(Step.LOCK, 2)));
        assertEquals(List.of("opened", "offer"), apply(opening()));
    }

    @Test
    void aDetachedSessionGetsNoOffer() {
        log.sessions().detach(CLIENT, this);
        assertEquals(List.of(), apply(opening(), request(Step.LOCK, 2)));
    }

    @Test
    void aWaitingSessionResumesAfterTheLockDespiteAnOffer() {
        apply(opening(), request(Step.LOCK, 2));
        log.sessions().attach(CLIENT, 1, this);

        assertEquals(List.of("offer"), apply(new Command(Command.Kind.COMMAND, CLIENT, 1, 2, 2, PAYLOAD)));
        assertEquals(List.of("gap 1", "gap 2"), apply(request(Step.COMMIT, 2)));
    }

    @Test
    void successorsAreDeferredAlthoughTheLockHasEnded() {
        apply(opening(), request(Step.LOCK, 2));

        assertEquals(
                List.of("2 deferred", "3 deferred", "4 APPLIED", "5 deferred"),
                apply(deferrable(2, 1), request(Step.COMMIT, 2), deferrable(3, 2), deferrable(4, 1), deferrable(5, 3)));
    }
}
