// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.driver.DiskTimeouts;
import io.paxos.driver.SnapshotOptions;
import io.paxos.model.Batch;
import io.paxos.model.ClusterId;
import io.paxos.model.Command;
import io.paxos.model.FoundingPlan;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.protocol.LeaseTerms;
import io.paxos.protocol.ProtocolLimits;
import io.paxos.protocol.Timing;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The validated, immutable settings of a node. {@link #toString()} prints all of them. */
public final class NodeConfiguration {

    /** Upper bound of a frame's overhead for one page. Each slot of the page adds at most {@link #SLOT_BYTES}. */
    private static final int FRAME_BYTES = 4_096;

    private static final int SLOT_BYTES = 64;

    private static final Duration DURATION_MIN = Duration.ofMillis(1);
    private static final Duration INTERVAL_MAX = Duration.ofHours(1);
    private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

    private final ClusterId cluster;
    private final NodeId node;
    private final FoundingPlan plan;
    private final Path directory;
    private final boolean directWrites;
    private final boolean formatIfEmpty;
    private final boolean rejoin;
    private final Transport transport;
    private final StateMachine stateMachine;
    private final @Nullable Executor completionExecutor;
    private final NodeListener listener;
    private final Duration submitTimeout;
    private final Timing timing;
    private final ProtocolLimits limits;
    private final int submittedCommandsMax;
    private final long submittedBytesMax;
    private final long inboxBytesMax;
    private final long applyBacklogBytesMax;
    private final long journalBacklogBytesMax;
    private final int readsMax;
    private final LeaseTerms leases;
    private final DiskTimeouts diskTimeouts;
    private final SnapshotOptions snapshots;
    private final int snapshotWritePercentMax;

    NodeConfiguration(NodeBuilder from) {
        cluster = present("cluster", from.cluster);
        node = present("node", from.node);
        plan = new FoundingPlan(present("voters", from.voters), from.learners, from.quorums, from.alpha);
        if (node.isNone() || !(plan.voters().contains(node) || plan.isLearner(node))) {
            throw new IllegalArgumentException("node: " + node + " is not one of the founding voters " + plan.voters()
                    + (plan.learners().isEmpty() ? "" : ", nor of the founding learners " + plan.learners()));
        }
        directory = present("directory", from.directory);
        directWrites = from.directWrites;
        formatIfEmpty = from.formatIfEmpty;
        rejoin = from.rejoin;
        if (rejoin && plan.isLearner(node)) {
            throw new IllegalArgumentException(
                    "rejoin: true, but " + node + " is one of the founding learners " + plan.learners()
                            + ", which have no vote to lose: call formatIfEmpty(true) if its directory was lost");
        }
        if (rejoin && plan.voters().size() == 1) {
            throw new IllegalArgumentException(
                    "rejoin: true, but " + node + " is the only voter, so no other member can provide the log");
        }
        transport = present("transport", from.transport);
        stateMachine = present("stateMachine", from.stateMachine);
        completionExecutor = from.completionExecutor;
        listener = from.listener;
        submitTimeout = requireTimeout("submitTimeout", from.submitTimeout);
        timing = timing(from);
        limits = limits(from);
        requireCarried(limits, transport.frameBytesMax());
        submittedCommandsMax = (int) require("submittedCommandsMax", from.submittedCommandsMax, 1, 1 << 20);
        submittedBytesMax =
                requireBuffer("submittedBytesMax", from.submittedBytesMax, "batchBytesMax", limits.batchBytesMax());
        readsMax = (int) require("readsMax", from.readsMax, 1, 1 << 24);
        Integer drift = from.clockDriftPartsPerMillion;
        leases = drift == null ? LeaseTerms.OFF : leases(timing, drift);
        inboxBytesMax = requireBuffer("inboxBytesMax", from.inboxBytesMax, "pageBytesMax", limits.pageBytesMax());
        applyBacklogBytesMax = requireBuffer(
                "applyBacklogBytesMax", from.applyBacklogBytesMax, "batchBytesMax", limits.batchBytesMax());
        journalBacklogBytesMax = requireBuffer(
                "journalBacklogBytesMax", from.journalBacklogBytesMax, "batchBytesMax", limits.batchBytesMax());
        diskTimeouts = diskTimeouts(from, timing);
        snapshotWritePercentMax = (int) require("snapshotWritePercentMax", from.snapshotWritePercentMax, 1, 100);
        long snapshotLimit = 1L << 50;
        snapshots = new SnapshotOptions(
                require("snapshotEveryBytes", from.snapshotEveryBytes, 0, snapshotLimit),
                require("snapshotEverySlots", from.snapshotEverySlots, 0, snapshotLimit),
                require("snapshotRetainedBytesMax", from.snapshotRetainedBytesMax, 0, snapshotLimit),
                // A piece must fit into a frame, and the transport is only known to carry one page.
                Math.min(SnapshotOptions.DEFAULT.pieceBytes(), limits.pageBytesMax()),
                SnapshotOptions.DEFAULT.piecesMax(),
                require("snapshotFetchBytesPerSecond", from.snapshotFetchBytesPerSecond, 0, snapshotLimit));
    }

    /** Checks the rules of {@link Timing} first, so that the messages name the methods of the builder. */
    private static Timing timing(NodeBuilder from) {
        long heartbeat = require("heartbeat", from.heartbeat, INTERVAL_MAX).toMillis();
        long min = require("electionTimeout", from.electionTimeoutMin, INTERVAL_MAX)
                .toMillis();
        long max = require("electionTimeout", from.electionTimeoutMax, INTERVAL_MAX)
                .toMillis();
        if (min < 3 * heartbeat) {
            throw new IllegalArgumentException(
                    min == Timing.DEFAULT.electionTimeoutMinMillis()
                            ? "heartbeat: " + heartbeat + " ms is more than a third of the minimum election timeout of "
                                    + min + " ms; also call electionTimeout(min, max) with at least " + 3 * heartbeat
                                    + " ms"
                            : "electionTimeout: the minimum of " + min + " ms is less than three heartbeats of "
                                    + heartbeat + " ms; raise it, or call heartbeat(interval) with a shorter interval");
        }
        if (max <= min) {
            throw new IllegalArgumentException(
                    "electionTimeout: the maximum of " + max + " ms must exceed the minimum of " + min + " ms");
        }
        return new Timing(
                heartbeat,
                min,
                max,
                require("retransmit", from.retransmit, INTERVAL_MAX).toMillis());
    }

    /** Checks the limits that depend on each other first, so that the messages name both settings. */
    private static ProtocolLimits limits(NodeBuilder from) {
        long batch = require("batchBytesMax", from.batchBytesMax, 1_024, 64 << 20);
        long inFlight = require("inFlightSlotsMax", from.inFlightSlotsMax, 1, 65_536);
        requireAtLeast("pageBytesMax", from.pageBytesMax, "batchBytesMax", batch);
        requireBuffer("leaderPendingBytesMax", from.leaderPendingBytesMax, "batchBytesMax", batch);
        requireAtLeast("openVotesMax", from.openVotesMax, "inFlightSlotsMax", inFlight);
        // An acceptor may hold the open slots of two leaders at the same time.
        requireAtLeast("openVotesMax", from.openVotesMax, "twice alpha", 2L * from.alpha);
        return new ProtocolLimits(
                from.inFlightSlotsMax,
                from.batchBytesMax,
                from.batchCommandsMax,
                from.leaderPendingBytesMax,
                from.pageBytesMax,
                from.pageSlotsMax,
                from.openVotesMax);
    }

    private static LeaseTerms leases(Timing timing, int driftPartsPerMillion) {
        try {
            return LeaseTerms.of(timing.electionTimeoutMinMillis(), driftPartsPerMillion);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("leasedReads: " + invalid.getMessage(), invalid);
        }
    }

    private static long requireBuffer(String field, long bytes, String otherField, long otherBytes) {
        requireAtLeast(field, bytes, otherField, otherBytes);
        return require(field, bytes, otherBytes, 1L << 40);
    }

    private static void requireAtLeast(String field, long value, String otherField, long otherValue) {
        if (value < otherValue) {
            throw new IllegalArgumentException(
                    field + ": " + value + " must be at least " + otherField + ", which is " + otherValue);
        }
    }

    /** Checks that a page fits into a frame. Otherwise a large batch would never arrive, and would block the log. */
    private static void requireCarried(ProtocolLimits limits, int frameBytesMax) {
        long pageMax = frameBytesMax - FRAME_BYTES - (long) SLOT_BYTES * limits.pageSlotsMax();
        long slotsMax = ((long) frameBytesMax - FRAME_BYTES - limits.batchBytesMax()) / SLOT_BYTES;
        if (slotsMax >= 1 && limits.pageSlotsMax() > slotsMax) {
            throw new IllegalArgumentException("pageSlotsMax: " + limits.pageSlotsMax()
                    + " is outside the allowed range 1.." + slotsMax + ", since the transport carries frames of up to "
                    + frameBytesMax + " bytes (its frameBytesMax), and batchBytesMax is " + limits.batchBytesMax());
        }
        if (limits.pageBytesMax() > pageMax) {
            throw new IllegalArgumentException("pageBytesMax: " + limits.pageBytesMax()
                    + " is outside the allowed range 1.." + pageMax + ", since the transport carries frames of up to "
                    + frameBytesMax + " bytes (its frameBytesMax), and pageSlotsMax is " + limits.pageSlotsMax());
        }
    }

    private static DiskTimeouts diskTimeouts(NodeBuilder from, Timing timing) {
        long stopAfter = requireTimeout("diskStopAfter", from.diskStopAfter).toMillis();
        DiskTimeouts defaults = DiskTimeouts.of(timing, stopAfter);
        Duration resignAfter = from.diskResignAfter;
        if (resignAfter == null) {
            resignAfter = Duration.ofMillis(defaults.resignAfterMillis());
        } else if (resignAfter.toMillis() < 1 || resignAfter.toMillis() > stopAfter) {
            throw new IllegalArgumentException("diskResignAfter: " + resignAfter
                    + " is outside the allowed range PT0.001S.." + Duration.ofMillis(stopAfter)
                    + ", which is diskStopAfter");
        }
        Duration healthyAfter = from.diskWellAfter;
        return new DiskTimeouts(
                resignAfter.toMillis(),
                healthyAfter == null
                        ? DiskTimeouts.healthyAfterMillis(timing, resignAfter.toMillis())
                        : requireTimeout("diskWellAfter", healthyAfter).toMillis(),
                stopAfter);
    }

    private static <T> T present(String field, @Nullable T value) {
        if (value == null) {
            throw new IllegalArgumentException(field + ": missing; call " + field + "(…) on the builder");
        }
        return value;
    }

    private static long require(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    field + ": " + value + " is outside the allowed range " + min + ".." + max);
        }
        return value;
    }

    private static Duration require(String field, Duration value, Duration max) {
        if (value.compareTo(DURATION_MIN) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    field + ": " + value + " is outside the allowed range " + DURATION_MIN + ".." + max);
        }
        return value;
    }

    /** Checks that a timeout is between 1 ms and 1 day. */
    static Duration requireTimeout(String field, Duration value) {
        return require(field, value, TIMEOUT_MAX);
    }

    public ClusterId cluster() {
        return cluster;
    }

    public NodeId node() {
        return node;
    }

    /** Returns the founding voters in ascending order. */
    public List<NodeId> voters() {
        return plan.voters();
    }

    /** Returns the founding learners in ascending order. */
    public List<NodeId> learners() {
        return plan.learners();
    }

    public QuorumSystem quorums() {
        return plan.quorums();
    }

    public Path directory() {
        return directory;
    }

    public Duration submitTimeout() {
        return submitTimeout;
    }

    /** Returns the maximum size of a command in bytes, which is the size of a batch minus its headers. */
    public int commandBytesMax() {
        return limits.batchBytesMax() - Batch.HEADER_BYTES - Command.OVERHEAD_BYTES;
    }

    FoundingPlan plan() {
        return plan;
    }

    boolean rejoin() {
        return rejoin;
    }

    boolean directWrites() {
        return directWrites;
    }

    boolean formatIfEmpty() {
        return formatIfEmpty;
    }

    Transport transport() {
        return transport;
    }

    StateMachine stateMachine() {
        return stateMachine;
    }

    @Nullable
    Executor completionExecutor() {
        return completionExecutor;
    }

    NodeListener listener() {
        return listener;
    }

    Timing timing() {
        return timing;
    }

    ProtocolLimits limits() {
        return limits;
    }

    int submittedCommandsMax() {
        return submittedCommandsMax;
    }

    long submittedBytesMax() {
        return submittedBytesMax;
    }

    long inboxBytesMax() {
        return inboxBytesMax;
    }

    long applyBacklogBytesMax() {
        return applyBacklogBytesMax;
    }

    long journalBacklogBytesMax() {
        return journalBacklogBytesMax;
    }

    int readsMax() {
        return readsMax;
    }

    LeaseTerms leases() {
        return leases;
    }

    DiskTimeouts diskTimeouts() {
        return diskTimeouts;
    }

    int snapshotWritePercentMax() {
        return snapshotWritePercentMax;
    }

    SnapshotOptions snapshots() {
        return snapshots;
    }

    @Override
    public String toString() {
        return "cluster=" + cluster + ", node=" + node + ", voters=" + plan.voters() + ", learners="
                + plan.learners() + ", quorums=" + plan.quorums()
                + ", alpha=" + plan.alpha() + ", directory=" + directory + ", directWrites=" + directWrites
                + ", formatIfEmpty=" + formatIfEmpty
                + ", rejoin=" + rejoin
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
                + ", submittedCommandsMax=" + submittedCommandsMax + ", submittedBytesMax=" + submittedBytesMax
                + ", readsMax=" + readsMax
                + ", leases=" + (leases.equals(LeaseTerms.OFF) ? "off" : leases)
                + ", inboxBytesMax=" + inboxBytesMax + ", applyBacklogBytesMax=" + applyBacklogBytesMax
                + ", journalBacklogBytesMax=" + journalBacklogBytesMax + ", diskResignAfter="
                + Duration.ofMillis(diskTimeouts.resignAfterMillis()) + ", diskWellAfter="
                + Duration.ofMillis(diskTimeouts.healthyAfterMillis()) + ", diskStopAfter="
                + Duration.ofMillis(diskTimeouts.stopAfterMillis()) + ", snapshotEveryBytes=" + snapshots.everyBytes()
                + ", snapshotEverySlots=" + snapshots.everySlots() + ", snapshotRetainedBytesMax="
                + snapshots.retainedBytesMax() + ", snapshotFetchBytesPerSecond=" + snapshots.bytesPerSecond()
                + ", snapshotWritePercentMax=" + snapshotWritePercentMax;
    }
}
