// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.member.ControlFrame.Reason;
import io.paxos.transport.netty.internal.member.ControlFrame.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Admits at most one inbound connection per peer, and detects peers that run on a copied data directory. Thread-safe.
 *
 * <p>A connection begins with a hello that identifies its sender. A <em>member</em> is a node id with an
 * <em>incarnation</em>, which identifies the data directory. <em>Boot</em> counts the starts from that directory, and
 * <em>run</em> is a random number per process.
 *
 * <p>Cluster, node ids, consensus group and frame versions must match. This class then compares the hello with the last
 * admitted one of that node. Admitting a connection closes the previous one.
 * <pre>
 * first hello of the node                admitted
 * same member, higher boot               admitted: a restart
 * same member, same boot, same run       admitted: the process reconnects
 * same member, same boot, another run    refused: a node never repeats a boot number, so this is a copy
 * same member, lower boot                refused: an older copy
 * another incarnation of the node        admitted only if it is a voter, or the previous connection is not alive
 * </pre>
 *
 * <p>A process that must still check the age of its directory may be an old copy, which then sends nothing. It must not
 * use up a boot number of the original. So its entry is <em>tentative</em>: it refuses no other process, and ends with
 * the connection.
 *
 * <p>A node that the {@link PeerDirectory} does not know is admitted only if it reports that its own log lists it as a
 * member. Suppose that A was down while D replaced B. A does not know D, but D may be the only node from which A can
 * learn of the change. An unknown node has an entry only while it is connected.
 *
 * <p>A connection is alive if it is open and delivered bytes within {@code deadPeerMillis}. Without this time limit,
 * the half-open connection of a machine that lost power could keep out its replacement. The entries exist only in
 * memory, so a restart forgets them.
 */
public final class PeerRegistry {

    /** Maximum number of connected unknown nodes. It exceeds the size of the largest membership. */
    public static final int UNKNOWN_NODES_MAX = 128;

    /** An admitted connection, which a newer one can replace. */
    interface AdmittedConnection {
        boolean isAlive();

        /** See {@link BacklogDetector}. */
        default boolean hasBacklog() {
            return false;
        }

        /** Returns whether the peer was asked to check the age of its directory, and has sent nothing since. */
        default boolean isTentative() {
            return false;
        }

        /** Ends {@link #isTentative}. */
        default void confirm() {}

        /** Returns the remote address for log and error messages. */
        String remote();

        ConnectionSecurity security();

        void displace();
    }

    /** @param before the node's last entry that was not tentative, without its connection */
    private record Registration(
            MemberId member,
            long boot,
            long run,
            String remote,
            @Nullable AdmittedConnection connection,
            @Nullable Registration before) {

        boolean isTentative() {
            return connection != null && connection.isTentative();
        }

        /** Returns what remains when the connection has closed. */
        @Nullable
        Registration closed() {
            return isTentative() ? before : new Registration(member, boot, run, remote, null, null);
        }

        boolean isAlive() {
            return connection != null && connection.isAlive();
        }

        boolean isAnotherProcess(HandshakeInfo greeting) {
            return boot == greeting.boot() && run != greeting.run();
        }
    }

    private final HandshakeInfo ownGreeting;
    private final PeerDirectory directory;
    private final Map<NodeId, Registration> registrations = new TreeMap<>();
    private final Set<NodeId> reportedJoiners = new TreeSet<>();

    public PeerRegistry(HandshakeInfo ownGreeting, PeerDirectory directory) {
        this.ownGreeting = ownGreeting;
        this.directory = directory;
    }

    /** Admits the connection and returns null, or returns the reason for refusing it. */
    @Nullable
    Refusal admit(HandshakeInfo hello, AdmittedConnection newcomer) {
        NodeId node = hello.self().node();
        boolean claimsMembership = hello.announcement().status() == Announcement.SenderStatus.LISTED
                && !node.equals(ownGreeting.self().node());
        Refusal refusal = refusalIfIncompatible(hello, claimsMembership || directory.isKnown(node));
        if (refusal != null) {
            return refusal;
        }
        Registration old;
        synchronized (this) {
            old = registrations.get(node);
            refusal = old == null ? refusalIfFull(node) : refusalIfConflicting(hello, newcomer.remote(), old);
            if (refusal != null) {
                return refusal;
            }
            Registration before = old == null ? null : old.closed();
            registrations.put(
                    node,
                    new Registration(hello.self(), hello.boot(), hello.run(), newcomer.remote(), newcomer, before));
        }
        if (old != null && old.connection() != null) {
            old.connection().displace();
        }
        return null;
    }

    /**
     * Checks the answer to this node's own hello. The answer must come from the expected node, and pass the same
     * identity checks as a hello. Returns null if it does, or else the refusal.
     *
     * @param remoteAddress the remote address for log and error messages
     */
    @Nullable
    Refusal verify(HandshakeInfo answer, NodeId expectedNode, String remoteAddress) {
        if (!answer.self().node().equals(expectedNode) && answer.cluster().equals(ownGreeting.cluster())) {
            return new Refusal(Reason.WRONG_NODE, "wanted " + expectedNode + ", but " + answer.self() + " answered");
        }
        Refusal refusal = refusalIfIncompatible(answer, true);
        if (refusal != null) {
            return refusal;
        }
        synchronized (this) {
            Registration known = registrations.get(expectedNode);
            return known == null ? null : refusalIfConflicting(answer, remoteAddress, known);
        }
    }

    /** Confirms a tentative connection before its first frame. Returns false if another one has displaced it. */
    @SuppressWarnings("ReferenceEquality") // A connection is its identity.
    synchronized boolean confirm(NodeId node, AdmittedConnection connection) {
        Registration known = registrations.get(node);
        boolean isCurrent = known != null && known.connection() == connection;
        if (isCurrent) {
            connection.confirm();
        }
        return isCurrent;
    }

    /** Records that the connection closed. The peer's identity stays registered. */
    @SuppressWarnings("ReferenceEquality") // A connection is its identity.
    synchronized void onConnectionClosed(NodeId node, AdmittedConnection connection) {
        registrations.computeIfPresent(node, (_, known) -> known.connection() == connection ? known.closed() : known);
    }

    /** Removes the entries of unknown nodes that are not connected. */
    synchronized void forgetUnknownNodes() {
        registrations
                .values()
                .removeIf(known -> known.connection() == null
                        && !directory.isKnown(known.member().node()));
    }

    synchronized List<NodeId> connectedNodes() {
        return registrations.values().stream()
                .filter(known -> known.connection() != null)
                .map(known -> known.member().node())
                .toList();
    }

    /**
     * Records a node that waits to be added as a member, so that the caller logs it only once. Returns false if the
     * node is already recorded, or if {@link #UNKNOWN_NODES_MAX} nodes are.
     */
    synchronized boolean noteJoiner(NodeId node) {
        reportedJoiners.removeIf(directory::isKnown);
        return reportedJoiners.size() < UNKNOWN_NODES_MAX && reportedJoiners.add(node);
    }

    /** Returns whether the peer's inbound connection uses TLS. */
    public synchronized ConnectionSecurity security(NodeId node) {
        Registration known = registrations.get(node);
        AdmittedConnection connection = known == null ? null : known.connection();
        return connection == null ? ConnectionSecurity.NOT_CONNECTED : connection.security();
    }

    /** Returns the peers whose inbound connection has a backlog. */
    public Set<NodeId> backloggedPeers() {
        Set<NodeId> peers = new TreeSet<>();
        synchronized (this) {
            registrations.forEach((node, known) -> {
                AdmittedConnection connection = known.connection();
                if (connection != null && connection.hasBacklog()) {
                    peers.add(node);
                }
            });
        }
        return peers;
    }

    private @Nullable Refusal refusalIfIncompatible(HandshakeInfo theirs, boolean isPeer) {
        if (!theirs.cluster().equals(ownGreeting.cluster())) {
            return new Refusal(
                    Reason.OTHER_CLUSTER,
                    "cluster " + theirs.cluster() + " of " + theirs.self() + " is not cluster " + ownGreeting.cluster()
                            + " of " + ownGreeting.self());
        }
        if (!theirs.other().equals(ownGreeting.self().node())) {
            return new Refusal(
                    Reason.WRONG_NODE,
                    theirs.self() + " wants " + theirs.other() + ", but this is " + ownGreeting.self());
        }
        if (!isPeer) {
            return new Refusal(
                    Reason.UNKNOWN_NODE,
                    theirs.self() + " is not among the peers of " + ownGreeting.self() + ", which are "
                            + directory.activePeers());
        }
        if ((theirs.group() == HandshakeInfo.ALL_GROUPS) != (ownGreeting.group() == HandshakeInfo.ALL_GROUPS)) {
            boolean isHost = ownGreeting.group() == HandshakeInfo.ALL_GROUPS;
            return new Refusal(
                    Reason.OTHER_GROUP,
                    (isHost ? ownGreeting : theirs).self() + " runs groups, but "
                            + (isHost ? theirs : ownGreeting).self()
                            + " runs one log; start all of them with --groups, or none");
        }
        if (theirs.group() != ownGreeting.group()) {
            return new Refusal(
                    Reason.OTHER_GROUP,
                    "group " + theirs.group() + " of " + theirs.self() + " is not group " + ownGreeting.group() + " of "
                            + ownGreeting.self());
        }
        if (theirs.wireVersionMax() < ownGreeting.wireVersionMin()) {
            return new Refusal(
                    Reason.WIRE_VERSION,
                    theirs.self() + " runs a version before 0.6.0, which cannot work with " + ownGreeting.self()
                            + ". Upgrade all nodes to 0.6.0 first, or stop all nodes for the upgrade");
        }
        if (theirs.wireVersionMin() > ownGreeting.wireVersionMax()) {
            return new Refusal(
                    Reason.WIRE_VERSION,
                    theirs.self() + " reads frames of versions " + theirs.wireVersionMin() + ".."
                            + theirs.wireVersionMax() + ", " + ownGreeting.self() + " of "
                            + ownGreeting.wireVersionMin() + ".."
                            + ownGreeting.wireVersionMax());
        }
        return null;
    }

    private @Nullable Refusal refusalIfFull(NodeId node) {
        long unknownNodes = registrations.keySet().stream()
                .filter(other -> !directory.isKnown(other))
                .count();
        return directory.isKnown(node) || unknownNodes < UNKNOWN_NODES_MAX
                ? null
                : new Refusal(
                        Reason.UNKNOWN_NODE,
                        ownGreeting.self() + " is already connected to " + unknownNodes + " unknown nodes");
    }

    private @Nullable Refusal refusalIfConflicting(HandshakeInfo hello, String from, Registration known) {
        if (!known.member().equals(hello.self())) {
            return known.isAlive() && !directory.isVoter(hello.self())
                    ? new Refusal(
                            Reason.OTHER_INCARNATION,
                            hello.self() + " comes from " + from + " while " + known.member() + " is connected from "
                                    + known.remote() + ": two processes run as "
                                    + hello.self().node())
                    : null;
        }
        Registration proven = known.isTentative() ? known.before() : known;
        return proven == null || !proven.member().equals(hello.self()) ? null : refusalIfCopy(hello, from, proven);
    }

    private static @Nullable Refusal refusalIfCopy(HandshakeInfo theirs, String from, Registration known) {
        if (theirs.boot() < known.boot()) {
            return new Refusal(
                    Reason.OLD_BOOT,
                    theirs.self() + " is at " + from + " with boot " + theirs.boot() + ", but was seen at "
                            + known.remote() + " with boot " + known.boot());
        }
        return known.isAnotherProcess(theirs)
                ? new Refusal(
                        Reason.SAME_BOOT_TWICE,
                        theirs.self() + " is at " + from + " with boot " + theirs.boot()
                                + ", with which another process " + (known.isAlive() ? "is" : "was")
                                + " connected from "
                                + known.remote())
                : null;
    }
}
