// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.model.MemberAddress;
import io.paxos.message.Frame;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * <p>To test an implementation, extend {@code TransportContract}. It needs JUnit Jupiter, and a Maven dependency on
 * {@code paxos-core} with the type {@code test-jar}. If your project is a module, set {@code useModulePath} to false
 * in the compiler plugin and in Surefire, because that jar shares packages with the library. The same jar has a
 * {@code StateMachineContract}.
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
     * Returns the nodes for which this transport has an address, or an empty optional if it needs no addresses. The set
     * may contain the local node. A node calls this before {@link #start}, to report members without an address.
     */
    default Optional<Set<NodeId>> addressedNodes() {
        return Optional.empty();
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
     * Declares that this node waits to be added to a running cluster. Until {@link #members} lists this node, members
     * are expected to refuse its connections, which needs no warning. Called before {@link #start}.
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

    /** Returns whether this transport refuses every connection without TLS. */
    default boolean requiresTls() {
        return false;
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
     * Returns whether a frame to or from a peer was recently dropped for its size. {@link #problems} should then name
     * the limit that is needed. It must not block.
     */
    default boolean dropsLargeFrames() {
        return false;
    }

    /**
     * Returns whether the node may run a fast fsync on the thread that calls the {@link Receiver}. This blocks the
     * thread for a fraction of a millisecond, and saves a thread switch. Return true only if the transport owns that
     * thread. Called once.
     */
    default boolean lendsThreads() {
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

    /** Stops delivery and releases sockets and threads within a few seconds. Idempotent. */
    @Override
    void close();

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
         * The node then stops. Any thread may call this method, repeatedly. Must not block or throw. A transport that
         * cannot detect copies never calls it.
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
