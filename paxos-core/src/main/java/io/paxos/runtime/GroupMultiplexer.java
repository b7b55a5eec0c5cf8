// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.host.FrameRouter;
import io.paxos.message.Frame;
import io.paxos.message.Message;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.CopyRefusal;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Lets all groups of a host share one transport. It writes the group's number into outgoing frames, and resets it to 0
 * in incoming ones. Only the node of group 0 starts and closes the transport, and supplies the members.
 */
public final class GroupMultiplexer implements Transport.Receiver {
    /** Fewer bytes of values cost less than a thread switch. */
    private static final int HANDOVER_BYTES_MIN = 64 << 10;

    private static final int INLINE_CORES_MAX = 16;

    private final Transport transport;
    private final FrameRouter<ReplicaTransport> router = new FrameRouter<>();
    private final LongAdder unroutedFrames = new LongAdder();

    /** Whether the current thread flushes later, after it has run further replicas. */
    private final ThreadLocal<Boolean> defersFlush = ThreadLocal.withInitial(() -> false);

    /** The transport allows one sending thread at a time. */
    private final ReentrantLock sendLock = new ReentrantLock();

    private volatile boolean hasUnflushedFrames;
    private volatile Transport.Receiver placementReceiver = frame -> {};

    /** @throws UnsupportedOperationException if the transport cannot carry groups */
    public GroupMultiplexer(Transport transport) {
        transport.carryGroups();
        this.transport = transport;
    }

    /** Returns the transport for the node of group 0. */
    public Transport placementTransport() {
        return new PlacementTransport(transport, this);
    }

    /** Returns the transport for one start of a replica. It receives only frames of this founding. */
    public Transport replicaTransport(int group, FoundingId founding) {
        return new ReplicaTransport(transport, this, group, founding);
    }

    void start(Introduction self, Transport.Receiver receiver) throws IOException {
        placementReceiver = receiver;
        transport.start(self, this);
    }

    synchronized void add(int group, FoundingId founding, ReplicaTransport replica) {
        router.add(group, founding, replica);
    }

    synchronized void remove(int group, ReplicaTransport replica) {
        router.remove(group, replica);
    }

    long unroutedFrames() {
        return unroutedFrames.sum();
    }

    // ---- sending ----

    void send(NodeId to, Frame frame) {
        sendLock.lock();
        try {
            transport.send(to, frame);
            hasUnflushedFrames = true;
        } finally {
            sendLock.unlock();
        }
    }

    /** The calling thread promises to call {@link #flush} itself. */
    void deferFlushesOfCurrentThread() {
        defersFlush.set(true);
    }

    void flushUnlessDeferred() {
        if (!defersFlush.get()) {
            flush();
        }
    }

    void flush() {
        if (!hasUnflushedFrames) {
            return;
        }
        sendLock.lock();
        try {
            hasUnflushedFrames = false;
            transport.flush();
        } finally {
            sendLock.unlock();
        }
    }

    // ---- receiving ----

    @Override
    public void receive(Frame frame) {
        Transport.Receiver receiver = receiverOf(frame);
        if (receiver != null) {
            receiver.receive(FrameRouter.inGroup(0, frame));
        }
    }

    /**
     * Runs the first few idle cores on the calling thread, and flushes their answers together. The core threads run the
     * others, and those with many values. So several processors share the work, and the transport's thread stays free
     * for its connections.
     */
    @Override
    public void receive(List<Frame> frames) {
        boolean wasDeferring = defersFlush.get();
        defersFlush.set(true);
        try {
            int runs = 0;
            for (int from = 0, to = 1; from < frames.size(); from = to++) {
                while (to < frames.size() && isSameRoute(frames.get(from), frames.get(to))) {
                    to++;
                }
                deliver(frames.subList(from, to), to == frames.size(), ++runs <= INLINE_CORES_MAX);
            }
        } finally {
            defersFlush.set(wasDeferring);
        }
        flushUnlessDeferred();
    }

    private static boolean isSameRoute(Frame first, Frame other) {
        return other.group() == first.group()
                && other.founding().equals(first.founding())
                && !first.founding().isNone();
    }

    private void deliver(List<Frame> frames, boolean isLast, boolean mayRunHere) {
        Transport.Receiver receiver = receiverOf(frames.get(0));
        if (receiver == null) {
            unroutedFrames.add(frames.size() - 1L);
            return;
        }
        List<Frame> local = new ArrayList<>(frames.size());
        long valueBytes = 0;
        for (Frame frame : frames) {
            local.add(FrameRouter.inGroup(0, frame));
            valueBytes += frame.message() instanceof Message.Accept accept
                    ? accept.proposal().value().length()
                    : 0;
        }
        if (mayRunHere && (isLast || valueBytes < HANDOVER_BYTES_MIN)) {
            receiver.receive(local);
        } else {
            local.forEach(receiver::receive);
        }
    }

    private Transport.@Nullable Receiver receiverOf(Frame frame) {
        if (frame.group() == 0) {
            return placementReceiver;
        }
        ReplicaTransport replica = router.receiverOf(frame);
        if (replica == null) {
            unroutedFrames.increment();
            return null;
        }
        return replica.receiverFor(frame.sender().node());
    }

    @Override
    public void refusedAsCopy(CopyRefusal refusal) {
        placementReceiver.refusedAsCopy(refusal);
    }
}
