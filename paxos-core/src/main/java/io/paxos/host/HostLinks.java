// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets all groups of a host share one transport. It writes the group's number into outgoing frames, and resets it to 0
 * in incoming ones. Only the node of group 0 starts and closes the transport, and supplies the members.
 *
 * <p>A thread that runs several cores in a row defers their flushes until the end of its {@link Pass}. Thread-safe.
 */
public final class HostLinks implements Transport.Receiver {
    /** Fewer bytes of values cost less than a thread switch. */
    private static final int HANDOVER_BYTES_MIN = 64 << 10;

    private static final int INLINE_CORES_MAX = 16;

    /** The most cores that run between two flushes. */
    static final int PASS_CORES_MAX = 64;

    /** States whether a thread flushes later, after it has run further cores. Each thread has its own. */
    public static final class Pass {
        private boolean defersFlush;
    }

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

    private long unroutedFrames;

    /** Needs no lock, because a lost update only makes one pass longer. */
    private int coresSinceFlush;

    private volatile boolean hasUnflushedFrames;
    private volatile Transport.Receiver placementReceiver = frame -> {};

    HostLinks(Transport transport, Senders senders, LongSupplier clockNanos) {
        this.transport = transport;
        this.senders = senders;
        this.clockNanos = clockNanos;
    }

    /** Returns the transport for the node of group 0. */
    public Transport placementTransport() {
        return new PlacementTransport(transport, this);
    }

    /** Returns the transport for one start of a replica. It receives only frames of this founding. */
    Transport replicaTransport(int group, FoundingId founding) {
        return new ReplicaTransport(transport, this, group, founding, clockNanos);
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

    synchronized long unroutedFrames() {
        return unroutedFrames;
    }

    private synchronized void countUnrouted(int frames) {
        unroutedFrames += frames;
    }

    // ---- sending ----

    void send(NodeId to, Frame frame) {
        senders.lockTransport();
        try {
            transport.send(to, frame);
            hasUnflushedFrames = true;
        } finally {
            senders.unlockTransport();
        }
    }

    /** Defers the flushes of the calling thread until its call of {@link #afterCore}. */
    public void beforeCore() {
        senders.passOfCurrentThread().defersFlush = true;
    }

    /**
     * Flushes, unless the pass continues.
     *
     * @param isAnotherWaiting whether this or another thread will run a further core, and call this method again
     */
    public void afterCore(boolean isAnotherWaiting) {
        senders.passOfCurrentThread().defersFlush = false;
        if (!isAnotherWaiting || ++coresSinceFlush >= PASS_CORES_MAX) {
            coresSinceFlush = 0;
            flush();
        }
    }

    void runPass(List<Runnable> cores) {
        beforeCore();
        cores.forEach(Runnable::run);
        afterCore(false);
    }

    void flushUnlessDeferred() {
        if (!senders.passOfCurrentThread().defersFlush) {
            flush();
        }
    }

    private void flush() {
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
        Pass pass = senders.passOfCurrentThread();
        boolean wasDeferring = pass.defersFlush;
        pass.defersFlush = true;
        try {
            int runs = 0;
            for (int from = 0, to = 1; from < frames.size(); from = to++) {
                while (to < frames.size() && isSameRoute(frames.get(from), frames.get(to))) {
                    to++;
                }
                deliver(frames.subList(from, to), to == frames.size(), ++runs <= INLINE_CORES_MAX);
            }
        } finally {
            pass.defersFlush = wasDeferring;
        }
        if (!wasDeferring) {
            flush();
        }
    }

    private static boolean isSameRoute(Frame first, Frame other) {
        return other.group() == first.group()
                && other.founding().equals(first.founding())
                && !first.founding().isNone();
    }

    private void deliver(List<Frame> frames, boolean isLast, boolean mayRunHere) {
        Transport.Receiver receiver = receiverOf(frames.get(0));
        if (receiver == null) {
            countUnrouted(frames.size() - 1);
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
            countUnrouted(1);
            return null;
        }
        return replica.receiverFor(frame.sender().node());
    }

    @Override
    public void refusedAsCopy(CopyRefusal refusal) {
        placementReceiver.refusedAsCopy(refusal);
    }
}
