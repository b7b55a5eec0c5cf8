// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.message.Frame;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The transport of one node in an {@link InProcessNetwork}. It can be started once.
 *
 * <p>It has no thread. {@link #flush} calls the other nodes' receivers on the sender's thread. Frames are immutable, so
 * they pass without encoding. Frames beyond the link's capacity are dropped and counted.
 *
 * <p>The transport reaches every running node of its cluster, so it needs neither addresses nor the list of members.
 *
 * <p>The transport remembers each peer's boot number, which counts the starts on the peer's data directory. It refuses
 * a peer that repeats or lowers its number, because that peer runs on a copied or restored directory. It also
 * runs the {@link CopyCheck}, whose evidence survives a restart.
 */
final class InProcessTransport implements Transport, TransportExtensions {

    private static final Logger LOG = Loggers.of(InProcessTransport.class);

    private static final long CLOSE_MILLIS_MAX = 1_000;

    private final InProcessNetwork network;
    private final NodeId node;
    private final long linkBytesMax;
    private final BootRegistry boots;
    private final AtomicReference<@Nullable Member> member = new AtomicReference<>();
    private final LongAdder droppedFrames = new LongAdder();
    private final LongAdder receivedFrames = new LongAdder();

    /** Deliveries hold the read lock. Closing takes the write lock to wait for them. */
    private final ReentrantReadWriteLock deliveryLock = new ReentrantReadWriteLock();

    /** Frames queued since the last flush. Only the thread that calls {@link #send} and {@link #flush} uses them. */
    private final Map<NodeId, UnflushedFrames> queues = new TreeMap<>();

    /** The start of each peer whose evidence this node has passed. It stands for a connection. */
    private final Map<NodeId, Long> passedStarts = new ConcurrentHashMap<>();

    private volatile @Nullable CopyCheck copyCheck;
    private volatile boolean carriesGroups;
    private volatile boolean closed;

    private record Member(BootRegistry.TransportStart start, Receiver receiver) {
        Introduction identity() {
            return start.introduction();
        }
    }

    /** Frames for one node, between two flushes. */
    private static final class UnflushedFrames {
        private final List<MessageFrame> frames = new ArrayList<>();
        private long bytes;
    }

    InProcessTransport(InProcessNetwork network, NodeId node, long linkBytesMax) {
        this.network = network;
        this.node = node;
        this.linkBytesMax = linkBytesMax;
        this.boots = new BootRegistry(node);
    }

    @Override
    public void start(Introduction self, Receiver receiver) throws IOException {
        checkArgument(
                self.self().node().equals(node),
                "self: " + self.self() + " starts a transport that was made for " + node);
        Member local = new Member(new BootRegistry.TransportStart(self, network.nextStartId()), receiver);
        if (closed || !member.compareAndSet(null, local)) {
            throw new IllegalStateException("the in-process transport of " + node + " was started or closed before");
        }
        if (!network.join(node, this)) {
            closed = true;
            throw new IOException("cannot start the in-process transport of " + node
                    + ": another one of that node is started in this network");
        }
        greetAll();
    }

    @Override
    public void useCopyCheck(CopyCheck check) {
        copyCheck = check;
        check.setOnNewAge(this::greetAll);
    }

    /** Followers rarely send frames to each other, but need the boot number and the age that later reveal a copy. */
    private void greetAll() {
        for (NodeId other : network.startedNodes()) {
            InProcessTransport peer = closed || other.equals(node) ? null : network.route(node, other);
            if (peer != null && handshake(peer)) {
                announceAgeTo(peer);
                peer.announceAgeTo(this);
            }
        }
    }

    private void announceAgeTo(InProcessTransport peer) {
        Member local = member.get();
        CopyCheck own = copyCheck;
        CopyCheck theirs = peer.copyCheck;
        if (local != null && own != null && theirs != null) {
            theirs.onAge(local.identity().self(), own.age());
        }
    }

    /** Returns whether this directory has had the age that the peer remembers. Otherwise notifies the receiver. */
    private boolean passesCopyCheck(Member local, InProcessTransport peer, Member remote) {
        CopyCheck own = copyCheck;
        CopyCheck theirs = peer.copyCheck;
        long start = remote.start().startId();
        if (own == null || theirs == null || passedStarts.getOrDefault(peer.node, 0L) == start) {
            return true;
        }
        Optional<CopyRefusal> refusal =
                own.refusalOf(peer.node, theirs.lastSeenOf(local.identity().self()));
        if (refusal.isPresent()) {
            local.receiver().refusedAsCopy(refusal.get());
            return false;
        }
        passedStarts.put(peer.node, start);
        return true;
    }

    /**
     * Returns whether both nodes belong to one cluster, and neither runs on a copied directory. If the peer recognizes
     * this node as a copy, also notifies this node's receiver.
     */
    private boolean handshake(InProcessTransport peer) {
        Member local = member.get();
        Member remote = peer.member.get();
        if (local == null
                || remote == null
                || carriesGroups != peer.carriesGroups
                || !local.identity().cluster().equals(remote.identity().cluster())) {
            return false;
        }
        // The ages come first, so that a refused copy leaves the original its next boot number.
        if (!passesCopyCheck(local, peer, remote) || !peer.passesCopyCheck(remote, this, local)) {
            return false;
        }
        CopyRefusal refusal = peer.boots.admit(local.start());
        if (refusal != null) {
            local.receiver().refusedAsCopy(refusal);
            return false;
        }
        return boots.admit(remote.start()) == null;
    }

    @Override
    public void send(NodeId to, Frame opaque) {
        var frame = (MessageFrame) opaque;
        if (closed || member.get() == null || to.equals(node)) {
            droppedFrames.increment();
            return;
        }
        CopyCheck check = copyCheck;
        if (check != null) {
            check.onSending(frame);
        }
        UnflushedFrames queue = queues.computeIfAbsent(to, _ -> new UnflushedFrames());
        long bytes = encodedLength(frame);
        if (queue.bytes + bytes > linkBytesMax) {
            droppedFrames.increment();
            return;
        }
        queue.bytes += bytes;
        queue.frames.add(frame);
    }

    private static long encodedLength(MessageFrame frame) {
        try {
            return FrameFormat.encodedLength(frame);
        } catch (IllegalArgumentException longerThanAnInt) {
            return Long.MAX_VALUE >> 1; // exceeds any link's capacity, so send drops the frame
        }
    }

    @Override
    public Extensions extensions() {
        return this;
    }

    @Override
    public void flush() {
        Member self = member.get();
        if (self == null) {
            return;
        }
        for (Map.Entry<NodeId, UnflushedFrames> entry : queues.entrySet()) {
            UnflushedFrames queue = entry.getValue();
            for (MessageFrame frame : queue.frames) {
                InProcessTransport target = closed ? null : network.route(node, entry.getKey());
                if (target == null || !handshake(target) || !target.deliver(self.identity(), frame)) {
                    droppedFrames.increment();
                }
            }
            queue.frames.clear();
            queue.bytes = 0;
        }
    }

    /** Delivers the frame, unless this transport is closed or the frame names another sender. */
    private boolean deliver(Introduction from, MessageFrame frame) {
        Member self = member.get();
        boolean isOfSender = (carriesGroups && frame.group() > 0)
                ? frame.sender().node().equals(from.self().node())
                : (frame.sender().equals(from.self()) && frame.boot() == from.boot());
        if (self == null || !isOfSender || !deliveryLock.readLock().tryLock()) {
            return false;
        }
        try {
            if (closed) {
                return false;
            }
            receivedFrames.increment();
            self.receiver().receive(frame);
        } catch (Throwable thrown) { // a bug in this node must not stop the sender
            String kind = frame.message().getClass().getSimpleName();
            LOG.error("{}: the receiver failed on {} from {}", node, kind, from.self(), thrown);
        } finally {
            deliveryLock.readLock().unlock();
        }
        return true;
    }

    @Override
    public boolean isReachable(NodeId other) {
        return reachableIdentity(other) != null;
    }

    @Override
    public Optional<MemberAddress> connectionTo(NodeId peer) {
        return Optional.ofNullable(reachableIdentity(peer))
                .map(found -> new MemberAddress(found.self(), found.boot(), ""));
    }

    private @Nullable Introduction reachableIdentity(NodeId other) {
        Member self = member.get();
        InProcessTransport target = network.route(node, other);
        Member remote = target == null ? null : target.member.get();
        if (closed || self == null || remote == null) {
            return null;
        }
        return remote.identity().cluster().equals(self.identity().cluster()) ? remote.identity() : null;
    }

    @Override
    public void carryGroups() {
        carriesGroups = true;
    }

    @Override
    public int frameVersion(NodeId peer) {
        return FrameFormat.VERSION_MAX;
    }

    @Override
    public Map<String, Long> counterValues() {
        return new TreeMap<>(Map.of("frames.dropped", framesDropped(), "frames.received", framesReceived()));
    }

    /** Returns the number of frames that this node sent and that were not delivered. */
    public long framesDropped() {
        return droppedFrames.sum();
    }

    /** Returns the number of frames passed to this node's receiver. */
    public long framesReceived() {
        return receivedFrames.sum();
    }

    @Override
    public boolean isOnLoopback(NodeId self) {
        return true;
    }

    @Override
    public void close() {
        closed = true;
        network.leave(node, this);
        if (deliveryLock.getReadHoldCount() > 0) {
            return; // the receiver itself is closing the transport
        }
        try {
            // Wait for deliveries in progress, with a limit in case a receiver blocks.
            if (deliveryLock.writeLock().tryLock(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
                deliveryLock.writeLock().unlock();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return "in-process transport of " + node;
    }
}
