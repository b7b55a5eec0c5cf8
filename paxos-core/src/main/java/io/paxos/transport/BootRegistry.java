// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest start of each peer of one {@link InProcessTransport}. The boot number counts the starts on a
 * node's directory. A repeated or lower number therefore reveals a copied or restored directory. Thread-safe.
 */
final class BootRegistry {

    /**
     * One start of a transport.
     *
     * @param run distinguishes two starts with the same boot number; unique within the network
     */
    record TransportStart(Introduction introduction, long run) {}

    private final NodeId owner;
    private final Map<NodeId, TransportStart> latest = new ConcurrentHashMap<>();

    BootRegistry(NodeId owner) {
        this.owner = owner;
    }

    /** Returns a refusal if the peer runs on a copied directory. Otherwise remembers the peer and returns null. */
    @Nullable
    CopyRefusal admit(TransportStart peer) {
        TransportStart known = latest.get(peer.introduction().self().node());
        return known != null && known.run() == peer.run() ? null : admitNew(peer);
    }

    private synchronized @Nullable CopyRefusal admitNew(TransportStart peer) {
        MemberId member = peer.introduction().self();
        long boot = peer.introduction().boot();
        TransportStart known = latest.getOrDefault(member.node(), peer);
        long knownBoot = known.introduction().boot();
        if (known.run() == peer.run() || !known.introduction().self().equals(member) || boot > knownBoot) {
            latest.put(member.node(), peer);
            return null;
        }
        return new CopyRefusal(
                owner,
                boot == knownBoot ? CopyRefusal.Why.SAME_BOOT : CopyRefusal.Why.NEWER_BOOT,
                member + " has boot " + boot + ", but an earlier start in this network had boot " + knownBoot);
    }
}
