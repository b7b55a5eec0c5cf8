// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.host.relay.AnswerLimit;
import io.paxos.internal.host.relay.CallServer;
import io.paxos.internal.host.relay.CheckExecutor;
import io.paxos.internal.host.relay.RelayTarget;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.model.FoundingId;
import io.paxos.model.SessionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets the relays of all hosts use one replica of this host. */
public record NodeRelayTarget(RunningNode node, CheckExecutor checks, AnswerLimit answerLimit) implements RelayTarget {

    private ClientSessions sessions() {
        return node.runtime().clients();
    }

    @Override
    public FoundingId founding() {
        return node.gateway.founding();
    }

    @Override
    public int commandBytesMax() {
        return node.configuration().commandBytesMax();
    }

    @Override
    public Exchange exchange() {
        return node.rules().exchange();
    }

    @Override
    public boolean isStandby() {
        DriverStatus status = node.runtime().status();
        Ballot leader = status.replica().leader();
        return status.loading()
                || (!leader.isNone()
                        && !leader.owner().node().equals(node.configuration().node()));
    }

    @Override
    public int release() {
        return sessions().release();
    }

    @Override
    public long agreedTimeMillis() {
        return sessions().agreedTimeMillis();
    }

    @Override
    public void attach(SessionId session, SessionReceiver receiver) {
        sessions().attach(session, ClientSession.BOOT, receiver);
    }

    @Override
    public void detach(SessionId session, SessionReceiver receiver) {
        sessions().detach(session, receiver);
    }

    @Override
    public @Nullable Objection validate(byte[] command) {
        return node.validator.admit(command).objection();
    }

    @Override
    public @Nullable Objection objectionToRelease(int required) {
        return node.validator.objectionTo(required);
    }

    @Override
    public void demandRelease(int required) {
        node.validator.demand(required);
    }

    @Override
    public boolean isOutdated() {
        return node.validator.releases().hasLaterThan(release());
    }

    @Override
    public boolean isWitnessFull() {
        return node.runtime().isWitnessFull();
    }

    @Override
    public boolean submit(List<Command> commands) {
        return sessions().submit(commands);
    }

    @Override
    public Runnable watchLeader(Runnable watcher) {
        return sessions().watchLeader(leader -> {
            if (!leader.isNone()) {
                watcher.run();
            }
        });
    }

    @Override
    public Runnable call(byte[] request, long timeoutMillis, Reply reply) {
        return CallServer.serve(new NodeCallPort(node), request, timeoutMillis, reply);
    }
}
