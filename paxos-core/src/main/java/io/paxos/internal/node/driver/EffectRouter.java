// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Proposal;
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
        DriverParts parts,
        SnapshotCoordinator snapshots,
        ChosenValueDispatcher chosenDispatcher,
        ReadScheduler reads,
        MemberDuties duties) {

    /** Called before this node stores the {@link Founding}: the id and initial membership of its cluster. */
    void onAdopting(Founding founding) {
        snapshots.setFounding(founding);
        duties.members().onFounded(founding.membership());
        parts.workers.onFounded(founding);
    }

    /** Called for each heartbeat that this node sends as leader. */
    void onHeartbeatSent(Heartbeat heartbeat) {
        parts.leaderMonitor.onHeartbeatSent(heartbeat);
    }

    void onChosen(List<Proposal> values) {
        parts.ports.onChosen(values);
        chosenDispatcher.onChosen(values);
    }

    void onNotice(Notice notice) {
        parts.brief.onNotice();
        if (notice instanceof Notice.LeaderChanged changed) {
            parts.leaderMonitor.onLeaderChanged(changed);
            snapshots.leader(changed.leader().owner().node());
            parts.commandFeeder.onLeaderChanged(changed.leader().owner().node());
            reads.leaderChanged(parts.clock.iterationMillis());
            parts.session.onLeaderChanged(parts.leaderMonitor.takesCommands());
        } else if (notice instanceof Notice.CommandsRefused refused) {
            if (refused.session().equals(parts.session.id())) {
                parts.session.onRejectedRemotely(
                        refused.firstSequence(), refused.reason(), parts.clock.iterationMillis());
                return;
            }
            parts.commandFeeder.onClientRefused(refused.session());
        } else if (notice instanceof Notice.ReadPointReady ready) {
            boolean byLease = ready.leaseEndMillis() != 0;
            long leaseEndMillis =
                    byLease ? parts.clock.iterationMillis() + ready.leaseEndMillis() - parts.clock.coreMillis() : 0;
            reads.ready(ready.nonce(), ready.point(), leaseEndMillis);
            return;
        } else if (notice instanceof Notice.LocalReadPoint local) {
            reads.readyLocally(
                    local, parts.clock.iterationMillis() + local.leaseEndMillis() - parts.clock.coreMillis());
            return;
        } else if (notice instanceof Notice.CatchUpRead read) {
            if (!chosenDispatcher.readForCatchUp(read)) {
                parts.filter.countDropped(DropReason.READS_BUSY, 1);
            }
            return;
        } else if (notice instanceof Notice.SnapshotNeeded needed) {
            snapshots.onSnapshotNeeded(needed);
            duties.service().onSnapshotNeeded(needed);
            return;
        } else if (notice instanceof Notice.ChangeDeferred deferred) {
            duties.changes().onDeferred(deferred.answer());
            return;
        } else if (notice instanceof Notice.MustStop mustStop) {
            if (mustStop.isCopy()) {
                parts.core.stopAsCopy(mustStop.reason());
            } else {
                parts.core.stop(mustStop.reason());
            }
            return;
        }
        duties.onNotice(notice);
        parts.ports.onNotice(notice);
    }
}
