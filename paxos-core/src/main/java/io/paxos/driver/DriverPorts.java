// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.apply.ApplyTask;
import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.model.DurableRecord;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.protocol.Notice;
import io.paxos.transport.Peer;
import java.util.List;
import java.util.Set;

/**
 * The operations that a driver needs from its runtime. Called on the driver's thread during an iteration.
 * Implementations must not block, and must call the driver only after they have returned.
 */
public interface DriverPorts {

    /**
     * Appends the records in call order, forces them, and then calls {@link Driver#onForced}. One force may cover
     * several calls and report only the highest sequence number.
     *
     * @param writeSequence increases by one with each call
     */
    void append(long writeSequence, List<DurableRecord> records);

    /** Sends the frame, without a delivery guarantee. */
    void send(NodeId to, Frame frame);

    /** The highest frame version that can be sent to the node. The default suits members that all run this code. */
    default int frameVersion(NodeId node) {
        return FrameCodec.VERSION_MAX;
    }

    /** Whether the transport seems to reach the node. Only then is its {@link #frameVersion} meaningful. */
    default boolean isReachable(NodeId node) {
        return true;
    }

    /** See {@link io.paxos.transport.Transport#backloggedPeers}. */
    default Set<NodeId> backloggedPeers() {
        return Set.of();
    }

    /**
     * Passes the cluster's initial membership to {@link io.paxos.apply.LogApplier#setFoundingMembership}. Precedes the
     * first {@link #apply}.
     */
    default void onFounded(Membership membership) {}

    /** Passes the peers to {@link io.paxos.transport.Transport#members}, once they are known and at each change. */
    default void setPeers(List<Peer> peers) {}

    /** Returns the operations on the connections and addresses of peers. */
    default PeerPorts peers() {
        return PeerPorts.NONE;
    }

    /** Reports newly chosen slots, for monitoring. */
    default void onChosen(List<Proposal> values) {}

    /**
     * Passes the values to {@link io.paxos.apply.LogApplier#apply} in call order, and then calls
     * {@link Driver#onApplied}.
     *
     * @param chosen consecutive slots that continue those of the previous call
     */
    void apply(List<Proposal> chosen);

    /** Runs the reads after all earlier tasks of the applying thread, and then calls {@link Driver#onReadsDone}. */
    void read(ApplyTask.Reads reads);

    /** Reads from the journal, and then calls {@link Driver#onChosenRead}. */
    void readChosen(JournalRead read);

    /** Returns the operations on this member's snapshots. */
    SnapshotPorts snapshots();

    /** Reports an event of interest to the operator or the application. */
    void onNotice(Notice notice);

    /**
     * Reports that this member's state differs from another member's. The node keeps running. The call is not repeated
     * while the same difference lasts.
     */
    void onDiverged(Divergence divergence);

    /**
     * Stops the node because continuing would be unsafe. The driver no longer steps the core.
     *
     * @param reason a message for the operator
     */
    void mustStop(String reason);

    /**
     * Marks the data directory as a copy, which prevents later starts on it. Called before {@link #mustStop}. Unlike
     * the other methods it may wait for the disk, because an application may exit as soon as the node stops.
     */
    default void markAsCopy() {}
}
