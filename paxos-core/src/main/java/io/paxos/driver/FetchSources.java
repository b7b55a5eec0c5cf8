// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Chooses the member that a {@link SnapshotFetch} asks next. */
final class FetchSources {
    private List<NodeId> members = List.of();
    private NodeId leader = NodeId.NONE;

    /** Members that did not answer in time. Each is skipped once, because asking a dead member costs a timeout. */
    private final Set<NodeId> silentMembers = new TreeSet<>();

    /** The member that last reported a trimmed log. It was alive then, so it is asked after a silent source. */
    private NodeId reporter = NodeId.NONE;

    /** Each reporter is preferred once in a fetch, because it may be unable to serve. */
    private final Set<NodeId> askedReporters = new TreeSet<>();

    void setMembers(List<NodeId> others) {
        members = List.copyOf(others);
    }

    int count() {
        return members.size();
    }

    void setLeader(NodeId current) {
        leader = current;
    }

    boolean knowsLeader() {
        return !leader.isNone();
    }

    void skipOnce(NodeId silent) {
        silentMembers.add(silent);
    }

    void onTrimReported(NodeId from) {
        reporter = from;
    }

    /** Forgets what the last fetch has learned about the members. */
    void reset() {
        silentMembers.clear();
        reporter = NodeId.NONE;
        askedReporters.clear();
    }

    /** Returns the first source of a fetch: the member that has reported the trimmed log, unless it leads. */
    NodeId first(NodeId from) {
        return from.isNone() || from.equals(leader) ? after(from) : from;
    }

    /** Returns the next source in cyclic order. The leader is included last, because it may be the only source. */
    NodeId after(NodeId source) {
        List<NodeId> order = new ArrayList<>(members);
        if (order.remove(leader)) {
            order.add(leader);
        }
        NodeId next = order.isEmpty() ? source : order.get((order.indexOf(source) + 1) % order.size());
        return silentMembers.remove(next) ? after(next) : next;
    }

    /** A lagging node may know many members that no longer exist. Asking each of them would cost a timeout. */
    NodeId afterTimeoutOf(NodeId source) {
        boolean prefersReporter = !reporter.isNone() && !reporter.equals(source) && !reporter.equals(leader);
        return prefersReporter && askedReporters.add(reporter) ? reporter : after(source);
    }
}
