// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Connects a driver to the network, and receives its events. Called on the driver's thread during an iteration.
 * Implementations must not block, and must call the driver only after they have returned.
 */
public interface DriverPorts {

    /** Sends the frame, without a delivery guarantee. */
    void send(NodeId to, MessageFrame frame);

    /** The highest frame version that can be sent to the node. */
    int frameVersion(NodeId node);

    /** Whether the transport seems to reach the node. Otherwise its {@link #frameVersion} is the last one, or 7. */
    boolean isReachable(NodeId node);

    /** See {@link io.paxos.transport.Transport#backloggedPeers}. */
    Set<NodeId> backloggedPeers();

    /** See {@link io.paxos.transport.Transport#congestedPeers}. */
    Map<NodeId, Duration> congestedPeers();

    /** Passes the peers to {@link io.paxos.transport.Transport#members}, once they are known and at each change. */
    default void setPeers(List<Peer> peers) {}

    default EffectExecutor.StepObserver stepObserver() {
        return (member, event, effects) -> {};
    }

    /** Returns the operations on the connections and addresses of peers. */
    PeerPorts peers();

    /** Replaces the driver's view by a state that only the runtime can see, if one holds. */
    default ServiceState complete(ServiceState seen) {
        return seen;
    }

    /** Reports newly chosen slots, for monitoring. */
    default void onChosen(List<Proposal> values) {}

    /** Reports an event of interest to the operator or the application. */
    void onNotice(Notice notice);

    /** Reports that this leader transfers its leadership to a preferred node. */
    default void onPreferredLeaderReady(NodeId successor) {}

    /** Reports that the log was trimmed beyond a hold at {@code heldSlot}, which no longer exists. */
    default void onHoldDropped(HoldName name, long heldSlot, long firstSlot) {}

    /** Reports that the retained log was trimmed early, because the volume is nearly full. */
    default void onLogGaveWay(long freeBytes, long firstSlot) {}

    /** Reports that entries younger than the retained age were trimmed, because the log has reached its bound. */
    default void onAgeNotRetained(long bytesMax, long firstSlot) {}

    /** Reports that a received snapshot has left this member without the log that its retention asks for. */
    default void onRetainedLogSkipped(long firstSlot) {}

    /** Reports that the held slot has become unreadable, although the hold is within the bound. The hold stays. */
    default void onHoldPassed(HoldName name, long heldSlot, long firstSlot) {}

    /**
     * Reports that this member's state differs from another member's. The node keeps running. The call is not repeated
     * while the same difference lasts.
     */
    void onDiverged(Divergence divergence);

    /** Like {@link #onDiverged}, for a difference that may be only one of the encoding. */
    default void onStatesDiffer(StateDifference difference) {}

    /** Reports that this member answers nothing from its state from now on, or has another reason for that. */
    default void onStateWithheld(String reason) {}

    /** Reports that a comparison has ended {@link #onStateWithheld}. */
    default void onStateServedAgain() {}

    /** Reports that the state machine has thrown, and that this member waits without a state. */
    default void onApplyFailed(Throwable thrown) {}

    /** Reports that a command has failed without a change of the state. This member pauses until it is skipped. */
    default void onApplyPaused(Throwable thrown) {}

    /** Reports once that one log, or a host's placement, has switched to the new formats, now or before the start. */
    default void onFormatsSwitched() {}

    /** Reports that this member has stored a skip. */
    default void onSkipped(Skip skip) {}

    /**
     * Stops the node because continuing would be unsafe. The driver no longer steps the core.
     *
     * @param reason a message for the operator
     */
    void mustStop(String reason);

    /** Like {@link #mustStop}, for a write that has not ended. A restart can help. */
    default void onDiskStalled(String reason) {
        mustStop(reason);
    }
}
