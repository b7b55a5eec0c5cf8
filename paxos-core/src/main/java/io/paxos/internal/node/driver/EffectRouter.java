// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.driver.command.CommandFeeder;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.node.driver.read.ReadScheduler;
import io.paxos.internal.node.driver.state.SnapshotCoordinator;
import io.paxos.internal.protocol.Notice;
import java.util.List;

/**
 * Passes the core's chosen values and notices to the parts of the driver that they concern. Its methods must not step
 * the core, but {@link #onNotice} may stop it.
 */
record EffectRouter(
        EffectExecutor core,
        PauseAwareClock clock,
        FrameFilter filter,
        LeaderMonitor leaderMonitor,
        BriefIterations brief,
        NodeSession session,
        CommandFeeder commandFeeder,
        DriverPorts ports,
        WorkerPorts workers,
        SnapshotCoordinator snapshots,
        ChosenValueDispatcher chosenDispatcher,
        ReadScheduler reads,
        MemberDuties duties) {

    /** Called before this node stores the {@link Founding}: the id and initial membership of its cluster. */
    void onAdopting(Founding founding) {
        snapshots.setFounding(founding);
        duties.members().onFounded(founding);
        workers.onFounded(founding);
    }

    /** Called for each heartbeat that this node sends as leader. */
    void onHeartbeatSent(Heartbeat heartbeat) {
        leaderMonitor.onHeartbeatSent(heartbeat);
    }

    void onChosen(List<Proposal> values) {
        ports.onChosen(values);
        chosenDispatcher.onChosen(values);
    }

    void onNotice(Notice notice) {
        brief.onNotice();
        if (notice instanceof Notice.LeaderChanged changed) {
            leaderMonitor.onLeaderChanged(changed);
            snapshots.receiver().leader(changed.leader().owner().node());
            commandFeeder.onLeaderChanged(changed.leader().owner().node());
            reads.leaderChanged(clock.iterationMillis());
            session.onLeaderChanged(leaderMonitor.takesCommands());
        } else if (notice instanceof Notice.CommandsRefused refused) {
            if (refused.session().equals(session.id())) {
                session.onRejectedRemotely(refused.firstSequence(), refused.reason(), clock.iterationMillis());
                return;
            }
            commandFeeder.onClientRefused(refused.session());
        } else if (notice instanceof Notice.ReadPointReady ready) {
            boolean byLease = ready.leaseEndMillis() != 0;
            long leaseEndMillis = byLease ? clock.iterationMillis() + ready.leaseEndMillis() - clock.coreMillis() : 0;
            reads.ready(ready.nonce(), ready.point(), leaseEndMillis);
            return;
        } else if (notice instanceof Notice.LocalReadPoint local) {
            reads.readyLocally(local, clock.iterationMillis() + local.leaseEndMillis() - clock.coreMillis());
            return;
        } else if (notice instanceof Notice.CatchUpRead read) {
            if (!chosenDispatcher.readForCatchUp(read)) {
                filter.countDropped(DropReason.READS_BUSY, 1);
            }
            return;
        } else if (notice instanceof Notice.SnapshotNeeded needed) {
            snapshots.receiver().onSnapshotNeeded(needed);
            duties.service().onSnapshotNeeded(needed);
            return;
        } else if (notice instanceof Notice.ChangeDeferred deferred) {
            duties.changes().onDeferred(deferred.answer());
            return;
        } else if (notice instanceof Notice.MustStop mustStop) {
            if (mustStop.isCopy()) {
                core.stopAsCopy(mustStop.reason());
            } else {
                core.stop(mustStop.reason());
            }
            return;
        }
        duties.onNotice(notice);
        ports.onNotice(notice);
    }
}
