// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.message.Message.ChosenValues;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Pushes chosen values to learners and tracks their progress. Every voter tracks progress, but only the leader pushes.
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
final class Pushes {

    private static final class Reached {
        private long knownChosen;
        private long heardMillis = -1;
        private final TreeMap<Long, Integer> underWay = new TreeMap<>();
        private long bytes;
    }

    private final Timing timing;
    private final Limits limits;
    private final TreeMap<NodeId, Reached> learners = new TreeMap<>();

    Pushes(Timing timing, Limits limits, Memberships memberships) {
        this.timing = timing;
        this.limits = limits;
        for (NodeId learner : memberships.learners()) {
            learners.put(learner, new Reached());
        }
    }

    /** Records a learner's prefix. The prefix can shrink if the learner has lost its directory. */
    void heard(NodeId learner, long knownChosen, long nowMillis) {
        Reached reached = learners.get(learner);
        if (reached == null) {
            return;
        }
        reached.knownChosen = knownChosen;
        reached.heardMillis = nowMillis;
        while (!reached.underWay.isEmpty() && reached.underWay.firstKey() <= knownChosen) {
            reached.bytes -= reached.underWay.pollFirstEntry().getValue();
        }
    }

    /**
     * Sends newly chosen values to each live learner, within its in-flight limit.
     *
     * @param chosen the values in ascending slot order
     */
    void push(List<Proposal> chosen, long knownChosen, Outbox out) {
        if (chosen.isEmpty()) {
            return;
        }
        learners.forEach((learner, reached) -> {
            boolean live = reached.heardMillis >= 0
                    && out.nowMillis() - reached.heardMillis < timing.electionTimeoutMinMillis();
            List<Proposal> sent = live ? takenBy(reached, chosen) : List.of();
            if (!sent.isEmpty()) {
                out.sendNow(learner, new ChosenValues(sent, knownChosen));
            }
        });
    }

    private List<Proposal> takenBy(Reached reached, List<Proposal> chosen) {
        List<Proposal> sent = new ArrayList<>();
        for (Proposal each : chosen) {
            int length = each.value().length();
            boolean fits = reached.underWay.isEmpty()
                    || (reached.underWay.size() < limits.pageSlotsMax()
                            && reached.bytes + length <= limits.pageBytesMax());
            if (fits && each.slot() > reached.knownChosen && reached.underWay.put(each.slot(), length) == null) {
                reached.bytes += length;
                sent.add(each);
            }
        }
        return sent;
    }

    List<ReplicaStatus.LearnerProgress> progress(long nowMillis) {
        List<ReplicaStatus.LearnerProgress> progress = new ArrayList<>();
        learners.forEach((learner, reached) -> progress.add(new ReplicaStatus.LearnerProgress(
                learner,
                reached.knownChosen,
                reached.heardMillis < 0 ? -1 : Math.max(0, nowMillis - reached.heardMillis))));
        return progress;
    }
}
