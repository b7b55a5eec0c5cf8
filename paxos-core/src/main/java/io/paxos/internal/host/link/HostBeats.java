// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges claims with the hosts that share a group with this one. The work follows the changes of claims and of
 * hosts, so a replica whose claim stays the same costs nothing. Thread-safe.
 *
 * <p>A replica sends its claim to the voters that it knows. Suppose that A is down while D and E replace B and C. After
 * its restart, A claims only to B and C, so D and E would continue to sleep without it. A's host therefore answers the
 * idle claim of an unknown voter with a <em>notice</em>: a suspended claim. The leader then sends heartbeats again.
 */
public final class HostBeats {
    /** With more replicas, a wrong suspicion causes many elections. So a connected host gets a longer timeout. */
    private static final int FEW_REPLICAS_MAX = 64;

    /** Recording the time wakes dormant voters. Their leader does it as rarely as a host with this many replicas. */
    private static final int DORMANT_PEER_REPLICAS_MIN = 1_800;

    /** A beat and its receiver. */
    public record Addressed(NodeId to, Message.Beat beat) {}

    private record Local(List<NodeId> peers, Runnable onChange) {}

    private final Timing timing;
    private final Transport transport;
    private final long process;
    private final Map<NodeId, BeatLink> links = new TreeMap<>();
    private final Map<Integer, Local> replicas = new TreeMap<>();

    /** The incarnation of each running replica, even if it has no vote. */
    private final Map<Integer, Incarnation> running = new TreeMap<>();

    /** The groups whose claim belongs to a dormant replica. */
    private final Set<Integer> dormant = new TreeSet<>();

    /** The groups whose replica starts, and has not replaced its dormant claim yet. */
    private final Set<Integer> waking = new TreeSet<>();

    /** What the next or current start of a replica learns about its dormant time. */
    private final Map<Integer, HostView.DormantTime> dormantTimes = new TreeMap<>();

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
        if (dormant.contains(group)) {
            return; // The replica is closing. A gap between its claim and the dormant one would wake its peers.
        }
        waking.remove(group);
        Local before = peers.isEmpty() ? replicas.remove(group) : replicas.put(group, new Local(peers, onChange));
        for (NodeId former : before == null ? List.<NodeId>of() : before.peers) {
            if (!peers.contains(former)) {
                linkTo(former).outgoing.put(new Claim.OfGroup(group, Claim.NONE));
            }
        }
        var ofGroup = new Claim.OfGroup(group, claim);
        peers.forEach(peer -> linkTo(peer).outgoing.put(ofGroup));
        if (before == null || !before.peers.equals(peers)) {
            updateNotices(group);
        }
    }

    /**
     * Claims for a replica that does not run, until {@link #endDormantClaim}.
     *
     * @param wake runs when another voter is active, or knows more of the log; must not block
     */
    public synchronized void beginDormantClaim(int group, Claim claim, List<NodeId> peers, Runnable wake) {
        Runnable onChange = () -> {
            for (NodeId peer : peers) {
                Claim other = linkTo(peer).claimOf(group);
                if (other != null && (other.isActive() || other.knownChosen() > claim.knownChosen())) {
                    wake.run();
                }
            }
        };
        publish(group, claim, peers, onChange);
        dormant.add(group);
        dormantTimes.remove(group);
        onChange.run();
    }

    /**
     * Keeps the dormant claim until the replica publishes its own. Without a claim, its peers would pass it over in
     * their election, even if it is the preferred leader.
     */
    public synchronized void beginWake(int group, HostView.DormantTime time) {
        if (dormant.remove(group)) {
            dormantTimes.put(group, time);
            replicas.computeIfPresent(group, (_, local) -> new Local(local.peers, () -> {}));
            waking.add(group);
        }
    }

    /** Withdraws the dormant claim, unless the replica has replaced it. Idempotent. */
    public synchronized void endDormantClaim(int group, HostView.DormantTime time) {
        beginWake(group, time); // After a failed close, no wake has begun.
        if (waking.contains(group)) {
            publish(group, Claim.NONE, List.of(), () -> {});
        }
    }

    /** Sets what the group's next start learns, although this process has no dormant claim for it. */
    public synchronized void setDormantTime(int group, HostView.DormantTime time) {
        dormantTimes.put(group, time);
    }

    /**
     * Records that the group's replica runs. Call it after the first {@link #publish}.
     *
     * @param directory null if the replica has ended or hangs
     */
    synchronized void setRunning(int group, @Nullable Incarnation directory) {
        if (directory == null) {
            running.remove(group);
        } else {
            running.put(group, directory);
        }
        updateNotices(group);
    }

    private void updateNotices(int group) {
        links.forEach((peer, link) -> updateNotice(peer, link, group));
    }

    private void updateNotice(NodeId peer, BeatLink link, int group) {
        Local replica = replicas.get(group);
        Incarnation directory = running.get(group);
        if (replica != null && replica.peers.contains(peer)) {
            link.noticedGroups.remove(group); // the replica's claim has replaced the notice
        } else if (directory != null && link.isIdle(group)) {
            if (link.noticedGroups.add(group)) {
                link.outgoing.put(
                        new Claim.OfGroup(group, new Claim(Claim.State.SUSPENDED, directory, Ballot.NONE, 0)));
            }
        } else if (link.noticedGroups.remove(group)) {
            link.outgoing.put(new Claim.OfGroup(group, Claim.NONE));
        }
    }

    private BeatLink linkTo(NodeId peer) {
        return links.computeIfAbsent(peer, absent -> new BeatLink(process));
    }

    /** Group 0 needs no permit, so that other groups cannot stall the placement. */
    public synchronized HostView view(int group, List<NodeId> peers, List<NodeId> leaderOrder) {
        SortedMap<NodeId, Claim> claims = new TreeMap<>();
        for (NodeId peer : peers) {
            BeatLink link = linkTo(peer);
            Claim claim = link.claimOf(group);
            if (claim != null) {
                claims.put(peer, claim);
            }
        }
        int replicasMin = claims.values().stream().anyMatch(Claim::isDormant) ? DORMANT_PEER_REPLICAS_MIN : 0;
        long unrecordedMillisMax =
                HostView.unrecordedMillisMaxOf(group, Math.max(replicasMin, running.size() + dormant.size()));
        return new HostView(claims, false, load, leaderOrder, group != 0, unrecordedMillisMax, dormantTimes.get(group));
    }

    /** Returns the highest load of this host and its live peers. */
    public HostView.Load load() {
        return load;
    }

    public synchronized void receive(NodeId from, long boot, Message.Beat beat) {
        BeatLink link = linkTo(from);
        link.receive(beat, boot, nowMillis, group -> {
            updateNotice(from, link, group);
            Local replica = replicas.get(group);
            if (replica != null) {
                replica.onChange.run();
            }
        });
    }

    /** Withdraws the claims of an ended process at once. Returns false if the peer has started again since. */
    synchronized boolean onPeerEnded(NodeId peer, long boot) {
        BeatLink link = links.get(peer);
        boolean isCurrent = link == null || link.onEnded(boot);
        if (link != null && isCurrent && link.updateState(timeoutMillis(false), nowMillis)) {
            notifyReplicasOf(peer);
        }
        return isCurrent;
    }

    private void notifyReplicasOf(NodeId peer) {
        replicas.values().stream()
                .filter(replica -> replica.peers.contains(peer))
                .forEach(replica -> replica.onChange.run());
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
        Map<NodeId, Duration> congested = transport.congestedPeers();
        HostView.Load own = backlogged.isEmpty() ? ofThreads : new HostView.Load(ofThreads.isCrowded(), true);
        updateLoad(own);
        List<Addressed> due = new ArrayList<>();
        links.forEach((peer, link) -> {
            boolean isReachable = transport.isReachable(peer);
            if (backlogged.contains(peer)) {
                link.onBacklog(millis);
            }
            long delayMillis = Backlog.boundedMillis(congested.getOrDefault(peer, Duration.ZERO));
            if (link.updateState(Math.max(timeoutMillis(isReachable), delayMillis), millis)) {
                notifyReplicasOf(peer);
            }
            if (isReachable) {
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
