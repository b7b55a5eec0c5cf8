// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.message.Frame;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The transport of one replica. It knows no addresses, and never lends a thread, which other groups need too. */
final class ReplicaTransport extends SharedTransport {
    /** A link that carries only other groups' data for this long no longer excuses the silence of this group's peer. */
    private static final long EXCUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final int group;
    private final FoundingId founding;
    private final LongSupplier clockNanos;

    /** For each peer on a backlogged link: when the backlog began, or this group last received a frame. */
    private final Map<NodeId, Long> lastSignNanos = new TreeMap<>();

    /** Lets frames pass without the lock of {@link #lastSignNanos} while that is empty. */
    private volatile boolean hasBacklog;

    private volatile Receiver receiver = frame -> {};
    private volatile boolean isClosed;

    ReplicaTransport(Transport shared, HostLinks links, int group, FoundingId founding, LongSupplier clockNanos) {
        super(shared, links);
        this.group = group;
        this.founding = founding;
        this.clockNanos = clockNanos;
    }

    @Override
    public void start(Introduction self, Receiver frames) {
        receiver = frames;
        links.add(group, founding, this);
    }

    Receiver receiverFor(NodeId sender) {
        if (hasBacklog) {
            synchronized (lastSignNanos) {
                lastSignNanos.replace(sender, clockNanos.getAsLong());
            }
        }
        return receiver;
    }

    void onPeerEnded(Introduction host) {
        receiver.peerEnded(host);
    }

    @Override
    public void send(NodeId to, Frame opaque) {
        var frame = (MessageFrame) opaque;
        // Only group 0 manages addresses. A request for them would keep the other replicas awake.
        if (!isClosed && !(frame.message() instanceof Message.Addresses)) {
            links.send(to, FrameRouter.inGroup(group, frame));
        }
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        Set<NodeId> peers = shared.backloggedPeers();
        if (peers.isEmpty() && !hasBacklog) {
            return peers;
        }
        hasBacklog = !peers.isEmpty();
        long nowNanos = clockNanos.getAsLong();
        Set<NodeId> excused = new TreeSet<>(peers);
        synchronized (lastSignNanos) {
            lastSignNanos.keySet().retainAll(peers);
            excused.removeIf(
                    peer -> nowNanos - lastSignNanos.computeIfAbsent(peer, first -> nowNanos) > EXCUSE_NANOS_MAX);
        }
        return excused;
    }

    @Override
    public void close() {
        isClosed = true;
        links.remove(group, this);
    }
}
