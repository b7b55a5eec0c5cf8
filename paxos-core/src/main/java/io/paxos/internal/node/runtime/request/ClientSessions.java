// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.node.runtime.ApplyWorker;
import io.paxos.internal.node.runtime.CoreInbox;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.node.runtime.report.CommandMeter;
import io.paxos.internal.node.runtime.report.SessionMeter;
import io.paxos.internal.node.runtime.report.Watchers;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Holds the sessions of remote clients that are attached to this node, and passes their commands to the core. Results
 * reach a receiver on the applying thread, and refusals on the thread that runs the core. Thread-safe.
 */
public final class ClientSessions {

    private static final Logger LOG = Loggers.of(ClientSessions.class);

    private final String node;
    private final ApplyWorker applyWorker;
    private final CoreInbox inbox;
    private final StopSignal stop;
    private final CommandMeter meter;
    private final long waitingBytesMax;

    private final Map<SessionId, AttachedReceiver> attached = new ConcurrentHashMap<>();
    private final Watchers<NodeId> leaderWatchers;

    /** Ensures that the apply thread sees attachments in the same order as the map. */
    private final ReentrantLock attachLock = new ReentrantLock();

    /** Total size of the commands that wait for the core. */
    private final AtomicLong waitingBytes = new AtomicLong();

    private volatile NodeId leader = NodeId.NONE;
    private volatile NodeId lastOtherLeader = NodeId.NONE;
    private volatile Map<NodeId, NodeAddress> addresses = Map.of();
    private volatile boolean removed;
    private volatile boolean ended;

    /** Written under the attach lock. */
    private volatile boolean isWithheld;

    /** Guarded by the core lock. */
    private NodeAddress advertisedAddress = NodeAddress.UNKNOWN;

    public ClientSessions(
            String node,
            ApplyWorker applyWorker,
            CoreInbox inbox,
            StopSignal stop,
            long waitingBytesMax,
            CommandMeter meter) {
        this.meter = meter;
        this.node = node;
        this.leaderWatchers = new Watchers<>(node);
        this.applyWorker = applyWorker;
        this.inbox = inbox;
        this.stop = stop;
        this.waitingBytesMax = waitingBytesMax;
    }

    /** Subscribes a receiver to a session's results. Any previous receiver gets {@link SessionReceiver#ended}. */
    public void attach(SessionId session, long boot, SessionReceiver receiver) {
        AttachedReceiver attachment = new AttachedReceiver(session, receiver);
        attachLock.lock();
        try {
            if (isWithheld) {
                attachment.ended(NodeOutcomes.STATE_WITHHELD);
                return;
            }
            AttachedReceiver previous = attached.put(session, attachment);
            applyWorker.put(new ApplyTask.Attach(session, boot, attachment));
            if (previous != null) {
                previous.ended("the session was attached again on this node");
            }
        } finally {
            attachLock.unlock();
        }
        if (ended && attached.remove(session, attachment)) {
            attachment.ended("the node has stopped");
        }
    }

    /** Detaches the receiver if it is the current one. */
    @SuppressWarnings("ReferenceEquality") // Each connection has its own receiver.
    public void detach(SessionId session, SessionReceiver receiver) {
        attachLock.lock();
        try {
            AttachedReceiver current = attached.get(session);
            if (current != null && current.receiver == receiver) {
                current.detached = true;
                current.sessionMeter.onDetached();
                attached.remove(session);
                applyWorker.put(new ApplyTask.Detach(session, current));
            }
        } finally {
            attachLock.unlock();
        }
    }

    /** Queues commands for the core. If the node is overloaded or stopping, queues none and returns false. */
    public boolean submit(List<Command> commands) {
        if (stop.isRequested() || isWithheld || inbox.limits().refusesCommands()) {
            return false;
        }
        long bytes = 0;
        for (Command command : commands) {
            bytes += command.encodedLength();
        }
        long size = bytes;
        if (waitingBytes.addAndGet(size) > waitingBytesMax) {
            waitingBytes.addAndGet(-size);
            return false;
        }
        recordSubmission(commands);
        DriverInput input = driver -> {
            waitingBytes.addAndGet(-size);
            driver.submitForClients(commands);
        };
        if (!inbox.tryHold(input, commands.size(), size)) {
            inbox.putAndRun(input);
        }
        return true;
    }

    private void recordSubmission(List<Command> commands) {
        long nowNanos = meter.timestamp();
        int from = 0;
        while (from < commands.size()) {
            SessionId session = commands.get(from).session();
            int to = from + 1;
            while (to < commands.size() && commands.get(to).session().equals(session)) {
                to++;
            }
            AttachedReceiver target = attached.get(session);
            if (target != null) {
                target.sessionMeter.onSubmitted(commands, from, to, nowNanos);
            }
            from = to;
        }
    }

    /** Returns the leader, or {@link NodeId#NONE}. A removed node falls back to the last other leader that it knew. */
    public NodeId leader() {
        NodeId current = stop.isRequested() ? NodeId.NONE : leader;
        return removed && current.isNone() ? lastOtherLeader : current;
    }

    /** Registers a watcher, which runs with the core lock held. Returns an action that removes it. */
    public Runnable watchLeader(Consumer<NodeId> watcher) {
        return leaderWatchers.add(watcher);
    }

    public boolean isRemoved() {
        return removed;
    }

    /** Returns the addresses that the log holds for a node. */
    public NodeAddress addressOf(NodeId member) {
        return addresses.getOrDefault(member, NodeAddress.UNKNOWN);
    }

    /** Updates the addresses that this node publishes through the log. */
    public void advertise(NodeAddress update) {
        inbox.put(driver -> {
            advertisedAddress = advertisedAddress.updatedBy(update);
            driver.advertise(WildcardHosts.resolve(advertisedAddress));
        });
    }

    /** Submits a step of a split in the node's own session. */
    public void submitRange(GroupRange step) {
        inbox.put(driver -> driver.submitRange(step));
    }

    /** Returns the agreed time (the cluster's clock, which leaders record in the log) of the last applied slot. */
    public long agreedTimeMillis() {
        return applyWorker.agreedTimeMillis();
    }

    /** Returns the release that the state machine reported at the node's start. */
    public int release() {
        return applyWorker.release();
    }

    // ---- the thread that runs the core ------------------------------------------------------------------------------

    public void onCommandsRefused(Notice.CommandsRefused refused) {
        AttachedReceiver target = attached.get(refused.session());
        if (target != null) {
            target.refused(refused.firstSequence(), NodeOutcomes.refusalOf(refused.reason()));
        }
    }

    public void onLeaderChanged(NodeId newLeader) {
        if (newLeader.equals(leader)) {
            return;
        }
        leader = newLeader;
        if (!newLeader.isNone() && !newLeader.toString().equals(node)) {
            lastOtherLeader = newLeader;
        }
        leaderWatchers.report(leader());
    }

    /** Notifies the leader watchers when this node's removal or an address changes, because both affect redirects. */
    public void onStatus(DriverStatus status) {
        setWithheld(status.isWithheld());
        MembersView members = status.cluster().members();
        Map<NodeId, NodeAddress> newAddresses = members == null ? Map.of() : members.addresses();
        boolean nowRemoved = status.replica().role() == ReplicaStatus.Role.REMOVED;
        if (nowRemoved != removed || !newAddresses.equals(addresses)) {
            addresses = newAddresses;
            removed = nowRemoved;
            leaderWatchers.report(leader());
        }
    }

    /** While this node withholds its state, it ends each attachment. The clients then get their results elsewhere. */
    public void setWithheld(boolean withholds) {
        if (withholds == isWithheld) {
            return;
        }
        attachLock.lock();
        try {
            isWithheld = withholds;
            for (AttachedReceiver each : List.copyOf(attached.values())) {
                if (attached.remove(each.session, each)) {
                    each.ended(NodeOutcomes.STATE_WITHHELD);
                    applyWorker.put(new ApplyTask.Detach(each.session, each));
                }
            }
        } finally {
            attachLock.unlock();
        }
    }

    /** Notifies all receivers that the node has stopped. */
    public void end() {
        ended = true;
        for (AttachedReceiver each : List.copyOf(attached.values())) {
            if (attached.remove(each.session, each)) {
                each.ended("the node has stopped");
            }
        }
    }

    /** Protects the node from a receiver's exceptions. A receiver that throws is detached. */
    private final class AttachedReceiver implements SessionReceiver {
        private final SessionId session;
        private final SessionReceiver receiver;
        private final SessionMeter sessionMeter = new SessionMeter(meter);
        private volatile boolean detached;

        AttachedReceiver(SessionId session, SessionReceiver receiver) {
            this.session = session;
            this.receiver = receiver;
        }

        private void deliver(Consumer<SessionReceiver> call) {
            if (detached) {
                return;
            }
            try {
                call.accept(receiver);
            } catch (RuntimeException thrown) {
                LOG.warn("{}: detached session {}, because its receiver threw an exception", node, session, thrown);
                detach(session, receiver);
            }
        }

        @Override
        public void attached(long nextSequence, List<SessionResult> cached) {
            sessionMeter.onAppliedUpTo(nextSequence - 1);
            deliver(target -> target.attached(nextSequence, cached));
        }

        @Override
        public void results(List<SessionResult> results) {
            sessionMeter.onResults(results);
            deliver(target -> target.results(results));
        }

        @Override
        public void gap(long nextSequence) {
            deliver(target -> target.gap(nextSequence));
        }

        @Override
        public void refused(long firstSequence, Refusal reason) {
            deliver(target -> target.refused(firstSequence, reason));
        }

        @Override
        public void ended(String reason) {
            sessionMeter.onDetached();
            deliver(target -> target.ended(reason));
            detached = true;
        }
    }
}
