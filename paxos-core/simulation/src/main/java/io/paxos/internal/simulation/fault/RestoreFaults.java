// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.client.OpenVotes;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;
import io.paxos.simulation.Workload;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link FaultClass#RESTORES}. It copies directories during the faults, and restores a new cluster from each
 * copy at the end of the run.
 *
 * <p>The old cluster continues unchanged after a copy. Its log then shows the outcome of the votes that were open.
 *
 * <p>One copy is made at a random time. Another is made when a node holds a vote for an earlier leader. Such moments
 * are short, so a random time would rarely hit one.
 */
public final class RestoreFaults {

    private static final int BACKUP_ONE_IN = 3;

    private final SimulatedCluster cluster;
    private final Workload<?, ?, ?> workload;
    private final long seed;
    private final SplittableRandom random;
    private final OldCluster old = new OldCluster();
    private final Map<NodeId, OpenVotes> openVotes = new TreeMap<>();
    private @Nullable Survivor atRandomTime;
    private @Nullable Survivor withStaleVote;
    private int momentsWithStaleVote;

    public RestoreFaults(SimulatedCluster cluster, Workload<?, ?, ?> workload, long seed) {
        this.cluster = cluster;
        this.workload = workload;
        this.seed = seed;
        this.random = cluster.scheduler().independentRandom("restores");
    }

    /** Begins to observe the cluster, which must not have started yet. */
    public void begin() {
        if (cluster.config().has(FaultClass.RESTORES)) {
            cluster.recorder().setEventListener(this::observe);
            cluster.scheduler().after(random.nextLong(cluster.config().faultPhaseMicros() + 1), this::copyRandomNode);
        }
    }

    private void observe(TraceEvent event) {
        old.observe(event);
        if (event instanceof TraceEvent.Started started) {
            openVotes.put(started.member().node(), new OpenVotes(started.remembered()));
        } else if (event instanceof TraceEvent.Forced forced) {
            OpenVotes votes = openVotes.get(forced.member().node());
            if (votes == null) {
                return;
            }
            votes.onForced(forced.records());
            // Each such moment has the same chance to be the one whose copy is kept.
            if (votes.beginsWithStaleVote() && random.nextInt(++momentsWithStaleVote) == 0) {
                withStaleVote = copyOf(cluster.node(forced.member().node()));
            }
        }
    }

    private void copyRandomNode() {
        List<SimulatedNode> members = cluster.liveMembers();
        atRandomTime = copyOf(members.get(random.nextInt(members.size())));
    }

    private Survivor copyOf(SimulatedNode node) {
        OpenVotes votes = openVotes.get(node.id());
        return Survivor.copyOf(node, cluster.nowMicros(), votes == null ? Ballot.NONE : votes.promised());
    }

    /** Restores a cluster from each copy, runs it, and reports any violation. */
    public void restoreAndCheck() {
        if (atRandomTime != null) {
            restore(atRandomTime, atRandomTime.canBeBackedUp() && random.nextInt(BACKUP_ONE_IN) == 0);
        }
        if (withStaleVote != null) {
            restore(withStaleVote, false);
        }
    }

    private void restore(Survivor survivor, boolean fromBackup) {
        SimulatedRestore restore = new SimulatedRestore(survivor, fromBackup, random.split());
        new RestoredRun<>(cluster, workload, old, seed, random.split()).execute(restore);
    }
}
