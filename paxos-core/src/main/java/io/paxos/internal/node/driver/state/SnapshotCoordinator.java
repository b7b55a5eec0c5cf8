// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.ForcedMark;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.TickPort;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.member.WitnessLog;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.model.MemberId;
import java.util.function.Consumer;

/**
 * Assembles the three roles around snapshots, and runs them in order in each iteration of the driver.
 *
 * <ul>
 *   <li>The {@link SnapshotSaver} saves the state and trims the log.
 *   <li>The {@link SnapshotProvider} serves snapshots to other members.
 *   <li>The {@link SnapshotReceiver} fetches and installs one.
 * </ul>
 *
 * <p>They share a {@link StatePolicy}, which makes the decisions that depend on where the state lives. The core learns
 * only two facts: that snapshots cover the log up to a slot, and that the state was replaced.
 *
 * <p>Not thread-safe. Call the public methods during an iteration of the driver, unless they state otherwise.
 */
public final class SnapshotCoordinator {
    private final PauseAwareClock clock;
    private final long restoredSlot;
    private final SnapshotSchedule schedule;
    private final SnapshotFetch fetch;
    private final StatePolicy policy;
    private final SnapshotSaver saver;
    private final SnapshotProvider provider;
    private final SnapshotReceiver receiver;

    public SnapshotCoordinator(
            EffectExecutor core,
            PauseAwareClock clock,
            FrameSender outbox,
            ForcedMark mark,
            ApplyFeed feed,
            NodeSession session,
            DriverPorts ports,
            WorkerPorts workers,
            DriverOptions options,
            DurableState recovered,
            RestorePoint restored,
            RetainedLog log,
            Consumer<InstallResult> onInstalled,
            long seed) {
        this.clock = clock;
        this.restoredSlot = restored.slot();
        MemberId self = recovered.self();
        SnapshotPorts files = workers.snapshots();
        this.schedule = new SnapshotSchedule(options.snapshots(), seed + 1);
        this.fetch = new SnapshotFetch(
                options.snapshots(), options.timing().electionTimeoutMaxMillis(), files, outbox::send, seed + 2);
        if (options.retention().isLogTheState()) {
            fetch.preferOldest();
        }
        var replayCost = new ReplayCost(options.snapshots().replaySlotMicros());
        this.policy =
                StatePolicy.of(self, feed, outbox, files, schedule, fetch, replayCost, options, this::retainServed);
        policy.onRestored(restored);
        var witnessLog = new WitnessLog(self, core, clock, outbox, feed, session, ports, log, options);
        var trimmedPeers = new TrimmedPeers(feed, outbox::send, options.timing().electionTimeoutMaxMillis());
        this.saver = new SnapshotSaver(
                core,
                clock,
                mark,
                feed,
                log,
                witnessLog,
                files,
                schedule,
                replayCost,
                policy,
                fetch::isActive,
                options.snapshots());
        this.provider = new SnapshotProvider(clock, outbox, feed, log, files, schedule, policy, options.snapshots());
        this.receiver = new SnapshotReceiver(
                core, clock, feed, session, log, trimmedPeers, fetch, policy, onInstalled, recovered, restored);
        Founding adopted = recovered.founding();
        if (adopted != null) {
            setFounding(adopted);
        }
    }

    private void retainServed() {
        provider.retainServed();
    }

    public SnapshotSaver saver() {
        return saver;
    }

    public SnapshotProvider provider() {
        return provider;
    }

    public SnapshotReceiver receiver() {
        return receiver;
    }

    /** See {@link StatePolicy#onOlderSnapshotFound}. Call before the first iteration. */
    public void restoreCoveredSlot(long slot, SnapshotInterval interval) {
        policy.onOlderSnapshotFound(Math.min(slot, restoredSlot), interval);
    }

    public void setFounding(Founding adopted) {
        saver.setFounding(adopted);
        provider.setFounding(adopted);
    }

    // ---- iterations --------------------------------------------------------------------------------------------

    public void setTime(long millis) {
        schedule.setTime(millis);
    }

    /** Reports the restored state to the core, in the first iteration. */
    public void begin() {
        policy.onSnapshotUsed(clock.iterationMillis());
        receiver.begin();
    }

    /**
     * Counts newly applied slots. Call it before {@link ApplyFeed#applied}, because it needs the previous applied slot.
     */
    public void onApplied(AppliedReport report) {
        saver.onApplied(report);
        fetch.onApplied(report.slot());
    }

    public void endIteration() {
        receiver.endIteration();
        saver.endIteration();
        provider.retainServed();
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis() {
        return receiver.hasWork() || provider.holdsSnapshot() ? 0 : saver.dueMillis();
    }

    // ---- status ------------------------------------------------------------------------------------------------

    public DivergenceRules divergenceRules() {
        return policy.divergenceRules();
    }

    public SnapshotStatus status() {
        return new SnapshotStatus(
                schedule.newest(),
                schedule.newestBytes(),
                policy.isTakingSnapshot(),
                fetch.fetching(),
                fetch.source(),
                fetch.storedBytes(),
                fetch.bytesPerSecond(clock.iterationMillis()),
                fetch.bufferedBytes(),
                policy.flushedSlot(),
                schedule.laterBytes());
    }
}
