// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a leader take absent members out, ahead of the next commands. So an idle log gets no entry, and a sleeping group
 * does not wake. A wrong suspicion is safe, and costs the member one round trip.
 *
 * <p>While a member is out, the leader also records how far it has applied the log. The member can then apply the log
 * while it fetches the rest. A removed node that keeps running needs that record too, or it could never trim its log.
 *
 * <p>Used only by the driver's thread.
 */
public final class AbsentMembers {

    /** A {@code Passed} follows the previous one by at least this number of slots. */
    private static final int PASSED_SLOTS_MIN = 16;

    /** What this node has noticed of another member. */
    private static final class Contact {
        private long heardMillis = Long.MIN_VALUE / 2;
        private long outAtMillis = Long.MIN_VALUE;
        private @Nullable MemberId directory;
    }

    private final MemberId self;
    private final Replica replica;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final LeaderMonitor leaderMonitor;
    private final ApplyFeed feed;
    private final DriverPorts ports;
    private final Timing timing;
    private final long lagSlotsMax;
    private final LongSupplier floor;
    private final MemberDuties duties;
    private final OwnAttendance attendance;
    private final Supplier<HostView> view;
    private final Map<NodeId, Contact> contacts = new HashMap<>();

    private long checkAtMillis = Long.MIN_VALUE;
    private long checkedLeaderChanges;
    private long checkedVersion;
    private long passedSlot;

    /** Whether a node outside the membership has sent a frame since the last {@code Passed}. */
    private boolean hasRemovedFollower;

    public AbsentMembers(
            MemberId self,
            Replica replica,
            EffectExecutor core,
            PauseAwareClock clock,
            LeaderMonitor leaderMonitor,
            ApplyFeed feed,
            DriverPorts ports,
            DriverOptions options,
            LongSupplier floor,
            MemberDuties duties,
            OwnAttendance attendance,
            Supplier<HostView> view) {
        this.self = self;
        this.replica = replica;
        this.core = core;
        this.clock = clock;
        this.leaderMonitor = leaderMonitor;
        this.feed = feed;
        this.ports = ports;
        this.timing = options.timing();
        this.lagSlotsMax = OwnAttendance.NEAR_SLOTS + 2L * options.limits().inFlightSlotsMax();
        this.floor = floor;
        this.duties = duties;
        this.attendance = attendance;
        this.view = view;
    }

    public void onFrame(MemberId sender) {
        Contact contact = contacts.get(sender.node());
        if (contact == null && duties.members().others().contains(sender.node())) {
            contact = contactOf(sender.node());
        }
        if (contact != null) {
            contact.directory = sender;
            contact.heardMillis = clock.coreMillis();
        }
        hasRemovedFollower |= contact == null;
    }

    private Contact contactOf(NodeId member) {
        return contacts.computeIfAbsent(member, _ -> new Contact());
    }

    /** Reports that a process has ended or begun, so that the next command waits for no check. */
    public void onPeerChanged() {
        checkAtMillis = Long.MIN_VALUE;
    }

    /** Returns whether the message holds only a notice that must not enter the log now. Its sender repeats it. */
    public boolean rejects(Message.Forward forward) {
        AttendanceNotice notice = forward.commands().size() == 1
                ? AttendanceNotice.in(forward.commands().getFirst())
                : null;
        return switch (notice) {
            // After a pause, old messages can make a member believe that it has caught up.
            case AttendanceNotice.In entry ->
                entry.readSlot() < Math.max(floor.getAsLong(), feed.knownChosen() - lagSlotsMax);
            // A member that lags does not see its earlier notice.
            case AttendanceNotice.Out out ->
                leaderMonitor.isSelfLeading() && (attendance.ofAll().isOut(out.node()) || !core.proposesNewFormats());
            case AttendanceNotice.Passed _ -> false;
            case null -> false;
        };
    }

    /** Call this before commands reach the core. It checks the members once per heartbeat interval. */
    public void beforeCommands() {
        long nowMillis = clock.coreMillis();
        if (!leaderMonitor.isSelfLeading()) {
            return;
        }
        long version = duties.members().history().current().version();
        boolean isChanged = checkedLeaderChanges != leaderMonitor.changes() || checkedVersion != version;
        if (nowMillis < checkAtMillis && !isChanged) {
            return;
        }
        checkedVersion = version;
        checkAtMillis = nowMillis + timing.heartbeatMillis();
        checkedLeaderChanges = leaderMonitor.changes();
        List<Command> notices =
                core.proposesNewFormats() && !attendance.keepsAllIn() ? dueNotices(nowMillis) : List.of();
        if (!notices.isEmpty()) {
            core.stepAndDrain(new Event.CommandsSubmitted(notices));
        }
    }

    private List<Command> dueNotices(long nowMillis) {
        List<Command> notices = new ArrayList<>(0);
        List<NodeId> others = duties.members().others();
        contacts.keySet().retainAll(others);
        boolean needsPassed = hasRemovedFollower;
        for (NodeId node : others) {
            Contact contact = contactOf(node);
            if (isWitness(node, contact)) {
                continue;
            }
            if (attendance.ofAll().isOut(node)) {
                needsPassed = true;
                contact.outAtMillis = Long.MIN_VALUE;
            } else if (nowMillis >= contact.outAtMillis && isAbsent(node, contact)) {
                contact.outAtMillis = nowMillis + timing.electionTimeoutMaxMillis();
                notices.add(new AttendanceNotice.Out(node).toCommand());
            }
        }
        // A witness passes a command without a call, and so also one that is still to be skipped.
        if ((needsPassed || !notices.isEmpty())
                && !self.isWitness()
                && feed.applied() >= passedSlot + PASSED_SLOTS_MIN) {
            passedSlot = feed.applied();
            hasRemovedFollower = false;
            notices.add(new AttendanceNotice.Passed(passedSlot).toCommand());
        }
        return notices;
    }

    /** Only a membership proves that a node has no state machine. Any other witness is taken out, and stays out. */
    private boolean isWitness(NodeId node, Contact contact) {
        return voterOf(node).filter(MemberId::isWitness).isPresent()
                && (contact.directory == null || contact.directory.isWitness());
    }

    /** Includes a voter that the change in progress removes. */
    private Optional<MemberId> voterOf(NodeId node) {
        MembershipHistory history = duties.members().history();
        return Stream.concat(Stream.of(history.current()), Stream.ofNullable(history.previous()))
                .flatMap(membership -> membership.voters().stream())
                .filter(voter -> voter.node().equals(node) && !history.current().isLearner(node))
                .findFirst();
    }

    private boolean isAbsent(NodeId node, Contact contact) {
        List<MemberId> asVoter = voterOf(node).stream().toList();
        Attendance known = attendance.ofAll();
        if (asVoter.isEmpty() && !known.isMarked(node)) {
            return true; // No membership names a learner's directory. A new one could otherwise vouch for a lost one.
        }
        List<MemberId> awaited = known.isMarked(node) ? known.directoriesOf(node) : asVoter;
        MemberId running = contact.directory;
        boolean hasLostDirectory = running != null && !awaited.stream().allMatch(running::equals);
        boolean hasFullDisk = view.get().claims().getOrDefault(node, Claim.NONE).state() == Claim.State.SUSPENDED;
        return !ports.isReachable(node)
                || hasLostDirectory
                || hasFullDisk
                || isSilent(node, contact, !asVoter.isEmpty());
    }

    private boolean isSilent(NodeId node, Contact contact, boolean isVoter) {
        HostView host = view.get();
        long silentMillis = clock.coreMillis() - contact.heardMillis;
        if (silentMillis < host.load().stretch(timing.electionTimeoutMinMillis())) {
            return false;
        }
        long silentMillisMax = host.load().stretch(timing.electionTimeoutMaxMillis());
        for (MemberProgress progress : replica.memberProgress()) {
            if (progress.node().equals(node)) {
                return Math.min(silentMillis, progress.silentMillis()) >= silentMillisMax;
            }
        }
        // Followers exchange no messages, so a new leader gives a member time, unless it has missed that one before.
        boolean wasMissed = host.lacksBeats()
                ? node.equals(leaderMonitor.lastOtherLeader())
                : isVoter && !isRunning(host.claims().get(node));
        return wasMissed
                || Math.min(silentMillis, clock.coreMillis() - leaderMonitor.changedMillis()) >= silentMillisMax;
    }

    /** A replica with a dormant claim is closed, or is in a start that may hang. */
    private static boolean isRunning(@Nullable Claim claim) {
        return claim != null && !claim.isDormant();
    }
}
