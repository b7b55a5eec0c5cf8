// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.MemberAddress;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The operations with which a driver finds and identifies its peers. The rules of {@link DriverPorts} apply. */
public interface PeerPorts {

    /** For a runtime whose nodes have no addresses. */
    PeerPorts NONE = new PeerPorts() {};

    /** Returns the nodes that the configuration names, whether they are members or not. */
    default Set<NodeId> configuredNodes() {
        return Set.of();
    }

    /** See {@code TransportExtensions.connectionTo}. */
    default Optional<MemberAddress> connectionTo(NodeId peer) {
        return Optional.empty();
    }

    /** See {@link io.paxos.transport.Transport#frameBytesMaxTo}. */
    default int frameBytesMax(NodeId peer) {
        return Integer.MAX_VALUE;
    }

    /** See {@link io.paxos.transport.Transport#dropsLargeFrames}. */
    default boolean dropsLargeFrames() {
        return false;
    }

    /** See {@code TransportExtensions.founding}. */
    default void setFounding(FoundingId founding) {}

    /** See {@code TransportExtensions.takeOtherFoundings}. */
    default Set<NodeId> takeOtherFoundings() {
        return Set.of();
    }

    /** See {@code TransportExtensions.addressHints}. */
    default void setAddressHints(Map<NodeId, String> addresses) {}

    /** Returns the addresses that an earlier process has stored in this directory. */
    default List<MemberAddress> storedAddresses() {
        return List.of();
    }

    /** Replaces the stored addresses. A crash may undo this. */
    default void storeAddresses(List<MemberAddress> addresses) {}

    /**
     * Reports that this node has begun to refuse commands, because it has met another cluster of its name.
     *
     * @param reason a message for the operator
     */
    default void onRivalFound(String reason) {}

    /** Reports that this leader has begun to give these directories a vote, because the voters declare their nodes. */
    default void onAdmitting(List<MemberId> directories) {}
}
