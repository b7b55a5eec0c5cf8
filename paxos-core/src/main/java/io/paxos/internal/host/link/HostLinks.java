// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.message.Frame;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.CopyRefusal;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets all groups of a host share one transport. It writes the group's number into outgoing frames, and resets it to 0
 * in incoming ones. Only the node of group 0 starts and closes the transport, and supplies the members.
 *
 * <p>A thread that runs several cores in a row defers their flushes until the end of its {@link Pass}. Thread-safe.
 */
public final class HostLinks implements Transport.Receiver {

    /** The threads that send. The transport allows one at a time, so a platform with several needs a lock. */
    public interface Senders {
        Pass passOfCurrentThread();

        default void lockTransport() {}

        default void unlockTransport() {}
    }

    private final Transport transport;
    private final FrameRouter<ReplicaTransport> router = new FrameRouter<>();
    private final Senders senders;
    private final LongSupplier clockNanos;

    private final Runnable flush = this::flush;
    private long unroutedFrames;

    private volatile boolean hasUnflushedFrames;
    private volatile @Nullable Introduction introduction;
    private volatile @Nullable HostBeats beats;
    private volatile BiConsumer<NodeId, Message.Relayed> relay = (from, message) -> {};
    private volatile IntConsumer unroutedListener = group -> {};
    private volatile Transport.Receiver placementReceiver = frame -> {};

    public HostLinks(Transport transport, Senders senders, LongSupplier clockNanos) {
        this.transport = transport;
        this.senders = senders;
        this.clockNanos = clockNanos;
    }

    /** Returns the transport for the node of group 0. */
    public Transport placementTransport() {
        return new PlacementTransport(transport, this);
    }

    /** Returns the transport for one start of a replica. It receives only frames of this founding. */
    public Transport replicaTransport(int group, FoundingId founding) {
        return new ReplicaTransport(transport, this, group, founding, clockNanos);
    }

    void start(Introduction self, Transport.Receiver receiver) throws IOException {
        placementReceiver = receiver;
        transport.start(self, this);
        introduction = self;
    }

    void passBeatsTo(HostBeats receiver) {
        beats = receiver;
    }

    public void passRelayedTo(BiConsumer<NodeId, Message.Relayed> receiver) {
        relay = receiver;
    }

    /** Passes the group of each frame without a receiver to the listener, which must not block. */
    public void reportUnroutedTo(IntConsumer listener) {
        unroutedListener = listener;
    }

    synchronized void add(int group, FoundingId founding, ReplicaTransport replica) {
        router.add(group, founding, replica);
    }

    synchronized void remove(int group, ReplicaTransport replica) {
        router.remove(group, replica);
    }

    synchronized long unroutedFrames() {
        return unroutedFrames;
    }

    private synchronized void countUnrouted() {
        unroutedFrames++;
    }

    // ---- sending ----

    void send(NodeId to, MessageFrame frame) {
        senders.lockTransport();
        try {
            transport.send(to, frame);
            hasUnflushedFrames = true;
        } finally {
            senders.unlockTransport();
        }
    }

    void sendBeats(List<HostBeats.Addressed> due) {
        due.forEach(each -> sendAsHost(each.to(), each.beat()));
        flush();
    }

    /** Queues a message that belongs to no group. Before the transport's start, it is dropped. */
    public void sendAsHost(NodeId to, Message message) {
        Introduction self = introduction;
        if (self != null) {
            send(to, new MessageFrame(FoundingId.NONE, 0, self.self(), self.boot(), message));
        }
    }

    void flushUnlessDeferred() {
        senders.passOfCurrentThread().runAtEnd(flush);
    }

    public void flush() {
        if (!hasUnflushedFrames) {
            return;
        }
        senders.lockTransport();
        try {
            hasUnflushedFrames = false;
            transport.flush();
        } finally {
            senders.unlockTransport();
        }
    }

    // ---- receiving ----

    @Override
    public void receive(Frame opaque) {
        var frame = (MessageFrame) opaque;
        if (frame.message() instanceof Message.Beat beat && beats != null) {
            beats.receive(frame.sender().node(), frame.boot(), beat);
            return;
        }
        if (frame.message() instanceof Message.Relayed relayed) {
            relay.accept(frame.sender().node(), relayed);
            return;
        }
        Transport.Receiver receiver = receiverOf(frame);
        if (receiver != null) {
            receiver.receive(FrameRouter.inGroup(0, frame));
        }
    }

    /** Queues all frames first. Each core then runs once, and their answers leave together. */
    @Override
    public void receive(List<Frame> opaque) {
        List<MessageFrame> frames = MessageFrame.listOf(opaque);
        Pass pass = senders.passOfCurrentThread();
        pass.beginLending();
        try {
            for (int i = 0; i < frames.size(); i++) {
                receive(frames.get(i));
            }
        } finally {
            pass.end();
        }
    }

    private Transport.@Nullable Receiver receiverOf(MessageFrame frame) {
        if (frame.group() == 0) {
            return placementReceiver;
        }
        ReplicaTransport replica = router.receiverOf(frame);
        if (replica == null) {
            countUnrouted();
            unroutedListener.accept(frame.group());
            return null;
        }
        return replica.receiverFor(frame.sender().node());
    }

    @Override
    public void refusedAsCopy(CopyRefusal refusal) {
        placementReceiver.refusedAsCopy(refusal);
    }

    /** All replicas of a host end with its process. */
    @Override
    public void peerEnded(Introduction process) {
        HostBeats known = beats;
        if (known == null || known.onPeerEnded(process.self().node(), process.boot())) {
            placementReceiver.peerEnded(process);
            router.receivers().forEach(replica -> replica.onPeerEnded(process));
        }
    }
}
