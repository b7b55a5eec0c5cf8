// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import io.paxos.internal.base.PieceLender;
import io.paxos.internal.model.MemberAddress;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import io.paxos.transport.Transport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The addresses, the TLS and the diagnostics of a transport. The defaults fit a transport that has none of them. */
public interface TransportExtensions extends Transport.Extensions {

    TransportExtensions NONE = new TransportExtensions() {};

    static TransportExtensions of(Transport transport) {
        return transport.extensions() instanceof TransportExtensions extensions ? extensions : NONE;
    }

    /** Returns empty if pieces must use the heap. */
    static Optional<PieceLender> lenderOf(Transport transport) {
        return transport instanceof PieceLender lender
                ? Optional.of(lender)
                : of(transport).lenderFor(transport);
    }

    /**
     * Returns the lender of these extensions, if they belong to this very transport. An application's wrapper forwards
     * the extensions, but may keep frames.
     */
    default Optional<PieceLender> lenderFor(Transport outermost) {
        return Optional.empty();
    }

    /**
     * Returns the nodes for which this transport has an address, or an empty optional if it needs no addresses. The set
     * may contain the local node. A node calls this before {@link Transport#start}, to report members without an
     * address.
     */
    default Optional<Set<NodeId>> addressedNodes() {
        return Optional.empty();
    }

    /**
     * Returns the process to which this node is connected under the peer's id, or an empty optional if that is unknown.
     * Any thread may call this method, and it must not block.
     *
     * <p>The result has an address only if the peer announces that address, and this node reaches it there. The node
     * stores the address and passes it on to other members, so it must not be that of a private proxy.
     */
    default Optional<MemberAddress> connectionTo(NodeId peer) {
        return Optional.empty();
    }

    /**
     * Replaces the addresses at which this node or another member has last reached each peer. A transport tries them if
     * its other addresses fail. They are no proof of identity. Any thread may call it. Must not block or throw.
     */
    default void addressHints(Map<NodeId, String> addresses) {}

    /**
     * Checks before the node opens its directory that the transport could start. May block for a name lookup.
     *
     * @throws IllegalArgumentException if the port would serve any process on other machines
     */
    default void checkPort(NodeId self) {}

    /**
     * Returns whether this node and its peers serve only their own machine, as in a test or a demo. Such nodes create
     * a cluster without an operator's permit. It must not block.
     */
    default boolean isOnLoopback(NodeId self) {
        return false;
    }

    /** Provides the directory's record of TLS. Called before {@link Transport#start}. */
    default void useMark(TlsMark mark) {}

    /** Like {@link Transport#useCopyCheck}, for a transport whose own frames have fields for ages. */
    default void useAges(AgeLedger ages) {}

    /**
     * Declares the cluster to which this node belongs. The first call precedes {@link Transport#start} if the directory
     * has a founding. Any thread may call it. Must not block or throw.
     */
    default void founding(FoundingId founding) {}

    /**
     * Returns the nodes of other foundings that the transport has refused, or been refused by, since the last call.
     * Only peers count, and nodes that take this one for their peer. It must not block.
     */
    default Set<NodeId> takeOtherFoundings() {
        return Set.of();
    }

    /**
     * Declares that this node waits to be added to a running cluster. Until {@link Transport#members} lists this node,
     * members are expected to refuse its connections, which needs no warning. Called before {@link Transport#start}.
     */
    default void joining() {}

    /**
     * Returns the address at which other members reach this node, in the form of {@link Peer#address}. Empty if the
     * transport needs no addresses, does not know its own, or is not started.
     */
    default Optional<String> advertisedAddress() {
        return Optional.empty();
    }

    /**
     * Checks the form of an address before it enters the log. Must not block.
     *
     * @throws IllegalArgumentException if this transport cannot use the address
     */
    default void checkAddress(String address) {}

    /**
     * Returns totals for monitoring, by names such as {@code frames.sent}. Every call returns the same names, and no
     * value decreases. Any thread may call this method.
     */
    default Map<String, Long> counterValues() {
        return Map.of();
    }

    /** Returns the extensions of the transport that owns the sockets. They differ for a group's view of its host's. */
    default TransportExtensions ofNetwork() {
        return this;
    }

    /** Returns a sentence if a setting opens the member port to other machines. It must not block. */
    default List<String> openPorts() {
        return List.of();
    }

    /**
     * Returns when this node's certificate, or a CA on which it depends, expires. Empty without TLS and before the
     * start. Any thread may call this method.
     */
    default Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    /**
     * Returns a sentence for each problem that an operator should fix, such as a certificate that peers refuse. The
     * node adds them to its health reasons, and stays ready. Any thread may call this method, and it must not block.
     */
    default List<String> problems() {
        return List.of();
    }

    /** Returns the kinds of those {@link #problems} that would take effect at a restart. It must not block either. */
    default Set<RestartHazard> restartHazards() {
        return Set.of();
    }

    /**
     * Returns whether the peer's address answers, but TLS fails. {@link #problems} has the reason. Any thread may call
     * this method.
     */
    default boolean failsTlsWith(NodeId peer) {
        return false;
    }

    /**
     * Returns whether the node may run a fast fsync on the thread that calls the {@link Transport.Receiver}. This
     * blocks the thread for a fraction of a millisecond, and saves a thread switch. Return true only if the transport
     * owns that thread. Called once.
     */
    default boolean lendsThreads() {
        return false;
    }
}
