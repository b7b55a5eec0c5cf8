// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import io.paxos.internal.message.FrameFormat;
import io.paxos.message.Frame;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Carries frames between members. A transport may lose, delay, duplicate and reorder frames. It must not corrupt them
 * or misreport their sender.
 *
 * <p>The node calls {@link #start} once, then {@link #send} and {@link #flush} repeatedly, and finally {@link #close}.
 *
 * <p>Override {@link #frameVersion}, because its default keeps the log from switching to newer formats. For slow
 * links, implement {@link #backloggedPeers} and {@link #congestedPeers}. A transport that wraps another must forward
 * every method.
 *
 * <p>Implement {@link #useCopyCheck} too. Otherwise a member that returns from a snapshot of its volume may vote again,
 * which can lose acknowledged commands.
 *
 * <p>To test an implementation, extend {@code TransportContract}. It needs JUnit Jupiter, and a Maven dependency on
 * {@code paxos-core} with the type {@code test-jar}. If your project is a module, set {@code useModulePath} to false
 * in the compiler plugin and in Surefire, because that jar shares packages with the library.
 */
public interface Transport extends AutoCloseable {

    /**
     * Opens the transport. The node calls this once, before any send.
     *
     * @param self this node's identity
     * @param receiver receives every arriving frame, possibly on several threads at once
     * @throws IOException if the address cannot be bound
     */
    void start(Introduction self, Receiver receiver) throws IOException;

    /**
     * Queues a frame. Never blocks or throws. If the peer's send queue is full, the peer is not connected, or the
     * transport is closed, it drops and counts the frame.
     *
     * <p>One thread at a time calls this method. The caller can be one of the transport's own threads, from inside
     * {@link Receiver#receive(List)}.
     *
     * @param to any node of the cluster except the sender
     */
    void send(NodeId to, Frame frame);

    /**
     * Sends the queued frames. The thread that calls {@link #send} calls this method once per iteration of the node's
     * event loop.
     */
    void flush();

    /**
     * Returns whether frames currently seem to reach the node. Safety never depends on the answer. Any thread may call
     * this method, and it must not block.
     */
    boolean isReachable(NodeId node);

    /**
     * Returns the highest frame version that both this node and the peer read. The transport drops messages of a higher
     * version. The value can rise or fall when the peer restarts. Any thread may call this method, and it must not
     * block.
     *
     * <p>Return 7, the default, if the version is unknown. That is the version of release 0.6.0, the oldest peer that
     * this library works with. A lower value counts as 7, so the transport must keep older peers away.
     */
    default int frameVersion(NodeId peer) {
        return FrameFormat.PEER_VERSION_MIN;
    }

    /**
     * Returns the peers whose data is queued on a slow link. Their bytes are still arriving, and have done so without a
     * break for some tens of milliseconds. The node then waits for their messages, instead of starting an election or
     * sending its data again. Safety never depends on the answer.
     *
     * <p>With the default, the link must carry a page or a batch within an election timeout. The node calls this method
     * twice per heartbeat interval. It must not block.
     */
    default Set<NodeId> backloggedPeers() {
        return Set.of();
    }

    /**
     * Returns the connected peers whose round trip has recently been much longer than usual, for example behind a full
     * router. The value is the longest time that a round trip may take now. The node waits that long for the peer,
     * before it starts an election or sends its data again. Safety never depends on the answer.
     *
     * <p>The Netty transport reports at most its {@code deadPeerTimeout}. The longer wait delays a failover after a
     * power loss or a partition.
     *
     * <p>With the default, a round trip must stay below the election timeout. The node calls this method twice per
     * heartbeat interval. It must not block.
     */
    default Map<NodeId, Duration> congestedPeers() {
        return Map.of();
    }

    /**
     * Replaces the list of members. The node calls this after {@link #start} as soon as it knows its cluster's members,
     * and again when a member or an address changes. Any thread may call it. Must not block or throw.
     *
     * <p>The list can be out of date, because the local node may have missed a change. A transport should therefore
     * also exchange frames with an unlisted peer that reports itself as a current or former member.
     *
     * @param peers one entry for each member and each recently removed node, including the local node
     */
    default void members(List<Peer> peers) {}

    /** Returns the maximum size of an encoded frame. Larger frames are dropped. Called before {@link #start}. */
    default int frameBytesMax() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns the size of the largest frame that reaches the peer now, or {@code Integer.MAX_VALUE} if that is unknown.
     * The node keeps its batches and pages below it, and refuses larger commands. It must not block.
     */
    default int frameBytesMaxTo(NodeId peer) {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns whether a frame to or from a peer was recently dropped for its size. It must not block.
     */
    default boolean dropsLargeFrames() {
        return false;
    }

    /**
     * Declares that a host uses this transport for many groups. Called before {@link #start}. The
     * transport then exchanges frames only with other hosts. A frame of a group above 0 comes from one of the peer's
     * replicas, so only its node id matches the peer's {@link Introduction}.
     *
     * @throws UnsupportedOperationException if the transport cannot carry groups, which is the default
     */
    default void carryGroups() {
        throw new UnsupportedOperationException(getClass().getName() + " cannot carry groups; implement carryGroups()");
    }

    /**
     * Provides the check that keeps an old copy of a directory from voting. {@link CopyCheck} lists what the transport
     * must do with it. Called before {@link #start}. The default ignores it, and the node then logs a warning.
     */
    default void useCopyCheck(CopyCheck check) {}

    /**
     * Returns the features that only the library's own transports have, such as TLS and the exchange of addresses. A
     * wrapper must return the value of the transport that it wraps. Any other transport keeps the default.
     */
    default Extensions extensions() {
        return new Extensions() {};
    }

    /** Stops delivery and releases sockets and threads within a few seconds. Idempotent. */
    @Override
    void close();

    /** The opaque result of {@link #extensions}. */
    interface Extensions {}

    /** Receives the arriving frames. */
    interface Receiver {

        /**
         * Receives a frame. Must not block or throw, and may drop the frame.
         *
         * @param frame a frame whose sender matches the identity of its connection
         */
        void receive(Frame frame);

        /**
         * Receives frames that arrived together, in order. This is cheaper than one call per frame. The node may
         * process them on the calling thread. Must not throw, and may drop frames.
         *
         * @param frames frames of one sender
         */
        default void receive(List<Frame> frames) {
            frames.forEach(this::receive);
        }

        /**
         * Reports that a peer refuses this process, because the process runs on a copied or restored data directory.
         * The node then stops. Any thread may call this method, repeatedly. Must not block or throw. See
         * {@link CopyCheck}.
         */
        default void refusedAsCopy(CopyRefusal refusal) {}

        /**
         * Reports that a peer's process has ended. If it was the leader, the others then elect a new one without
         * waiting for the election timeout. Call it only after the last frame of that process. A broken connection is
         * no proof of an end, but a port that then refuses connections is good evidence.
         *
         * <p>Safety never depends on this report. After a false one, this voter counts as cut off from the leader until
         * the next heartbeat, which can cause a needless election. Any thread may call this method. Must not block or
         * throw. A transport that cannot tell never calls it.
         *
         * @param process the identity with which the ended process has started its transport
         */
        default void peerEnded(Introduction process) {}
    }
}
