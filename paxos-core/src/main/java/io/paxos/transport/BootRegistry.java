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
     * @param startId distinguishes two starts with the same boot number; unique within the network
     */
    record TransportStart(Introduction introduction, long startId) {}

    private final NodeId owner;
    private final Map<NodeId, TransportStart> latestStarts = new ConcurrentHashMap<>();

    BootRegistry(NodeId owner) {
        this.owner = owner;
    }

    /** Returns a refusal if the peer runs on a copied directory. Otherwise remembers the peer and returns null. */
    @Nullable
    CopyRefusal admit(TransportStart peer) {
        TransportStart known = latestStarts.get(peer.introduction().self().node());
        return known != null && known.startId() == peer.startId() ? null : admitNew(peer);
    }

    private synchronized @Nullable CopyRefusal admitNew(TransportStart peer) {
        MemberId member = peer.introduction().self();
        long boot = peer.introduction().boot();
        TransportStart known = latestStarts.getOrDefault(member.node(), peer);
        long knownBoot = known.introduction().boot();
        if (known.startId() == peer.startId() || !known.introduction().self().equals(member) || boot > knownBoot) {
            latestStarts.put(member.node(), peer);
            return null;
        }
        return new CopyRefusal(
                owner,
                boot == knownBoot ? CopyRefusal.Why.SAME_BOOT : CopyRefusal.Why.NEWER_BOOT,
                member + " has boot " + boot + ", but an earlier start in this network had boot " + knownBoot);
    }
}
