// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.NodeListener;
import io.paxos.StateMachine;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.driver.DiskTimeouts;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.node.runtime.NodeSettings;
import io.paxos.internal.node.runtime.UpkeepFiles;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.TimeSettings;
import io.paxos.internal.node.work.FoundingPermit;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.transport.ReplicaDisk;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values of a {@link CheckedConfiguration}, including those that the API hides. */
public record CheckedConfiguration(
        NodeId node,
        NodeSettings settings,
        Path directory,
        boolean directWrites,
        FirstStart firstStart,
        @Nullable ReplicaDisk replicaDisk,
        String clientAddress,
        Transport transport,
        StateMachine stateMachine,
        @Nullable Executor completionExecutor,
        NodeListener listener,
        Duration submitTimeout,
        TimeSettings time,
        Supplier<CommitClock> commitClocks,
        Map<String, String> comparedSettings) {

    public ClusterId cluster() {
        return settings.cluster();
    }

    public List<NodeId> voters() {
        return settings.plan().voters();
    }

    public List<NodeId> learners() {
        return settings.plan().learners();
    }

    public Duration electionTimeoutMax() {
        return Duration.ofMillis(settings.options().timing().electionTimeoutMaxMillis());
    }

    public boolean joinsAutomatically() {
        return settings.startMode().isAutomatic();
    }

    /** Returns whether the node starts on an empty directory, and may then take part in a founding. */
    boolean mayFormat() {
        return firstStart.mayFormat() || joinsAutomatically();
    }

    UpkeepFiles upkeepFiles() {
        Path path = firstStart.permitDirectory();
        var permit =
                new FoundingPermit(new FileStorage(path), path.toAbsolutePath().toString(), firstStart.needsPermit());
        return new UpkeepFiles(permit, replicaDisk);
    }

    public List<NodeId> localReaders() {
        return settings.options().leases().localReaders();
    }

    public int commandBytesMax() {
        return settings.options().limits().batchBytesMax() - Batch.HEADER_BYTES - Command.OVERHEAD_BYTES;
    }

    public boolean isWitness() {
        return stateMachine instanceof WitnessMachine;
    }

    /** Throws for a witness, whose empty tables would give wrong answers about sessions and entries. */
    void requireState() {
        checkState(!isWitness(), NodeOutcomes.WITNESS.detail());
    }

    CommitClock newCommitClock() {
        return commitClocks.get();
    }

    @Override
    public String toString() {
        FoundingPlan plan = settings.plan();
        DriverOptions options = settings.options();
        Timing timing = options.timing();
        ProtocolLimits limits = options.limits();
        DiskTimeouts diskTimeouts = options.disk();
        SnapshotOptions snapshots = options.snapshots();
        LeaseTerms leases = options.leases();
        return "cluster=" + cluster() + ", node=" + node + ", voters=" + plan.voters() + ", learners="
                + plan.learners() + ", quorums=" + plan.quorums()
                + ", alpha=" + plan.alpha() + ", directory=" + directory + ", directWrites=" + directWrites
                + ", formatIfEmpty=" + (firstStart.mayFormat() && !firstStart.needsPermit())
                + (settings.joining() ? ", join=true" : "")
                + (joinsAutomatically() ? ", autoJoin=true" : "")
                + (clientAddress.isEmpty() ? "" : ", clientAddress=" + clientAddress)
                + (time.isWanted() ? ", commitTime=true, clockErrorMax=" + time.errorMicrosMax() + " µs" : "")
                + ", transport=" + transport.getClass().getName() + ", stateMachine="
                + stateMachine.getClass().getName() + ", completionExecutor="
                + (completionExecutor == null
                        ? "the library's"
                        : completionExecutor.getClass().getName())
                + ", listener=" + listener.getClass().getName() + ", submitTimeout=" + submitTimeout + ", heartbeat="
                + Duration.ofMillis(timing.heartbeatMillis()) + ", electionTimeoutMin="
                + Duration.ofMillis(timing.electionTimeoutMinMillis()) + ", electionTimeoutMax="
                + Duration.ofMillis(timing.electionTimeoutMaxMillis()) + ", retransmit="
                + Duration.ofMillis(timing.retransmitMillis()) + ", inFlightSlotsMax=" + limits.inFlightSlotsMax()
                + ", batchBytesMax=" + limits.batchBytesMax() + ", batchCommandsMax=" + limits.batchCommandsMax()
                + ", leaderPendingBytesMax=" + limits.pendingBytesMax() + ", pageBytesMax=" + limits.pageBytesMax()
                + ", pageSlotsMax=" + limits.pageSlotsMax() + ", openVotesMax=" + limits.openVotesMax()
                + ", submittedCommandsMax=" + settings.submittedCommandsMax() + ", submittedBytesMax="
                + settings.submittedBytesMax()
                + ", readsMax=" + settings.readsMax()
                + ", leases=" + (leases.equals(LeaseTerms.OFF) ? "off" : leases)
                + ", inboxBytesMax=" + settings.inboxBytesMax() + ", applyBacklogBytesMax="
                + options.applyBacklogBytesMax()
                + ", journalBacklogBytesMax=" + options.journalBacklogBytesMax() + ", diskResignAfter="
                + Duration.ofMillis(diskTimeouts.resignAfterMillis()) + ", diskWellAfter="
                + Duration.ofMillis(diskTimeouts.healthyAfterMillis()) + ", diskStopAfter="
                + Duration.ofMillis(diskTimeouts.stopAfterMillis()) + ", snapshotEveryBytes=" + snapshots.everyBytes()
                + ", snapshotEverySlots=" + snapshots.everySlots() + ", snapshotRetainedBytesMax="
                + snapshots.retainedBytesMax() + ", snapshotFetchBytesPerSecond=" + snapshots.bytesPerSecond()
                + ", snapshotWritePercentMax=" + settings.snapshotWritePercentMax()
                + ", logRetainedBytes=" + options.retention().bytes() + ", logRetainedAge="
                + Duration.ofMillis(options.retention().ageMillis()) + ", logRetainedBytesMax="
                + options.retention().bytesMax()
                + ", preferredLeaders=" + options.preferredLeaders().order() + ", preferredLeaderWait="
                + Duration.ofMillis(options.preferredLeaders().waitMillis());
    }

    public long electionTimeoutMaxMillis() {
        return settings.options().timing().electionTimeoutMaxMillis();
    }
}
