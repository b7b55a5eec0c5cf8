// SPDX-License-Identifier: Apache-2.0
package io.paxos.beat;

import io.paxos.message.Claim;
import io.paxos.message.FrameCodec;
import io.paxos.message.Message;
import io.paxos.model.NodeId;
import io.paxos.protocol.HostView;
import io.paxos.protocol.Timing;
import io.paxos.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Exchanges claims with the hosts that share a group with this one. The work follows the changes of claims and of
 * hosts, so a replica whose claim stays the same costs nothing. Thread-safe.
 */
public final class HostBeats {
    /** With more replicas, a wrong suspicion causes many elections. So a connected host gets a longer timeout. */
    private static final int FEW_REPLICAS_MAX = 64;

    /** A beat and its receiver. */
    public record Addressed(NodeId to, Message.Beat beat) {}

    private record Local(List<NodeId> peers, Runnable onChange) {}

    private final Timing timing;
    private final Transport transport;
    private final long process;
    private final Map<NodeId, BeatLink> links = new TreeMap<>();
    private final Map<Integer, Local> replicas = new TreeMap<>();
    private long nowMillis;
    private volatile HostView.Load load = HostView.Load.LIGHT;

    /** The number of the process must differ at each start, and must not be 0. */
    public HostBeats(Timing timing, Transport transport, long process) {
        this.timing = timing;
        this.transport = transport;
        this.process = process;
    }

    /**
     * Reports a claim to these hosts, and withdraws the group's claim from all others.
     *
     * @param onChange runs when the group's {@link #view} may have changed; must not block
     */
    synchronized void publish(int group, Claim claim, List<NodeId> peers, Runnable onChange) {
        Local before = peers.isEmpty() ? replicas.remove(group) : replicas.put(group, new Local(peers, onChange));
        for (NodeId former : before == null ? List.<NodeId>of() : before.peers) {
            if (!peers.contains(former)) {
                linkTo(former).outgoing.put(new Claim.OfGroup(group, Claim.NONE));
            }
        }
        var ofGroup = new Claim.OfGroup(group, claim);
        peers.forEach(peer -> linkTo(peer).outgoing.put(ofGroup));
    }

    private BeatLink linkTo(NodeId peer) {
        return links.computeIfAbsent(peer, absent -> new BeatLink(process));
    }

    /** Group 0 needs no permit, so that other groups cannot stall the placement. */
    synchronized HostView view(int group, List<NodeId> peers, List<NodeId> leaderOrder) {
        SortedMap<NodeId, Claim> claims = new TreeMap<>();
        boolean hasOldHost = false;
        for (NodeId peer : peers) {
            BeatLink link = linkTo(peer);
            hasOldHost |= link.state() == BeatLink.State.OLD;
            Claim claim = link.claimOf(group);
            if (claim != null) {
                claims.put(peer, claim);
            }
        }
        return new HostView(claims, hasOldHost, load, leaderOrder, group != 0);
    }

    /** Returns the highest load of this host and its live peers. */
    public HostView.Load load() {
        return load;
    }

    public synchronized void receive(NodeId from, long boot, Message.Beat beat) {
        linkTo(from).receive(beat, boot, nowMillis, group -> {
            Local replica = replicas.get(group);
            if (replica != null) {
                replica.onChange.run();
            }
        });
    }

    /**
     * Judges the peers, and returns the beats to send.
     *
     * @param millis a monotonic time that omits pauses of this process
     * @param ofThreads the load of this host, without that of its links
     */
    public synchronized List<Addressed> poll(long millis, HostView.Load ofThreads) {
        nowMillis = millis;
        Set<NodeId> backlogged = transport.backloggedPeers();
        HostView.Load own = backlogged.isEmpty() ? ofThreads : new HostView.Load(ofThreads.isCrowded(), true);
        updateLoad(own);
        List<Addressed> due = new ArrayList<>();
        links.forEach((peer, link) -> {
            boolean isReachable = transport.isReachable(peer);
            boolean isOld = isReachable && transport.frameVersion(peer) < FrameCodec.HOST_VERSION;
            if (backlogged.contains(peer)) {
                link.onBacklog(millis);
            }
            if (link.updateState(isOld, timeoutMillis(isReachable), millis)) {
                replicas.values().stream()
                        .filter(replica -> replica.peers.contains(peer))
                        .forEach(replica -> replica.onChange.run());
            }
            if (isReachable && !isOld) {
                link.poll(timing, own, millis).forEach(beat -> due.add(new Addressed(peer, beat)));
            }
        });
        return due;
    }

    private void updateLoad(HostView.Load own) {
        boolean isCrowded = own.isCrowded();
        boolean isLagging = own.isLagging();
        for (BeatLink link : links.values()) {
            isCrowded |= link.load().isCrowded();
            isLagging |= link.load().isLagging();
        }
        if (isCrowded != load.isCrowded() || isLagging != load.isLagging()) {
            load = new HostView.Load(isCrowded, isLagging);
        }
    }

    private long timeoutMillis(boolean isConnected) {
        if (!isConnected) {
            return timing.electionTimeoutMinMillis();
        }
        boolean hasMany = replicas.size() > FEW_REPLICAS_MAX || load.isCrowded();
        return load.stretch(hasMany ? 2 * timing.electionTimeoutMaxMillis() : timing.electionTimeoutMinMillis());
    }
}
