// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import io.paxos.internal.message.Message.ChosenValues;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.Memberships;
import io.paxos.internal.protocol.MessageSizes;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Pushes chosen values to learners and tracks their progress. Every voter tracks progress, but only the leader pushes.
 * A learner's <em>prefix</em> is its commit index. A <em>page</em> is the amount of values that one message may hold
 * ({@link ProtocolLimits}).
 * <pre>
 *   silent ── reports its prefix ─────▶ pushed to ── a page is in flight ──▶ must pull
 *      ▲                                  │    ▲                              │
 *      └── silent for an election timeout ┴────┼──────────────────────────────┤
 *                                              └── acknowledges the values ───┘
 * </pre>
 *
 * <p>At most one page per learner is unacknowledged. Further values are skipped, and the learner fetches them from any
 * voter ({@link CatchUp}). So a slow or unavailable learner costs one page of memory and never delays the leader.
 */
public final class LearnerReplication {

    private static final class PushState {
        private long knownChosen;
        private long lastContactMillis = -1;
        private final TreeMap<Long, Integer> inFlightBytesBySlot = new TreeMap<>();
        private long inFlightBytes;
    }

    private final Timing timing;
    private final MessageSizes sizes;
    private final TreeMap<NodeId, PushState> learners = new TreeMap<>();

    public LearnerReplication(Timing timing, MessageSizes sizes, Memberships memberships) {
        this.timing = timing;
        this.sizes = sizes;
        setLearners(memberships.learners());
    }

    public void setLearners(List<NodeId> nodes) {
        learners.keySet().retainAll(nodes);
        for (NodeId learner : nodes) {
            learners.putIfAbsent(learner, new PushState());
        }
    }

    /** Records a learner's prefix. The prefix can shrink if the learner has lost its directory. */
    public void onProgress(NodeId learner, long knownChosen, long nowMillis) {
        PushState state = learners.get(learner);
        if (state == null) {
            return;
        }
        state.knownChosen = knownChosen;
        state.lastContactMillis = nowMillis;
        while (!state.inFlightBytesBySlot.isEmpty() && state.inFlightBytesBySlot.firstKey() <= knownChosen) {
            state.inFlightBytes -= state.inFlightBytesBySlot.pollFirstEntry().getValue();
        }
    }

    /**
     * Sends newly chosen values to each live learner, within its in-flight limit.
     *
     * @param chosen the values in ascending slot order
     */
    public void push(List<Proposal> chosen, long knownChosen, EffectsBuilder out) {
        if (chosen.isEmpty()) {
            return;
        }
        learners.forEach((learner, state) -> {
            boolean live = state.lastContactMillis >= 0
                    && out.nowMillis() - state.lastContactMillis < timing.electionTimeoutMinMillis();
            List<Proposal> toSend = live ? reserveInFlight(state, chosen) : List.of();
            if (!toSend.isEmpty()) {
                out.sendNow(learner, new ChosenValues(toSend, knownChosen));
            }
        });
    }

    private List<Proposal> reserveInFlight(PushState state, List<Proposal> chosen) {
        List<Proposal> toSend = new ArrayList<>();
        for (Proposal each : chosen) {
            int length = each.value().length();
            boolean fits = state.inFlightBytesBySlot.isEmpty()
                    || (state.inFlightBytesBySlot.size() < sizes.limits.pageSlotsMax()
                            && state.inFlightBytes + length <= sizes.pageBytes());
            if (fits && each.slot() > state.knownChosen && state.inFlightBytesBySlot.put(each.slot(), length) == null) {
                state.inFlightBytes += length;
                toSend.add(each);
            }
        }
        return toSend;
    }

    public List<ReplicaStatus.LearnerProgress> progress(long nowMillis) {
        List<ReplicaStatus.LearnerProgress> progress = new ArrayList<>();
        learners.forEach((learner, state) -> progress.add(new ReplicaStatus.LearnerProgress(
                learner,
                state.knownChosen,
                state.lastContactMillis < 0 ? -1 : Math.max(0, nowMillis - state.lastContactMillis))));
        return progress;
    }
}
