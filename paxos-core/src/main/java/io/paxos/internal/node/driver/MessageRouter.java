// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.message.Message.StateHashes;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.node.driver.command.CommandFeeder;
import io.paxos.internal.node.driver.failure.AbsentMembers;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.node.driver.state.DivergenceDetector;
import io.paxos.internal.node.driver.state.SnapshotCoordinator;
import io.paxos.internal.node.driver.state.StateComparison;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;

/** Passes each frame that the {@link FrameFilter} admits to its handler. Also reports slow and congested links. */
final class MessageRouter {
    private final EffectExecutor core;
    private final DriverTime time;
    private final FrameFilter filter;
    private final FrameSender outbox;
    private final DiskMonitor disk;
    private final LeaderMonitor leaderMonitor;
    private final CommandFeeder commandFeeder;
    private final SnapshotCoordinator snapshots;
    private final DivergenceDetector divergenceDetector;
    private final StateComparison comparison;
    private final MemberDuties duties;
    private final FailureRecovery failures;
    private final AbsentMembers absences;
    final BacklogMonitor backlogs;

    MessageRouter(
            EffectExecutor core,
            PauseAwareClock clock,
            DriverTime time,
            FrameFilter filter,
            FrameSender outbox,
            DiskMonitor disk,
            LeaderMonitor leaderMonitor,
            CommandFeeder commandFeeder,
            DriverPorts ports,
            Timing timing,
            SnapshotCoordinator snapshots,
            DivergenceDetector divergenceDetector,
            StateComparison comparison,
            MemberDuties duties,
            FailureRecovery failures,
            AbsentMembers absences) {
        this.core = core;
        this.time = time;
        this.filter = filter;
        this.outbox = outbox;
        this.disk = disk;
        this.leaderMonitor = leaderMonitor;
        this.commandFeeder = commandFeeder;
        this.snapshots = snapshots;
        this.divergenceDetector = divergenceDetector;
        this.comparison = comparison;
        this.duties = duties;
        this.failures = failures;
        this.absences = absences;
        this.backlogs = new BacklogMonitor(clock, outbox, ports, timing, this::onBacklog, this::onCongestion);
    }

    void receive(MessageFrame frame) {
        if (disk.isBlocked()) { // replies would pile up behind the write that waits for space
            filter.countDropped(DropReason.JOURNAL_FULL, 1);
            return;
        }
        duties.rivals().onFrame(frame);
        long knownBoot = filter.bootOf(frame.sender());
        if (filter.admits(frame, outbox.founding(), disk.isBehind(), !disk.mayVote())) {
            if (frame.boot() > knownBoot) {
                divergenceDetector.onPeerStarted(frame.sender());
                comparison.onPeerStarted(frame.sender(), frame.boot());
                duties.onPeerStarted(frame.sender().node());
                failures.skips().onPeerStarted(frame.sender().node());
                absences.onPeerChanged();
                if (knownBoot > 0) {
                    duties.autoJoin().onPeerRestarted(frame.sender());
                    core.step(new Event.PeerStarted(frame.sender()));
                }
            }
            duties.autoJoin().onFrame(frame);
            absences.onFrame(frame.sender());
            route(frame.sender(), frame.message());
        } else if (filter.revealsSecondFounding(frame, outbox.founding())) {
            core.stop(FrameFilter.secondFoundingReason(frame.sender().node()));
        }
    }

    /** Passes a message to its handler. Some bypass the core, and some need no further handler. */
    private void route(MemberId from, Message message) {
        if (message instanceof SnapshotRequest request) {
            if (!snapshots.provider().onRequest(from, request)) {
                filter.countDropped(DropReason.READS_BUSY, 1);
            }
        } else if (message instanceof Message.SnapshotOrder order) {
            snapshots.provider().onOrder(from.node(), order);
        } else if (message instanceof Message.SnapshotPending pending) {
            snapshots.receiver().onPending(from.node(), pending);
        } else if (message instanceof SnapshotPiece piece) {
            snapshots.receiver().onPiece(from.node(), piece);
        } else if (message instanceof StateHashes hashes) {
            divergenceDetector.onHashes(from, hashes);
        } else if (message instanceof Message.ComparisonOrder order) {
            comparison.onOrder(order);
        } else if (message instanceof Message.ComparisonAnswer answer) {
            comparison.onAnswer(from.node(), answer, false);
        } else if (message instanceof Message.WithheldAnswer withheld) {
            comparison.onAnswer(from.node(), withheld.answer(), true);
        } else if (message instanceof Message.StoredSkips stored) {
            failures.skips().onMessage(from.node(), stored);
        } else if (message instanceof Message.Forward forward) {
            onForward(from, forward);
        } else if (message instanceof Message.ClockReading reading) {
            time.onReading(from.node(), reading);
        } else if (message instanceof Message.Receiving) {
            backlogs.report(from.node());
            commandFeeder.onOutboundBacklog(from.node());
        } else if (!(message instanceof Message.Beat
                        || message instanceof Message.FailedAt
                        || (message instanceof Message.Declaration && outbox.founding() != null)
                        || message instanceof Message.Relayed)
                && !duties.take(from, message)) {
            if (message instanceof Heartbeat heartbeat) {
                leaderMonitor.onHeartbeatReceived(heartbeat);
            } else if (message instanceof Message.CatchUpPage page) {
                snapshots.receiver().onPage(from.node(), page);
            } else if (message instanceof Message.ForwardRefused || message instanceof Message.ClientRefused) {
                commandFeeder.onForwardRefused();
            }
            core.stepAndDrain(new Event.MessageArrived(from, message));
        }
    }

    private void onForward(MemberId from, Message.Forward forward) {
        if (!absences.rejects(forward)) {
            absences.beforeCommands();
            core.stepAndDrain(new Event.MessageArrived(from, time.takeTime(forward)));
        }
    }

    private void onBacklog(NodeId peer) {
        core.stepAndDrain(new Event.LinkBacklogged(peer));
        commandFeeder.onBacklog(peer);
        snapshots.receiver().onBacklog(peer);
    }

    private void onCongestion(Event.LinkCongested link) {
        core.stepAndDrain(link);
        commandFeeder.onCongestion(link);
    }
}
