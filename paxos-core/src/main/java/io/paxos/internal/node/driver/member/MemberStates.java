// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.base.admission.ReleaseMemory.Seen;
import io.paxos.internal.message.Message.MemberState;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@link MemberState} messages. They show each member's release, and whether a preferred leader is able to
 * take over. A node asks a member until it knows the release of its current process. A request carries the sender's
 * state too, so a restarted node informs all others. A node with a full disk keeps asking, because it answers no
 * heartbeat and would otherwise seem dead. Used only by the driver's thread.
 *
 * <p>A silent member counts with its last report, which the {@link ReleaseMemory} keeps. Without one, it counts as too
 * old, unless the log has used the release, or all members had it before that member joined.
 */
final class MemberStates {

    /** The last message of a member. Only a {@code LimitedState} has a limit. */
    record Report(MemberId sender, long boot, MemberState state, OptionalInt limit, long atMillis) {}

    /** Describes this node. */
    interface OwnState {
        MemberState get(boolean wantsReply);
    }

    /** For how many poll intervals a report counts as recent. */
    static final int RECENT_POLLS = 3;

    private final DriverPorts ports;
    private final BiConsumer<NodeId, MemberState> outbox;
    private final OwnState own;
    private final long intervalMillis;
    private final Map<NodeId, Report> reports = new TreeMap<>();
    private final NodeId self;
    private final int ownRelease;
    private final Consumer<MemberReleases> listener;
    private MemberReleases releases;
    private AgreedRelease agreed = AgreedRelease.UNUSED;
    private ReleaseMemory memory = new ReleaseMemory();

    /** How often each reachable member without a report has been asked, up to {@link #RECENT_POLLS}. */
    private final Map<NodeId, Integer> unansweredPolls = new TreeMap<>();

    private List<NodeId> otherMembers = List.of();
    private int lowestLimit;

    /** The other members that run a state machine, or null while the members are unknown. */
    private @Nullable List<NodeId> fullMembers;

    /** Until when commands wait for the first reports. */
    private long awaitedUntilMillis = Long.MAX_VALUE;

    private boolean awaitsReports = true;
    private long pollAtMillis = Long.MIN_VALUE;

    MemberStates(
            NodeId self,
            int ownRelease,
            OwnState own,
            DriverPorts ports,
            BiConsumer<NodeId, MemberState> outbox,
            Consumer<MemberReleases> listener,
            Timing timing) {
        this.self = self;
        this.ownRelease = ownRelease;
        this.own = own;
        this.ports = ports;
        this.outbox = outbox;
        this.intervalMillis = timing.electionTimeoutMinMillis();
        this.listener = listener;
        this.releases = new MemberReleases(
                Map.of(self, ownRelease), List.of(), Objection.assumedRelease(ownRelease), true, agreed);
    }

    /** Call this before the first iteration. */
    void use(ReleaseMemory shared) {
        memory = shared;
        publishReleases();
    }

    /** Records the other members, and those among them that are no witnesses. */
    void setMembers(List<NodeId> others, List<NodeId> full) {
        otherMembers = others;
        fullMembers = full;
        publishReleases();
    }

    void setAgreed(AgreedRelease latest) {
        if (!latest.equals(agreed)) {
            agreed = latest;
            publishReleases();
        }
    }

    /** @param others the other members. The reports of further nodes are answered, but not stored */
    void onReport(Report report, List<NodeId> others) {
        NodeId sender = report.sender.node();
        if (others.contains(sender) && !lacksLimit(report)) {
            reports.put(sender, report);
            unansweredPolls.remove(sender);
            remember(sender);
            publishReleases();
        }
        if (report.state.wantsReply()) {
            outbox.accept(sender, own.get(false));
        }
    }

    /** Remembers the node's report. Returns whether it is new. */
    private boolean remember(NodeId node) {
        Report report = reports.get(node);
        if (ownRelease == 0 || report == null || !hasCurrentReport(node)) {
            return false;
        }
        var seen = new Seen(node, ownRelease, report.state.release(), report.limit.orElse(0));
        boolean isNew = !seen.equals(memory.recall(node, ownRelease));
        memory.remember(seen);
        return isNew;
    }

    /** Returns the members with a state machine of which this node has no report, not even an earlier one. */
    List<NodeId> neverSeen() {
        return releases.silent().stream()
                .filter(node -> memory.recall(node, ownRelease) == null)
                .toList();
    }

    /** Takes the release of a command in the log as the report of those members. Library 0.4.0 has written no rise. */
    void onUsedWithoutRise(int release) {
        neverSeen().forEach(node -> memory.remember(new Seen(node, ownRelease, release, 0)));
        publishReleases();
    }

    /** Discards the report of a node that has started a new process, which may run another release. */
    void forget(NodeId node) {
        if (reports.remove(node) != null) {
            publishReleases();
        }
    }

    boolean isPollDue(long nowMillis) {
        return nowMillis >= pollAtMillis;
    }

    /**
     * Asks the members whose release is unknown.
     *
     * @param isFollowed selects the members to ask in any case
     */
    void poll(List<NodeId> others, Predicate<NodeId> isFollowed, long nowMillis) {
        pollAtMillis = nowMillis + intervalMillis;
        awaitedUntilMillis = Math.min(awaitedUntilMillis, nowMillis + RECENT_POLLS * intervalMillis);
        boolean endsWait = awaitsReports && nowMillis >= awaitedUntilMillis;
        awaitsReports &= !endsWait;
        if (reports.keySet().retainAll(others) || endsWait) {
            publishReleases();
        }
        for (NodeId node : others) {
            if (!hasCurrentReport(node)) {
                forget(node);
            } else if (remember(node)) {
                publishReleases();
            }
            if (!ports.isReachable(node)) {
                unansweredPolls.remove(node);
            } else if (!reports.containsKey(node)) {
                unansweredPolls.put(node, Math.min(RECENT_POLLS, unansweredPolls.getOrDefault(node, 0) + 1));
                ask(node);
            } else if (isFollowed.test(node)) {
                ask(node);
            }
        }
    }

    void ask(NodeId node) {
        outbox.accept(node, own.get(true));
    }

    /** Returns whether the node seems to run, and still has time to report the release of its process. */
    boolean isReportExpected(NodeId node) {
        return ports.isReachable(node)
                && !hasCurrentReport(node)
                && unansweredPolls.getOrDefault(node, 0) < RECENT_POLLS;
    }

    boolean hasCurrentReport(NodeId node) {
        Report report = reports.get(node);
        return report != null && !isOfOtherProcess(report);
    }

    /** Returns whether the report may hide a hold. Version 0.6.0 omits its limit if it sees too low a frame version. */
    private static boolean lacksLimit(Report report) {
        return report.limit.isEmpty() && report.state.release() > 1;
    }

    /** The connection can show a restart before the first report of the new process arrives. */
    private boolean isOfOtherProcess(Report report) {
        return ports.peers()
                .connectionTo(report.sender.node())
                .filter(peer -> !peer.member().equals(report.sender) || peer.boot() != report.boot)
                .isPresent();
    }

    private void publishReleases() {
        Map<NodeId, Integer> latest = new TreeMap<>();
        reports.values().stream()
                .filter(report -> !report.sender.isWitness()) // It runs no state machine, and so has no release.
                .forEach(report -> latest.put(report.sender.node(), report.state.release()));
        latest.put(self, ownRelease);
        List<NodeId> silent = Objects.requireNonNullElse(fullMembers, List.<NodeId>of()).stream()
                .filter(node -> !reports.containsKey(node))
                .toList();
        int common = Collections.min(latest.values());
        for (NodeId node : silent) {
            Seen seen = memory.recall(node, ownRelease);
            common = Math.min(common, seen != null ? seen.release() : releases.common());
        }
        awaitsReports &= fullMembers == null || !silent.isEmpty();
        updateSettings();
        releases = new MemberReleases(
                latest,
                silent,
                fullMembers == null ? Math.min(common, releases.common()) : common,
                awaitsReports,
                agreed);
        listener.accept(releases);
    }

    private void updateSettings() {
        lowestLimit = 0;
        for (NodeId node : otherMembers) {
            Report report = reports.get(node);
            Seen seen = memory.recall(node, ownRelease);
            int remembered = seen == null ? 0 : seen.automaticMax();
            lowestLimit = lowestAboveZero(lowestLimit, report == null ? remembered : report.limit.orElse(0));
        }
    }

    static int lowestAboveZero(int one, int other) {
        return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
    }

    /** Returns the lowest {@code automaticReleaseMax} of the other members, or 0 if none has that setting. */
    int lowestLimit() {
        return lowestLimit;
    }

    @Nullable
    Report reportOf(NodeId node) {
        return reports.get(node);
    }

    /** Returns the members whose last report is recent. */
    List<NodeId> recentSenders(long nowMillis) {
        List<NodeId> senders = new ArrayList<>();
        for (Report report : reports.values()) {
            if (nowMillis - report.atMillis <= RECENT_POLLS * intervalMillis) {
                senders.add(report.sender.node());
            }
        }
        return senders;
    }

    MemberReleases releases() {
        return releases;
    }

    /** Returns the time of the next poll, or {@code Long.MAX_VALUE} if the releases of these members are known. */
    long dueMillis(Set<NodeId> running) {
        boolean mustEndWait = awaitsReports && releases.common() < ownRelease;
        return reports.keySet().containsAll(running) && !mustEndWait ? Long.MAX_VALUE : pollAtMillis;
    }
}
