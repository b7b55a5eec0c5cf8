// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.EarlyResults;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.node.driver.read.LoadTracker;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.internal.node.driver.state.DivergenceDetector;
import io.paxos.internal.node.driver.state.SnapshotCoordinator;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Replica;

/** Passes each advance of the state machine to the parts that depend on it. Used only by the driver's thread. */
final class AppliedProgress {

    private final Replica replica;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final ApplyFeed feed;
    private final BriefIterations brief;
    private final NodeSession session;
    private final SnapshotCoordinator snapshots;
    private final RetainedLog log;
    private final LoadTracker load;
    private final MemberDuties duties;
    private final DivergenceDetector divergenceDetector;

    /** Log timestamp (agreed time) at which the next session expires, as last reported to the core. */
    private long nextExpiryMillis = Long.MAX_VALUE;

    AppliedProgress(
            Replica replica,
            EffectExecutor core,
            PauseAwareClock clock,
            ApplyFeed feed,
            BriefIterations brief,
            NodeSession session,
            SnapshotCoordinator snapshots,
            RetainedLog log,
            LoadTracker load,
            MemberDuties duties,
            DivergenceDetector divergenceDetector) {
        this.replica = replica;
        this.core = core;
        this.clock = clock;
        this.feed = feed;
        this.brief = brief;
        this.session = session;
        this.snapshots = snapshots;
        this.log = log;
        this.load = load;
        this.duties = duties;
        this.divergenceDetector = divergenceDetector;
    }

    void onApplied(AppliedReport report) {
        if (core.isStopped()) {
            return;
        }
        if (session.showsAnotherProcess(report)) {
            core.stopAsCopy(session.reasonToStopAsCopy());
            return;
        }
        brief.onSlotInput();
        snapshots.onApplied(report);
        load.onStateChanged(report.hasOwnSession());
        feed.applied(report.slot(), report.bytes());
        log.setIndex(report.logIndex());
        session.onApplied(report, clock.iterationMillis());
        if (report.agreedTimeMillis() > replica.agreedTimeMillis()) {
            core.step(new Event.TimeApplied(report.agreedTimeMillis()));
        }
        reportNextExpiry(report.nothingExpiresBeforeMillis());
        duties.members().onApplied(report.members());
        duties.reportVoters();
        report.digests().forEach(divergenceDetector::onApplied);
    }

    void onEarlyResults(EarlyResults early) {
        if (core.isStopped()) {
            return;
        }
        if (session.showsAnotherProcess(early)) {
            core.stopAsCopy(session.reasonToStopAsCopy());
        } else {
            session.onEarlyResults(early, clock.iterationMillis());
        }
    }

    void onSnapshotInstalled(InstallResult report) {
        RestorePoint restored = report.restored();
        log.setIndex(LogIndex.startingAfter(restored.slot(), restored.agreedTimeMillis()));
        load.onStateChanged(restored.hasOwnSession());
        duties.members().onApplied(restored.members());
        divergenceDetector.onRestored(restored.slot());
        reportNextExpiry(report.nothingExpiresBeforeMillis());
    }

    private void reportNextExpiry(long agreedMillis) {
        if (agreedMillis != nextExpiryMillis) {
            nextExpiryMillis = agreedMillis;
            core.step(new Event.NextExpiry(agreedMillis));
        }
    }
}
