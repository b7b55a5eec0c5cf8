// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.protocol.Timing;
import io.paxos.message.FrameCodec;
import io.paxos.message.Message.MemberState;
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
 * <p>A member whose release is unknown counts as too old. That ends once all members have reported a release. A command
 * of that release may then be in the log, so a member that restarts or joins later needs it anyway.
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

    /** Records the other members that are no witnesses. */
    void setFullMembers(List<NodeId> members) {
        fullMembers = members;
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
            publishReleases();
        }
        if (report.state.wantsReply()) {
            outbox.accept(sender, own.get(false));
        }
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
            }
            if ((!reports.containsKey(node) || isFollowed.test(node)) && ports.isReachable(node)) {
                ask(node);
            }
        }
    }

    void ask(NodeId node) {
        outbox.accept(node, own.get(true));
    }

    /** Returns whether the node is reachable, but runs a library version that does not know these messages. */
    boolean cannotReport(NodeId node) {
        return ports.isReachable(node) && ports.frameVersion(node) < FrameCodec.versionOf(own.get(false));
    }

    boolean hasCurrentReport(NodeId node) {
        Report report = reports.get(node);
        return report != null && !isOfOtherProcess(report) && !lacksLimit(report);
    }

    /**
     * Returns whether the report may hide a hold. Suppose B restarts with a newer library, while A's connection still
     * shows the older one. A then omits its limit, so B must ask again.
     */
    private boolean lacksLimit(Report report) {
        boolean isOmitted = report.limit.isEmpty() && report.state.release() > 1;
        return isOmitted && ports.frameVersion(report.sender.node()) >= FrameCodec.RELEASE_VERSION;
    }

    /** A member that was rolled back to an older library sends no report, so only its connection shows the restart. */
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
        int lowest = Collections.min(latest.values());
        boolean knowsAll = fullMembers != null && silent.isEmpty();
        awaitsReports &= !knowsAll;
        releases = new MemberReleases(
                latest, silent, knowsAll ? lowest : Math.min(lowest, releases.common()), awaitsReports, agreed);
        listener.accept(releases);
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
