// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last {@link DurableProgress} of each node. A report shows the node's progress, and the sender's
 * {@link MemberId} shows which data directory the node runs on.
 */
final class ProgressReports {
    /** @param lag the number of slots that the sender lacked, compared with this node */
    private record Received(MemberId sender, DurableProgress progress, long lag, long atMillis) {}

    private final MemberId self;
    private final PauseAwareClock clock;
    private final long unreachableAfterMillis;
    private final Map<NodeId, Received> reports = new TreeMap<>();
    private final LagTrend trend = new LagTrend();
    private long knownChosen;

    /** @param unreachableAfterMillis a node whose last report is older counts as unreachable */
    ProgressReports(MemberId self, PauseAwareClock clock, long unreachableAfterMillis) {
        this.self = self;
        this.clock = clock;
        this.unreachableAfterMillis = unreachableAfterMillis;
    }

    void add(MemberId sender, DurableProgress progress, long knownChosen) {
        this.knownChosen = knownChosen;
        long lag = Math.max(0, knownChosen - progress.knownChosen());
        reports.put(sender.node(), new Received(sender, progress, lag, clock.iterationMillis()));
    }

    void retain(List<NodeId> members) {
        reports.keySet().retainAll(members);
    }

    /** Returns the member id under which the node last answered, or null if it has not answered since that time. */
    @Nullable
    MemberId memberAnsweringSince(NodeId node, long sinceMillis) {
        if (node.equals(self.node())) {
            return self;
        }
        Received report = reports.get(node);
        return report != null && report.atMillis >= sinceMillis ? report.sender : null;
    }

    boolean isReachable(MemberId member) {
        return member.equals(memberAnsweringSince(member.node(), clock.iterationMillis() - unreachableAfterMillis));
    }

    /** Describes the voter if it is unreachable or lacks slots up to the given one. Otherwise returns null. */
    @Nullable
    String describeIfLagging(MemberId voter, long slot) {
        if (!isReachable(voter)) {
            return voter.node() + " is not reachable";
        }
        Received report = reports.get(voter.node());
        return report != null && report.progress.knownChosen() < slot && report.lag > 0
                ? describeLag(voter.node(), report.lag)
                : null;
    }

    /** Describes a node whose vote waits for its state machine. Its rate is measured from one call to a later one. */
    String describeFutureVoter(NodeId node, long lag) {
        if (snapshotPercent().containsKey(node)) {
            trend.reset(); // Even a fast node falls behind during a transfer.
        }
        var sample = new LagTrend.LagSample(node, lag, knownChosen, clock.iterationMillis());
        return describeLag(node, lag) + trend.describe(sample);
    }

    private String describeLag(NodeId node, long lag) {
        Integer percent = snapshotPercent().get(node);
        String behind = String.format(Locale.ROOT, "%s is %,d %s behind", node, lag, lag == 1 ? "slot" : "slots");
        if (percent == null) {
            return behind;
        }
        return behind + (percent == 100 ? ", and installs a snapshot" : ", snapshot " + percent + " %");
    }

    /**
     * Merges recent reports into the progress that the core knows. A follower's core lacks the progress of voters,
     * because they report to a follower only on request.
     */
    List<MemberProgress> mergeWith(List<MemberProgress> coreProgress) {
        if (reports.isEmpty()) {
            return coreProgress;
        }
        Map<NodeId, MemberProgress> all = new TreeMap<>();
        coreProgress.forEach(progress -> all.put(progress.node(), progress));
        reports.forEach((node, report) -> {
            long ageMillis = clock.iterationMillis() - report.atMillis;
            MemberProgress other = all.get(node);
            if (ageMillis <= unreachableAfterMillis && (other == null || other.silentMillis() > ageMillis)) {
                all.put(node, new MemberProgress(node, report.progress.knownChosen(), ageMillis));
            }
        });
        return List.copyOf(all.values());
    }

    /** Returns the progress of the reachable nodes that are fetching a snapshot. */
    Map<NodeId, Integer> snapshotPercent() {
        if (reports.isEmpty()) {
            return Map.of();
        }
        Map<NodeId, Integer> percent = new TreeMap<>();
        reports.forEach((node, report) -> {
            long bytes = report.progress.snapshotBytes();
            if (bytes > 0 && isReachable(report.sender)) {
                percent.put(node, (int) (100 * report.progress.snapshotBytesReceived() / bytes));
            }
        });
        return Collections.unmodifiableMap(percent);
    }
}
