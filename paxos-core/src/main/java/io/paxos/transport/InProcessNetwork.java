// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Connects nodes within one JVM, for experiments and tests. A test can cut and heal each direction of a link to create
 * partitions. Thread-safe.
 * <pre>{@code
 * InProcessNetwork network = new InProcessNetwork();
 * Transport first = network.transport(new NodeId(1));
 * Transport second = network.transport(new NodeId(2));
 * }</pre>
 */
public final class InProcessNetwork {

    /** Default limit of the bytes queued from one node to another between two calls of {@link Transport#flush}. */
    public static final long LINK_BYTES_MAX_DEFAULT = 16L << 20;

    private static final long LINK_BYTES_LOWER_BOUND = 1_024;
    private static final long LINK_BYTES_UPPER_BOUND = 1L << 40;

    private final long linkBytesMax;
    private final Map<NodeId, InProcessTransport> runningTransports = new ConcurrentHashMap<>();
    private final Set<Link> cut = ConcurrentHashMap.newKeySet();
    private final AtomicLong startCounter = new AtomicLong();

    private record Link(NodeId from, NodeId to) {}

    /** Creates a network whose links hold {@link #LINK_BYTES_MAX_DEFAULT} bytes each. */
    public InProcessNetwork() {
        this(LINK_BYTES_MAX_DEFAULT);
    }

    /**
     * Creates a network with the given link capacity.
     *
     * @param linkBytesMax maximum bytes queued for one node between two flushes; further frames are dropped and counted
     * @throws IllegalArgumentException if the limit is outside 1 KiB..1 TiB
     */
    public InProcessNetwork(long linkBytesMax) {
        AllowedRange.require("linkBytesMax", linkBytesMax, LINK_BYTES_LOWER_BOUND, LINK_BYTES_UPPER_BOUND);
        this.linkBytesMax = linkBytesMax;
    }

    /** Creates a transport for the node. Each start of a node needs a new one. */
    public Transport transport(NodeId node) {
        checkArgument(!node.isNone(), "node: none has no transport");
        return new InProcessTransport(this, node, linkBytesMax);
    }

    /** Drops all frames from {@code from} to {@code to}. The other direction is unaffected. */
    public void cut(NodeId from, NodeId to) {
        cut.add(new Link(from, to));
    }

    /** Undoes {@link #cut}. */
    public void heal(NodeId from, NodeId to) {
        cut.remove(new Link(from, to));
    }

    /** Undoes every {@link #cut}. */
    public void healAll() {
        cut.clear();
    }

    /** Registers the transport. Returns false if the node already has a running one. */
    boolean join(NodeId node, InProcessTransport transport) {
        return runningTransports.putIfAbsent(node, transport) == null;
    }

    long nextStartId() {
        return startCounter.incrementAndGet();
    }

    Set<NodeId> startedNodes() {
        return new TreeSet<>(runningTransports.keySet());
    }

    void leave(NodeId node, InProcessTransport transport) {
        runningTransports.remove(node, transport);
    }

    /** Returns the recipient's transport, or null if it is not running or the link is cut. */
    @Nullable
    InProcessTransport route(NodeId from, NodeId to) {
        return cut.contains(new Link(from, to)) ? null : runningTransports.get(to);
    }
}
