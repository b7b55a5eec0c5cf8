// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.ControlFrame.Reason;
import io.paxos.transport.netty.ControlFrame.Refusal;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Admits at most one inbound connection per peer, and detects peers that run on a copied data directory. Thread-safe.
 *
 * <p>A connection begins with a hello that identifies its sender. A <em>member</em> is a node id with an
 * <em>incarnation</em>, which identifies the data directory. <em>Boot</em> counts the starts from that directory, and
 * <em>run</em> is a random number per process.
 *
 * <p>Cluster, node ids, group and frame versions must match. This class then compares the hello with the last admitted
 * one of that node. Admitting a connection closes the previous one.
 * <pre>
 * first hello of the node                admitted
 * same member, higher boot               admitted: a restart
 * same member, same boot, same run       admitted: the process reconnects
 * same member, same boot, another run    refused: a node never repeats a boot number, so this is a copy
 * same member, lower boot                refused: an older copy
 * another incarnation of the node        refused while the previous connection is alive
 * </pre>
 *
 * <p>A connection is alive if it is open and delivered bytes within {@code deadPeerMillis}. Without this limit, the
 * half-open connection of a machine that lost power could keep out its replacement. The entries exist only in memory,
 * so a restart forgets them.
 */
final class PeerRegistry {

    /** An admitted connection, which a newer one can replace. */
    interface AdmittedConnection {
        boolean isAlive();

        /** Returns the remote address for messages. */
        String remote();

        ConnectionSecurity security();

        void displace();
    }

    private record Registration(
            MemberId member,
            long boot,
            long run,
            String remote,
            @Nullable AdmittedConnection connection) {

        boolean isAlive() {
            return connection != null && connection.isAlive();
        }

        boolean isAnotherProcess(HandshakeInfo greeting) {
            return boot == greeting.boot() && run != greeting.run();
        }
    }

    private final HandshakeInfo self;
    private final Set<NodeId> peers;
    private final Map<NodeId, Registration> registrations = new TreeMap<>();

    PeerRegistry(HandshakeInfo self, Set<NodeId> peers) {
        this.self = self;
        this.peers = peers;
    }

    /** Admits the connection and returns null, or returns the reason for refusing it. */
    @Nullable
    Refusal admit(HandshakeInfo hello, AdmittedConnection newcomer) {
        Refusal refusal = refusalIfIncompatible(hello);
        if (refusal != null) {
            return refusal;
        }
        NodeId node = hello.self().node();
        Registration old;
        synchronized (registrations) {
            old = registrations.get(node);
            refusal = old == null ? null : refusalIfConflicting(hello, newcomer.remote(), old);
            if (refusal != null) {
                return refusal;
            }
            registrations.put(
                    node, new Registration(hello.self(), hello.boot(), hello.run(), newcomer.remote(), newcomer));
        }
        if (old != null && old.connection() != null) {
            old.connection().displace();
        }
        return null;
    }

    /**
     * Checks that a welcome comes from the wanted node and not from a copy. Returns null if it does.
     *
     * @param remoteAddress the remote address for messages
     */
    @Nullable
    Refusal verify(HandshakeInfo answer, NodeId wanted, String remoteAddress) {
        if (!answer.self().node().equals(wanted) && answer.cluster().equals(self.cluster())) {
            return new Refusal(Reason.WRONG_NODE, "wanted " + wanted + ", but " + answer.self() + " answered");
        }
        Refusal refusal = refusalIfIncompatible(answer);
        if (refusal != null) {
            return refusal;
        }
        synchronized (registrations) {
            Registration known = registrations.get(wanted);
            if (known == null || !known.member().equals(answer.self())) {
                return null;
            }
            return refusalIfCopy(answer, remoteAddress, known);
        }
    }

    /** Records that the connection closed. The peer's identity stays registered. */
    void leave(NodeId node, AdmittedConnection connection) {
        synchronized (registrations) {
            registrations.computeIfPresent(
                    node,
                    (unused, known) -> known.connection() == connection
                            ? new Registration(known.member(), known.boot(), known.run(), known.remote(), null)
                            : known);
        }
    }

    /** Returns the protection of the peer's inbound connection. */
    ConnectionSecurity security(NodeId node) {
        synchronized (registrations) {
            Registration known = registrations.get(node);
            AdmittedConnection connection = known == null ? null : known.connection();
            return connection == null ? ConnectionSecurity.NOT_CONNECTED : connection.security();
        }
    }

    private @Nullable Refusal refusalIfIncompatible(HandshakeInfo theirs) {
        if (!theirs.cluster().equals(self.cluster())) {
            return new Refusal(
                    Reason.OTHER_CLUSTER,
                    "cluster " + theirs.cluster() + " of " + theirs.self() + " is not cluster " + self.cluster()
                            + " of " + self.self());
        }
        if (!theirs.other().equals(self.self().node())) {
            return new Refusal(
                    Reason.WRONG_NODE, theirs.self() + " wants " + theirs.other() + ", but this is " + self.self());
        }
        if (!peers.contains(theirs.self().node())) {
            return new Refusal(
                    Reason.UNKNOWN_NODE,
                    theirs.self() + " is not among the peers of " + self.self() + ", which are " + peers);
        }
        if (theirs.group() != self.group()) {
            return new Refusal(
                    Reason.OTHER_GROUP,
                    "group " + theirs.group() + " of " + theirs.self() + " is not group " + self.group() + " of "
                            + self.self());
        }
        if (theirs.wireVersionMin() > self.wireVersionMax() || theirs.wireVersionMax() < self.wireVersionMin()) {
            return new Refusal(
                    Reason.WIRE_VERSION,
                    theirs.self() + " reads frames of versions " + theirs.wireVersionMin() + ".."
                            + theirs.wireVersionMax() + ", " + self.self() + " of " + self.wireVersionMin() + ".."
                            + self.wireVersionMax());
        }
        return null;
    }

    private static @Nullable Refusal refusalIfConflicting(HandshakeInfo hello, String from, Registration known) {
        if (!known.member().equals(hello.self())) {
            return known.isAlive()
                    ? new Refusal(
                            Reason.OTHER_INCARNATION,
                            hello.self() + " comes from " + from + " while " + known.member() + " is connected from "
                                    + known.remote() + ": two processes run as "
                                    + hello.self().node())
                    : null;
        }
        return refusalIfCopy(hello, from, known);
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
