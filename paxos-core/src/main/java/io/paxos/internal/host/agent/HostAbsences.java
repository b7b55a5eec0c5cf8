// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.model.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a voter counts as dead, so that the move of a group with a witness no longer waits for it. Either its
 * host stays unreachable, or its replica stays silent. A voter in a crash loop counts as dead too, while it is down.
 *
 * <p>No absence removes the last replica with a reader's unread entries. Only an operator gives those up.
 */
final class HostAbsences {
    /** How many election timeouts a voter may be absent. A restart takes fewer. */
    static final int TIMEOUTS_MAX = 100;

    /** This many absences in a row are a crash loop. A run as long as the allowed absence ends the row. */
    static final int CRASHES_MIN = 5;

    /**
     * A row of absences.
     *
     * @param firstMillis when the first one began
     * @param changedMillis when the voter last disappeared or returned
     */
    private record Absences(int count, long firstMillis, long changedMillis, boolean isAbsent) {}

    private final long absenceMillisMax;
    private Map<NodeId, Absences> unreachable = Map.of();

    /** The silent voters by group. A group is forgotten after a step without {@link #observeVoters}. */
    private Map<Integer, Map<NodeId, Absences>> silent = new TreeMap<>();

    private Map<Integer, Map<NodeId, Absences>> silentInPreviousStep = Map.of();
    private long nowMillis;

    HostAbsences(long electionTimeoutMillis) {
        this.absenceMillisMax = TIMEOUTS_MAX * electionTimeoutMillis;
    }

    /** Begins a step of the agent. */
    void observe(Set<NodeId> hosts, Predicate<NodeId> isReachable, long nowMillis) {
        this.nowMillis = nowMillis;
        unreachable = absentOf(hosts, isReachable, unreachable);
        silentInPreviousStep = silent;
        silent = new TreeMap<>();
    }

    /** Records which voters run in a moving group that this host leads. */
    void observeVoters(GroupRecord group, LeaderView leader) {
        observeVoters(group.number(), leader.history().voterNodes(), leader::isRunning);
    }

    void observeVoters(int group, List<NodeId> voters, Predicate<NodeId> isRunning) {
        silent.put(group, absentOf(voters, isRunning, silentInPreviousStep.getOrDefault(group, Map.of())));
    }

    private Map<NodeId, Absences> absentOf(
            Collection<NodeId> nodes, Predicate<NodeId> isPresent, Map<NodeId, Absences> earlier) {
        Map<NodeId, Absences> current = new TreeMap<>();
        for (NodeId node : nodes) {
            Absences next = next(earlier.get(node), !isPresent.test(node));
            if (next != null) {
                current.put(node, next);
            }
        }
        return current;
    }

    private @Nullable Absences next(@Nullable Absences row, boolean isAbsent) {
        if (row == null || (!row.isAbsent && nowMillis - row.changedMillis >= absenceMillisMax)) {
            return isAbsent ? new Absences(1, nowMillis, nowMillis, true) : null;
        }
        return row.isAbsent == isAbsent
                ? row
                : new Absences(row.count + (isAbsent ? 1 : 0), row.firstMillis, nowMillis, isAbsent);
    }

    boolean isDead(int group, NodeId voter) {
        return isOverdue(unreachable, voter) || isOverdue(silent.getOrDefault(group, Map.of()), voter);
    }

    private boolean isOverdue(Map<NodeId, Absences> rows, NodeId node) {
        Absences row = rows.get(node);
        return row != null
                && row.isAbsent
                && nowMillis - (row.count >= CRASHES_MIN ? row.firstMillis : row.changedMillis) >= absenceMillisMax;
    }
}
