// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.member.ControlFrame.Reason;
import io.paxos.transport.netty.internal.member.ControlFrame.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two clusters of one name apart, when a node of one gets an address of the other. Thread-safe.
 *
 * <p>Two nodes with different foundings refuse each other. A node on a new directory has no founding to compare. It
 * admits a cluster only after it has reached that cluster at an address of its own list of peers. Suppose that C of
 * production is down, and a new C of staging gets its address. Production's leader would otherwise give it a vote.
 */
public final class FoundingCheck {

    private static final String KEEP_DATA =
            " If nodes without their disks have created one of the clusters, stop those, and mount their disks";

    private record Reached(MemberId member, FoundingId founding) {}

    private record Stranger(String text, long nanos) {}

    private final PeerDirectory directory;
    private final long memoryNanos;
    private final LongSupplier nanoTime;

    /** The latest process at each configured address. */
    private final Map<NodeId, Reached> reached = new TreeMap<>();

    private final Map<NodeId, Stranger> strangers = new TreeMap<>();

    /** See {@link #takeOtherFoundings}. */
    private final Set<NodeId> otherFoundings = new TreeSet<>();

    public FoundingCheck(PeerDirectory directory, TransportLimits limits, LongSupplier nanoTime) {
        this.directory = directory;
        this.memoryNanos =
                TimeUnit.MILLISECONDS.toNanos(2L * limits.reconnectMillisMax() + limits.connectTimeoutMillis());
        this.nanoTime = nanoTime;
    }

    /** Records the welcome of a peer that this node has reached at its configured address. */
    synchronized void onReached(HandshakeInfo welcome) {
        NodeId node = welcome.self().node();
        reached.put(node, new Reached(welcome.self(), welcome.affiliation().founding()));
        if (directory.affiliation().founding().isNone()) {
            strangers.clear(); // Those that are still refused will return.
        }
    }

    /** Returns null if the sender of the hello may belong to this node's cluster, or else the refusal. */
    synchronized @Nullable Refusal refusalOf(HandshakeInfo hello, String remote) {
        Affiliation own = directory.affiliation();
        Affiliation theirs = hello.affiliation();
        NodeId sender = hello.self().node();
        if (own.excludes(theirs)) {
            if (directory.expects(hello)) {
                noteOtherFounding(sender);
            }
            remember(
                    sender,
                    sender + " at " + remote + " belongs to another cluster of this name, with the founding "
                            + theirs.founding() + ". It is refused; correct its list of peers." + KEEP_DATA);
            return new Refusal(
                    Reason.OTHER_FOUNDING, "its founding is " + theirs.founding() + ", and not " + own.founding());
        }
        if (own.founding().isNone() && !theirs.founding().isNone() && !isConfirmed(hello)) {
            remember(
                    sender,
                    sender + " at " + remote + " belongs to a cluster that this new node has not reached at the"
                            + " addresses of its own peers, so it is refused."
                            + " If that cluster is the right one, correct the list of peers");
            return new Refusal(
                    Reason.NOT_CONFIRMED, "it is new, and has not reached this cluster at its own list of peers");
        }
        return null;
    }

    /** A node without any configured peer can only wait for its cluster to connect. */
    private boolean isConfirmed(HandshakeInfo hello) {
        FoundingId founding = hello.affiliation().founding();
        // The peer may have had no founding yet when this node reached it.
        reached.computeIfPresent(
                hello.self().node(),
                (node, known) -> known.member().equals(hello.self()) ? new Reached(hello.self(), founding) : known);
        return !directory.hasConfiguredPeer()
                || reached.values().stream().anyMatch(known -> known.founding().equals(founding));
    }

    /** Records the answer to this node's own hello. Ignores refusals with other reasons. */
    synchronized void onRefusal(NodeId peer, String remote, Refusal refusal) {
        if (refusal.reason() == Reason.OTHER_FOUNDING) {
            noteOtherFounding(peer);
            remember(
                    peer,
                    "a node of another cluster of this name uses the address " + remote + " of " + peer + ". Start "
                            + peer + " elsewhere, or correct the list of peers." + KEEP_DATA);
        }
    }

    private void noteOtherFounding(NodeId node) {
        if (otherFoundings.size() < PeerRegistry.UNKNOWN_NODES_MAX) {
            otherFoundings.add(node);
        }
    }

    /** See {@code TransportExtensions.takeOtherFoundings}. */
    public synchronized Set<NodeId> takeOtherFoundings() {
        Set<NodeId> met = new TreeSet<>(otherFoundings);
        otherFoundings.clear();
        return met;
    }

    private void remember(NodeId node, String text) {
        strangers.values().removeIf(stranger -> !isRecent(stranger));
        if (strangers.size() < PeerRegistry.UNKNOWN_NODES_MAX || strangers.containsKey(node)) {
            strangers.put(node, new Stranger(text, nanoTime.getAsLong()));
        }
    }

    /** Returns a sentence for each node of another cluster that this node has met recently. */
    public synchronized List<String> problems() {
        return strangers.values().stream()
                .filter(this::isRecent)
                .map(Stranger::text)
                .toList();
    }

    private boolean isRecent(Stranger stranger) {
        return nanoTime.getAsLong() - stranger.nanos() < memoryNanos;
    }
}
