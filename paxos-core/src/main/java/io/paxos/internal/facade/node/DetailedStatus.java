// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.MembershipStatus;
import io.paxos.NodeStatus;
import io.paxos.internal.facade.NodeReports;
import io.paxos.internal.facade.OwnTypes;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.node.driver.state.SnapshotStatus;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The status of a node, with the details that its health, its metrics and the admin port show. Immutable. */
public final class DetailedStatus implements NodeStatus {
    private final DriverStatus status;
    private final Role reportedRole;
    private final NodeReports reports;

    public DetailedStatus(NodeReports reports) {
        this.reports = reports;
        this.status = reports.core();
        this.reportedRole = Role.valueOf(status.replica().role().name());
    }

    public DriverStatus driverStatus() {
        return status;
    }

    NodeReports reports() {
        return reports;
    }

    @Override
    public NodeId node() {
        return status.self().node();
    }

    /** Returns the identity that the node's directory received when it was formatted. */
    public Incarnation incarnation() {
        return status.self().incarnation();
    }

    /** Returns how often a node has started on this directory, including this start. */
    public long boot() {
        return status.boot();
    }

    @Override
    public int agreedRelease() {
        MembersView members = status.cluster().members();
        return members == null ? 1 : members.releases().agreed().number();
    }

    @Override
    public Role role() {
        return switch (reportedRole) {
            case CANVASSING, PREPARING, RECOVERING, LEADING, HANDING_OVER -> canLead() ? reportedRole : Role.FOLLOWER;
            case FOUNDING, FOLLOWER, FOLLOWER_WITHOUT_VOTE, LEARNER, REMOVED -> reportedRole;
        };
    }

    private boolean canLead() {
        return reports.live() && !reports.stalls().coreStalled();
    }

    /**
     * Returns the id that the cluster received at its first start (the founding). Returns {@link FoundingId#NONE} until
     * this node has adopted that id, which means storing it on disk.
     */
    public FoundingId founding() {
        return status.replica().founding();
    }

    /**
     * Returns the nodes for which the cluster's first start still waits. A node without a vote instead lists the voters
     * that it tries to contact, until one answers.
     */
    public List<NodeId> waitingFor() {
        return status.replica().waitingFor();
    }

    /** Returns the highest ballot that this node has promised, or {@link Ballot#NONE}. */
    public Ballot promised() {
        return status.replica().promised();
    }

    @Override
    public Optional<NodeId> leader() {
        Ballot leader = leaderBallot();
        return leader.isNone() ? Optional.empty() : Optional.of(leader.owner().node());
    }

    /**
     * Returns the leader's ballot, or {@link Ballot#NONE}. A node that has stopped knows no leader, and a node that
     * hangs does not name itself.
     */
    public Ballot leaderBallot() {
        Ballot last = status.replica().leader();
        boolean isValid = last.owner().node().equals(node()) ? canLead() : reports.live();
        return isValid ? last : Ballot.NONE;
    }

    /** Returns the slot up to which this node knows all slots as chosen (the commit index), or 0. */
    public long knownChosen() {
        return status.replica().knownChosen();
    }

    @Override
    public long lagSlots() {
        return Math.max(0, status.replica().highestReported() - knownChosen());
    }

    /** Returns the progress of each learner, ordered by id. The list is empty on a node without a vote. */
    public List<LearnerStatus> learners() {
        List<LearnerStatus> learners = new ArrayList<>();
        for (ReplicaStatus.LearnerProgress each : status.replica().learners()) {
            learners.add(new LearnerStatus(
                    each.node(),
                    each.knownChosen(),
                    Math.max(0, knownChosen() - each.knownChosen()),
                    each.silentMillis() < 0 ? OptionalLong.empty() : OptionalLong.of(each.silentMillis())));
        }
        return learners;
    }

    @Override
    public MembershipStatus membership() {
        return MembershipViews.of(status, reports.reachable());
    }

    /**
     * Returns how long the state machine has worked on its current slots, query or snapshot, or 0 if it is idle. A
     * restore counts from its last read of the snapshot.
     */
    public long applyStalledMillis() {
        return reports.stalls().applyMillis();
    }

    @Override
    public long applied() {
        return status.applied();
    }

    /** Returns the last slot that was trimmed from the log and exists only in snapshots, or 0. */
    public long floor() {
        return status.floor();
    }

    /** Returns the names of this node's {@linkplain io.paxos.LogReader#hold holds}, in ascending order. */
    public List<String> holds() {
        return status.log().holds().keySet().stream().map(HoldName::text).toList();
    }

    /**
     * Returns whether this node retains log that a new member does not fetch. That is the case if a node with a state
     * machine has {@code NodeBuilder.logRetainedBytes} or {@code NodeBuilder.logRetainedAge} set.
     */
    public boolean isRetentionLocal() {
        return status.log().isRetentionLocal();
    }

    /** Returns the slot of this node's newest snapshot, or 0. A node with a store keeps one only after a request. */
    public long snapshotSlot() {
        return status.snapshots().slot();
    }

    /**
     * Returns the slot up to which the store of a {@link io.paxos.DiskStateMachine} is flushed, or 0 without a store.
     */
    public long flushedSlot() {
        return status.snapshots().flushedSlot();
    }

    /** Returns the size of the newest snapshot. */
    public long snapshotBytes() {
        return status.snapshots().bytes();
    }

    /** Returns the time since this node stored its newest snapshot, or empty if it has none. */
    public OptionalLong snapshotAgeMillis() {
        return snapshotSlot() == 0 ? OptionalLong.empty() : OptionalLong.of(reports.snapshotAgeMillis());
    }

    /** Returns whether the node is taking a snapshot. */
    public boolean isTakingSnapshot() {
        return status.snapshots().taking();
    }

    /** Returns the progress of the snapshot that this node is fetching, if there is one. */
    public Optional<SnapshotProgress> snapshotProgress() {
        SnapshotStatus report = status.snapshots();
        return report.fetching().isNone()
                ? Optional.empty()
                : Optional.of(new SnapshotProgress(
                        report.from(),
                        report.fetching().slot(),
                        report.fetching().bytes(),
                        report.fetchedBytes(),
                        report.fetchedBytesPerSecond()));
    }

    /**
     * Returns the longest gap between the leader's heartbeats in the last ten seconds, including the current gap. The
     * leader returns 0. A value near the election timeout means that an election is likely.
     */
    public long heartbeatGapMillis() {
        return status.heartbeatGapMillis();
    }

    /** Returns how many heartbeats have arrived more than one interval late since this node started. */
    public long heartbeatsLate() {
        return status.heartbeatsLate();
    }

    /** Returns the highest slot in which this node has voted, but at least {@link #knownChosen()}. */
    public long highestVote() {
        return status.replica().highestVote();
    }

    /** Returns the number of slots in flight, or 0 if this node does not lead. */
    public int inFlightSlots() {
        return canLead() ? status.replica().inFlightSlots() : 0;
    }

    /** Returns the total size of the commands that wait for a slot, or 0 if this node does not lead. */
    public long pendingBytes() {
        return canLead() ? status.replica().pendingBytes() : 0;
    }

    /** Returns the number of local commands that are not applied yet. */
    public int submittedCommands() {
        return status.submittedCommands();
    }

    /** Returns the total size of the local commands that are not applied yet. */
    public long submittedBytes() {
        return status.submittedBytes();
    }

    /** Returns whether the disk is healthy enough for this node to lead. */
    public boolean isFitToLead() {
        return status.disk().fitToLead();
    }

    /** Returns whether the journal can store promises, votes and values. If not, the node pauses. */
    public boolean mayVote() {
        return status.disk().mayVote();
    }

    /** Returns the problems of the disk, such as {@code disk slow: oldest write 812 ms}. */
    public List<String> diskReasons() {
        return status.disk().reasons();
    }

    /** Returns the age of the oldest write that is not forced to disk yet, or 0. */
    public long oldestUnforcedMillis() {
        return status.oldestUnforcedMillis();
    }

    /**
     * Returns the damage found in this node's log, oldest first. Each finding lists its unknown and repaired slots. The
     * list holds at most 1,000 findings from startup and 1,000 later ones.
     */
    public List<JournalFinding> journalDamage() {
        return reports.damage().stream()
                .map(each -> JournalFinding.of(each, reports.unknownSlots()))
                .toList();
    }

    /** Returns the slots whose content this node has lost to log damage, in ascending order. */
    public List<SlotRange> unknownSlots() {
        return reports.unknownSlots();
    }

    /**
     * Returns the lowest damaged slot that stalls this node, if there is one.
     *
     * <p>If the slot is at or below {@link #knownChosen()}, the node fetches its value before it applies later slots.
     * Otherwise too many members have lost their vote in that slot, and no leader may propose a value for it. If no
     * intact copy exists, the cluster stalls at this slot instead of replacing its value.
     */
    public OptionalLong heldUpAt() {
        long slot = status.replica().unknownSlot();
        return slot == 0 ? OptionalLong.empty() : OptionalLong.of(slot);
    }

    /**
     * Describes how the log, {@link io.paxos.StateMachine#digest} or command results differ from another member's.
     * Covers only differences that have not stopped this node.
     */
    public Optional<String> divergence() {
        return Optional.ofNullable(status.divergence()).map(Object::toString);
    }

    /**
     * Returns how often a majority of the voters had another hash than this node, since its start. Unlike
     * {@link #divergence}, the count stays when later results agree, because the state may still be wrong.
     */
    public long divergences() {
        return status.divergences();
    }

    /**
     * Returns whether the node has yet to apply the log that it found at its start. On a new directory, it is loading
     * until it has caught up once. Reads of the levels {@code LOCAL} and {@code atLeast} wait meanwhile.
     */
    public boolean isLoading() {
        return status.loading();
    }

    @Override
    public boolean isReady() {
        return reports.service().isReady();
    }

    /**
     * Returns the last member that refused this node as not part of its founding. Either this node was never a member,
     * or its directory was lost or formatted again. For the second case, see {@code NodeBuilder.join}.
     */
    public Optional<NodeId> refusedBy() {
        return Optional.ofNullable(status.refusedBy()).map(MemberId::node);
    }

    /** Returns the number of received frames dropped since the start, by reason, such as {@code other_founding}. */
    public Map<String, Long> droppedFrames() {
        Map<String, Long> byName = new TreeMap<>();
        status.dropped().forEach((reason, count) -> byName.put(reason.name().toLowerCase(Locale.ROOT), count));
        return byName;
    }

    @Override
    public String toString() {
        return node() + " " + role() + ": leader "
                + leader().map(NodeId::toString).orElse("none") + ", known chosen "
                + knownChosen() + ", applied " + applied() + ", promised " + promised() + ", boot " + boot()
                + ", incarnation " + incarnation() + ", submitted " + submittedCommands() + " commands of "
                + submittedBytes() + " bytes, oldest unforced write " + oldestUnforcedMillis() + " ms"
                + refusedBy().map(by -> ", refused by " + by).orElse("")
                + (waitingFor().isEmpty() ? "" : ", waiting for " + waitingFor())
                + (reports.damage().isEmpty()
                        ? ""
                        : ", damaged places in the log " + reports.damage().size() + ", unknown slots "
                                + reports.unknownSlots())
                + (lagSlots() == 0 ? "" : ", " + lagSlots() + " slots behind")
                + (learners().isEmpty() ? "" : ", learners " + learners())
                + (heldUpAt().isEmpty() ? "" : ", stalled at slot " + heldUpAt().getAsLong())
                + (diskReasons().isEmpty() ? "" : ", " + String.join(", ", diskReasons()))
                + ", dropped frames " + droppedFrames();
    }

    /** Returns the library's own object. Throws an {@link IllegalArgumentException} for any other implementation. */
    public static DetailedStatus of(NodeStatus status) {
        return OwnTypes.require(DetailedStatus.class, status, "status()");
    }
}
