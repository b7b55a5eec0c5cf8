// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Remembers where this node has reached each member, and exchanges these addresses with other members.
 *
 * <p>Suppose B moves, and later C. Neither has the other's new address in its configuration, but both have reached A. A
 * node that cannot reach a member therefore asks the reachable ones in turn. If A moves last, its configuration is
 * outdated for both. So the addresses are also stored in the data directory.
 *
 * <p>The log cannot serve this purpose before the first membership change, because the first release cannot read
 * addresses in it. Safety never depends on an address. Used only by the driver's thread.
 */
final class KnownAddresses {

    private final DriverPorts ports;
    private final BiConsumer<NodeId, Message> outbox;
    private final long askIntervalMillis;
    private final Map<NodeId, MemberAddress> known = new TreeMap<>();
    private Map<NodeId, String> hints = Map.of();
    private boolean hasUnstoredChanges;
    private long askAtMillis = Long.MIN_VALUE;
    private int requestCount;

    KnownAddresses(DriverPorts ports, BiConsumer<NodeId, Message> outbox, Timing timing) {
        this.ports = ports;
        this.outbox = outbox;
        this.askIntervalMillis = timing.electionTimeoutMinMillis();
        ports.peers().storedAddresses().forEach(stored -> known.put(stored.node(), stored));
    }

    /** Records an open connection. It is better evidence than any report of another member. */
    void onConnected(MemberAddress peer) {
        if (peer.address().isEmpty()) {
            hasUnstoredChanges |= known.remove(peer.node()) != null;
        } else {
            hasUnstoredChanges |= !peer.equals(known.put(peer.node(), peer));
        }
    }

    /** Accepts the newer addresses of members that this node cannot reach, and replies on request. */
    void onAddresses(NodeId from, Message.Addresses message, Membership membership, List<NodeId> others) {
        for (MemberAddress reported : message.known()) {
            boolean isNeeded = others.contains(reported.node()) && !ports.isReachable(reported.node());
            if (isNeeded && !reported.address().isEmpty() && isNewer(reported, membership)) {
                known.put(reported.node(), reported);
                hasUnstoredChanges = true;
            }
        }
        if (message.wantsReply() && !known.isEmpty()) {
            outbox.accept(from, new Message.Addresses(List.copyOf(known.values()), false));
        }
    }

    /** The boots of two directories cannot be compared, so the directory with the vote wins. */
    private boolean isNewer(MemberAddress reported, Membership membership) {
        MemberAddress old = known.get(reported.node());
        if (old == null) {
            return true;
        }
        return old.member().equals(reported.member())
                ? reported.boot() > old.boot()
                : membership.isVoter(reported.member());
    }

    /**
     * Passes changes to the transport and the disk, and asks for addresses if a member is unreachable.
     *
     * @param others the other members
     */
    void onTime(long nowMillis, List<NodeId> others) {
        if (!known.isEmpty()) {
            hasUnstoredChanges |= known.keySet().retainAll(others);
        }
        if (hasUnstoredChanges || hints.size() != known.size()) {
            publishHints();
        }
        if (hasUnstoredChanges) {
            hasUnstoredChanges = false;
            ports.peers().storeAddresses(List.copyOf(known.values()));
        }
        if (nowMillis >= askAtMillis) {
            askIfNeeded(nowMillis, others);
        }
    }

    private void publishHints() {
        Map<NodeId, String> latest = new TreeMap<>();
        known.forEach((node, each) -> latest.put(node, each.address()));
        if (!latest.equals(hints)) {
            hints = latest;
            ports.peers().setAddressHints(latest);
        }
    }

    private void askIfNeeded(long nowMillis, List<NodeId> others) {
        List<NodeId> reachable = new ArrayList<>(others);
        reachable.removeIf(other -> !ports.isReachable(other));
        if (!reachable.isEmpty() && reachable.size() < others.size()) {
            askAtMillis = nowMillis + askIntervalMillis;
            NodeId asked = reachable.get(Math.floorMod(requestCount++, reachable.size()));
            outbox.accept(asked, new Message.Addresses(List.copyOf(known.values()), true));
        }
    }

    /** Returns the newest known address of each other member. The map is never modified. */
    Map<NodeId, String> hints() {
        return hints;
    }
}
