// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.host.relay.CallServer;
import io.paxos.internal.host.relay.CheckExecutor;
import io.paxos.internal.host.relay.RelayTarget;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.simulation.client.WitnessChecks;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.FoundingId;
import io.paxos.model.SessionId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets the relays of all hosts use one process of a simulated replica. */
final class SimulatedRelayTarget implements RelayTarget {

    private final RelayedClients clients;
    private final SimulatedHostedNode replica;
    private final SimulatedProcess process;
    private final CheckExecutor checks;
    private final SimulatedCallPort calls;
    private final Set<Runnable> leaderWatchers = new LinkedHashSet<>();
    private final Set<SessionReceiver> receivers = new LinkedHashSet<>();
    private Ballot leader = Ballot.NONE;

    SimulatedRelayTarget(SimulatedGroup<?, ?, ?> group, SimulatedHostedNode replica, CheckExecutor checks) {
        this.checks = checks;
        this.clients = group.relayedClients;
        this.calls = new SimulatedCallPort(replica, group.logReaders);
        this.replica = replica;
        this.process = replica.process();
    }

    /** Follows each new status of the process. */
    void onStatus() {
        if (!leaderWatchers.isEmpty() && !process.leader().equals(leader)) {
            leader = process.leader();
            if (!leader.isNone()) {
                leaderWatchers.forEach(Runnable::run);
            }
        }
    }

    void onEnded() {
        List.copyOf(receivers).forEach(receiver -> receiver.ended("the node has stopped"));
    }

    @Override
    public FoundingId founding() {
        return process.status().replica().founding();
    }

    @Override
    public int commandBytesMax() {
        return replica.cluster().driverOptions().limits().batchBytesMax() - Batch.HEADER_BYTES - Command.OVERHEAD_BYTES;
    }

    @Override
    public Exchange exchange() {
        return process.exchange();
    }

    @Override
    public boolean isStandby() {
        return process.status().loading()
                || (!process.leader().isNone()
                        && !process.leader()
                                .owner()
                                .node()
                                .equals(replica.node().id()));
    }

    @Override
    public int release() {
        return SimulatedRelayMachine.releaseOf(replica.node().id());
    }

    @Override
    public long agreedTimeMillis() {
        return process.agreedTimeMillis();
    }

    @Override
    public void attach(SessionId session, SessionReceiver receiver) {
        receivers.add(receiver);
        process.attach(session, receiver);
        if (process.isDead()) {
            onEnded();
        }
    }

    @Override
    public void detach(SessionId session, SessionReceiver receiver) {
        receivers.remove(receiver);
        process.detach(session, receiver);
    }

    @Override
    public CheckExecutor checks() {
        return checks;
    }

    @Override
    public @Nullable Objection validate(byte[] command) {
        return clients.rejects(replica.node().id(), command)
                ? Objection.invalid("a simulated rejection")
                : process.objectionToRelease(command);
    }

    @Override
    public @Nullable Objection objectionToRelease(int required) {
        return required > release() ? Objection.needsRelease(required, "a simulated replica") : null;
    }

    /** Only the relays of simulated hosts differ in their releases. */
    @Override
    public boolean isOutdated() {
        return false;
    }

    @Override
    public boolean isWitnessFull() {
        return process.isWitnessFull();
    }

    @Override
    public boolean submit(List<Command> commands) {
        if (process.isDead() || clients.drawsOverload()) {
            return false;
        }
        if (process.isWitnessFull()) {
            WitnessChecks.checkRelayed(replica.cluster(), replica.node(), commands);
        }
        commands.forEach(clients::onForwarded);
        commands.forEach(clients::maybeRepeatLate);
        process.submitForClients(commands);
        clients.maybeCopyLate(process, commands);
        return true;
    }

    @Override
    public Runnable watchLeader(Runnable watcher) {
        leader = leaderWatchers.isEmpty() ? process.leader() : leader;
        leaderWatchers.add(watcher);
        return () -> leaderWatchers.remove(watcher);
    }

    @Override
    public Runnable call(byte[] request, long timeoutMillis, Reply reply) {
        return CallServer.serve(calls, request, timeoutMillis, reply);
    }
}
