// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.host.FrameRouter;
import io.paxos.message.Frame;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The transport of one replica. It knows no addresses, and never lends a thread, which other groups need too. */
final class ReplicaTransport extends SharedTransport {
    /** A link that carries only other groups' data for this long no longer excuses the silence of this group's peer. */
    private static final long EXCUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final int group;
    private final FoundingId founding;

    /** For each peer on a backlogged link: when the backlog began, or this group last received a frame. */
    private final Map<NodeId, Long> lastSignNanos = new ConcurrentHashMap<>();

    private volatile Receiver receiver = frame -> {};
    private volatile boolean isClosed;

    ReplicaTransport(Transport shared, GroupMultiplexer multiplexer, int group, FoundingId founding) {
        super(shared, multiplexer);
        this.group = group;
        this.founding = founding;
    }

    @Override
    public void start(Introduction self, Receiver frames) {
        receiver = frames;
        multiplexer.add(group, founding, this);
    }

    Receiver receiverFor(NodeId sender) {
        if (!lastSignNanos.isEmpty()) {
            lastSignNanos.replace(sender, System.nanoTime());
        }
        return receiver;
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (!isClosed) {
            multiplexer.send(to, FrameRouter.inGroup(group, frame));
        }
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        Set<NodeId> peers = shared.backloggedPeers();
        if (peers.isEmpty() && lastSignNanos.isEmpty()) {
            return peers;
        }
        long nowNanos = System.nanoTime();
        lastSignNanos.keySet().retainAll(peers);
        Set<NodeId> excused = new TreeSet<>(peers);
        excused.removeIf(peer -> nowNanos - lastSignNanos.computeIfAbsent(peer, first -> nowNanos) > EXCUSE_NANOS_MAX);
        return excused;
    }

    @Override
    public void close() {
        isClosed = true;
        multiplexer.remove(group, this);
    }
}
