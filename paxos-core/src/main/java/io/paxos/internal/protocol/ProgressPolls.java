// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.VoterSet;
import io.paxos.model.MemberId;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The leader's view of what the members hold on disk. It polls them once per heartbeat interval, but only while a
 * membership change is requested or in progress. A member counts as reachable for one election timeout after its
 * report. A <em>prefix</em> is a commit index: the slot up to which a member knows all chosen values.
 *
 * <p>A report with every heartbeat would be simpler, but a stable cluster should send nothing extra.
 */
final class ProgressPolls {
    private record Report(DurableProgress progress, long receivedMillis) {}

    private final Timing timing;
    private final Memberships memberships;
    private final TreeMap<MemberId, Report> reports = new TreeMap<>();

    /** The leader's known-chosen prefix at each poll of the last election timeout, by time. */
    private final TreeMap<Long, Long> leaderPrefixByTime = new TreeMap<>();

    private long startedMillis;

    ProgressPolls(Timing timing, Memberships memberships) {
        this.timing = timing;
        this.memberships = memberships;
    }

    /** Polls all members if a poll is due. In each step, call this before the methods that evaluate the reports. */
    void poll(long knownChosen, EffectsBuilder out) {
        long now = out.nowMillis();
        leaderPrefixByTime.headMap(now - timing.electionTimeoutMinMillis()).clear();
        if (leaderPrefixByTime.isEmpty()) {
            startedMillis = now;
            reports.clear();
        } else if (now - leaderPrefixByTime.lastKey() < timing.heartbeatMillis()) {
            return;
        }
        leaderPrefixByTime.put(now, knownChosen);
        ProgressRequest request = new ProgressRequest(knownChosen);
        memberships.otherVoters().forEach(node -> out.sendNow(node, request));
        memberships.learners().forEach(node -> out.sendNow(node, request));
        out.sendAfterWrites(memberships.self().node(), request);
    }

    /** Stores a report. It replaces the node's earlier one, even if that came from another data directory. */
    void onReport(MemberId from, DurableProgress progress, long nowMillis) {
        if (memberships.isPeer(from.node()) || from.equals(memberships.self())) {
            reports.keySet().removeIf(member -> member.node().equals(from.node()));
            reports.put(from, new Report(progress, nowMillis));
        }
    }

    /** Whether the members have had an election timeout to answer. */
    boolean hasTimeoutElapsed(long nowMillis) {
        return nowMillis - startedMillis >= timing.electionTimeoutMinMillis();
    }

    /** Returns a prefix that includes all slots that the leader knew one election timeout ago. */
    long recentPrefix() {
        return leaderPrefixByTime.firstEntry().getValue();
    }

    /** Returns the member's durable prefix, or -1 if it is not reachable. */
    long prefixOf(MemberId member) {
        Report report = reports.get(member);
        if (report == null
                || leaderPrefixByTime.lastKey() - report.receivedMillis() >= timing.electionTimeoutMinMillis()) {
            return -1;
        }
        return report.progress().knownChosen();
    }

    /**
     * Returns the voters of the membership whose last report meets the condition. Old reports count too, because the
     * answers of slow disks may never arrive within one timeout of each other.
     */
    VoterSet votersWith(Membership membership, Predicate<DurableProgress> condition) {
        VoterSet set = VoterSet.EMPTY;
        for (var each : reports.entrySet()) {
            if (condition.test(each.getValue().progress())) {
                set = membership.add(set, each.getKey());
            }
        }
        return set;
    }

    /** Returns the member with the shortest durable prefix. A member that has not answered comes first. */
    MemberId slowest(List<MemberId> members) {
        return members.stream().min(Comparator.comparingLong(this::prefixOf)).orElseThrow();
    }
}
