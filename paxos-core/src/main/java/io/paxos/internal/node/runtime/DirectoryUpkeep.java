// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.journal.SlotTimes;
import io.paxos.internal.journal.SlotTimesFile;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.work.FoundingPermit;
import io.paxos.internal.node.work.JoinsFile;
import io.paxos.internal.node.work.PermitWatch;
import io.paxos.internal.node.work.ReportInbox;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.internal.transport.LedgerCopyCheck;
import io.paxos.internal.transport.ReplicaDisk;
import io.paxos.internal.transport.ReplicaDiskAge;
import io.paxos.internal.transport.TransportExtensions;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Follows the {@link FoundingPermit}, and stores the {@link AgeLedger}, the {@link JoinsFile} and the
 * {@link SlotTimesFile}. A lone node and a host's placement have one instance each, and a group's replica has none.
 */
final class DirectoryUpkeep {
    private static final Logger LOG = Loggers.of(DirectoryUpkeep.class);

    private final String name;
    private final PermitWatch permit;
    private final JoinsFile joins;
    private final AgeLedger ages;
    private final @Nullable ReplicaDiskAge replicaAge;

    /** Null if the directory cannot be the source of a past state. */
    private final @Nullable SlotTimesFile times;

    private final Executor fileThread;
    private final TaskHealth tasks;
    private final AtomicBoolean isQueued = new AtomicBoolean();

    /**
     * Reads the files. Neither the driver nor the transport may have started.
     *
     * @param fileThread runs its tasks in order, and ends before the node gives up its directory
     */
    DirectoryUpkeep(
            NodeComponents node,
            UpkeepFiles files,
            Driver driver,
            ReportInbox inbox,
            Executor fileThread,
            TaskHealth tasks)
            throws IOException {
        DurableState recovered = node.journal().recovered();
        this.name = node.name();
        this.permit = new PermitWatch(files.permit(), recovered, node.settings().plan(), driver, inbox);
        this.joins = new JoinsFile(node.directory(), driver.autoJoin());
        boolean hasPastStates = node.environment().isAlone()
                && !recovered.self().isWitness()
                && !node.settings().options().retention().isLogTheState();
        this.times = hasPastStates ? new SlotTimesFile(node.directory()) : null;
        this.fileThread = fileThread;
        this.tasks = tasks;
        this.ages = new AgeLedger(
                node.directory(),
                recovered.self(),
                recovered.boot(),
                new SecureRandom().nextLong(),
                reason -> LOG.warn("{}: ignores the file age, and begins a new one: {}", node.name(), reason));
        ReplicaDisk replicas = files.replicas();
        this.replicaAge = replicas == null ? null : new ReplicaDiskAge(replicas, ages, recovered.self());
        TransportExtensions.of(node.transport()).useAges(ages);
        node.transport().useCopyCheck(new LedgerCopyCheck(ages));
    }

    /** Warns if the started transport carries no ages. Its behavior decides, because a wrapper hides its class. */
    void onTransportStarted() {
        if (!ages.isAnnounced()) {
            LOG.warn(
                    "{}: the transport ignores useCopyCheck, so an old copy of a directory can vote, and lose"
                            + " acknowledged commands. Implement Transport.useCopyCheck. In a wrapper, forward"
                            + " useCopyCheck and extensions. Until then, never start a member on a snapshot of its"
                            + " volume",
                    name);
        }
    }

    /** Queues the work that is due. Called regularly, and never blocks. */
    void poll(DriverStatus status) {
        if (isQueued.compareAndSet(false, true)) {
            var mark = new SlotTimes.Mark(status.replica().knownChosen(), WallClock.epochMicros() / 1_000);
            fileThread.execute(() -> {
                isQueued.set(false);
                attempt(MonitoredTask.PERMIT, () -> permit.poll(belongsToCluster(status)));
                attempt(MonitoredTask.AGES, this::storeAges);
                attempt(MonitoredTask.JOINS, joins::storeChanges);
                attempt(MonitoredTask.LOG_TIMES, () -> storeTime(status, mark));
            });
        }
    }

    /** Stores the last changes, and deletes a permit that was used a moment ago. The file thread must have ended. */
    void finish(DriverStatus status) throws IOException {
        permit.poll(belongsToCluster(status));
        ages.store();
        if (replicaAge != null) {
            replicaAge.finish();
        }
        joins.storeChanges();
    }

    /** Returns whether the directory has stored a founding. */
    private static boolean belongsToCluster(DriverStatus status) {
        return status.cluster().membership() != null;
    }

    private void storeTime(DriverStatus status, SlotTimes.Mark mark) throws IOException {
        if (times != null && belongsToCluster(status)) {
            times.add(status.replica().founding(), mark, status.floor());
        }
    }

    private void storeAges() throws IOException {
        ages.store();
        if (replicaAge != null) {
            replicaAge.store();
        }
    }

    private void attempt(MonitoredTask task, ThrowingRunnable<IOException> work) {
        try {
            work.run();
            tasks.onSuccess(task);
        } catch (IOException failed) {
            tasks.onFailure(task, failed);
        }
    }
}
