// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.protocol.MessageSizes.FRAME_OVERHEAD_BYTES;
import static io.paxos.internal.protocol.MessageSizes.SLOT_OVERHEAD_BYTES;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.DerivedLimits;
import io.paxos.internal.facade.node.DirectoryProbes;
import io.paxos.internal.facade.node.FirstStart;
import io.paxos.internal.facade.node.MemberChecks;
import io.paxos.internal.facade.node.NodeStarter;
import io.paxos.internal.facade.node.WitnessMachine;
import io.paxos.internal.host.runtime.FileHostStorage;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.driver.DiskTimeouts;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.member.PreferredLeaders;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.read.LogRetention.WayBack;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.node.runtime.NodeSettings;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.TimeSettings;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.storage.PathCheck;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the settings of a {@link NodeBuilder}, and derives the missing ones. */
final class NodeSetup {
    /** A restart may have to apply this much log again, so a store is flushed more often than a snapshot is taken. */
    private static final long FLUSH_EVERY_BYTES = 16 << 20;

    private static final long STORE_LOG_RETAINED_BYTES = 1L << 30;

    /** A witness measures its log at each snapshot. It takes at least this number of them within its limit. */
    private static final int WITNESS_SNAPSHOTS_MIN = 32;

    private static final Duration INTERVAL_MAX = Duration.ofHours(1);

    private NodeSetup() {}

    /** @throws IllegalArgumentException if a setting is missing or invalid */
    static CheckedConfiguration check(NodeBuilder builder) {
        ClusterId cluster = requirePresent("cluster", builder.cluster);
        NodeId node = requirePresent("node", builder.node);
        List<NodeId> voters = requirePresent("voters", builder.voters);
        boolean join = builder.join;
        AllowedRange.require("founding learners", builder.learners.size(), 0, builder.foundingLearnersMax);
        // A joining node may list only some of the voters, so the cluster's quorums may be invalid for its list.
        QuorumSystem quorums = join ? new QuorumSystem.Majority() : builder.quorums;
        FoundingPlan plan = InvalidSettingException.checking(
                "voters", () -> new FoundingPlan(voters, builder.learners, quorums, builder.alpha));
        Path directory = requirePresent("directory", builder.directory);
        String pathProblem = PathCheck.problemOf(directory);
        if (pathProblem != null) {
            throw new InvalidSettingException("directory: " + pathProblem, null, "directory");
        }
        Transport transport = requirePresent("transport", builder.transport);
        TransportExtensions.of(transport).checkPort(node);
        String obstacle =
                new MemberChecks(node, plan, transport).firstStartObstacle(StartMode.of(join, builder.autoJoin));
        if (obstacle != null && DirectoryProbes.isUnformatted(directory)) { // start() checks any other
            throw NodeStarter.firstStartFailure(obstacle, join);
        }
        String clientAddress = builder.clientAddress;
        NodeAddress.requireValid(clientAddress);
        StateMachine stateMachine = stateMachineOf(builder);
        Duration submitTimeout = InvalidSettingException.checking(
                "submitTimeout", () -> Timeouts.require("submitTimeout", builder.submitTimeout));
        Timing timing = InvalidSettingException.checking("electionTimeout", () -> timing(builder));
        TimeSettings time = builder.time.check(builder.electionTimeoutMin);
        Supplier<CommitClock> commitClocks = builder.time.clocks(builder.electionTimeoutMin);
        var derived = new DerivedLimits(
                builder.batchBytesMax, builder.alpha, Runtime.getRuntime().maxMemory());
        ProtocolLimits limits = limits(builder, derived);
        requirePageFitsFrame(limits, transport.frameBytesMax());
        int submittedCommandsMax =
                (int) AllowedRange.require("submittedCommandsMax", builder.submittedCommandsMax, 1, 1 << 20);
        long submittedBytesMax = requireBufferSize(
                "submittedBytesMax",
                Objects.requireNonNullElse(builder.submittedBytesMax, derived.submittedBytesMax()),
                "batchBytesMax",
                limits.batchBytesMax());
        int readsMax = (int) AllowedRange.require("readsMax", builder.readsMax, 1, 1 << 24);
        LeaseTerms leases = leases(builder, timing);
        long inboxBytesMax = requireBufferSize(
                "inboxBytesMax",
                Objects.requireNonNullElse(builder.inboxBytesMax, derived.inboxBytesMax(limits.pageBytesMax())),
                "pageBytesMax",
                limits.pageBytesMax());
        long applyBacklogBytesMax = requireBufferSize(
                "applyBacklogBytesMax",
                Objects.requireNonNullElse(builder.applyBacklogBytesMax, derived.applyBacklogBytesMax()),
                "batchBytesMax",
                limits.batchBytesMax());
        long journalBacklogBytesMax = requireBufferSize(
                "journalBacklogBytesMax",
                Objects.requireNonNullElse(builder.journalBacklogBytesMax, derived.journalBacklogBytesMax()),
                "batchBytesMax",
                limits.batchBytesMax());
        DiskTimeouts diskTimeouts = diskTimeouts(builder, timing);
        int snapshotWritePercentMax =
                (int) AllowedRange.require("snapshotWritePercentMax", builder.snapshotWritePercentMax, 1, 100);
        int releaseMax = InvalidSettingException.checking("automaticReleaseMax", () ->
                (int) AllowedRange.require("automaticReleaseMax", builder.automaticReleaseMax, 0, Integer.MAX_VALUE));
        DriverOptions options = DriverOptions.of(
                        timing, limits, applyBacklogBytesMax, journalBacklogBytesMax, diskTimeouts)
                .with(snapshots(builder, limits))
                .withAutomaticReleaseMax(releaseMax)
                .with(builder.failurePolicy)
                .with(
                        leases,
                        retention(builder),
                        new PreferredLeaders(
                                builder.preferredLeaders,
                                Timeouts.require("preferredLeaderWait", builder.preferredLeaderWait)
                                        .toMillis()));
        NodeSettings settings = new NodeSettings(
                cluster,
                plan,
                StartMode.of(join, builder.autoJoin),
                options,
                submittedCommandsMax,
                submittedBytesMax,
                readsMax,
                snapshotWritePercentMax,
                inboxBytesMax);
        return new CheckedConfiguration(
                node,
                settings,
                directory,
                builder.directWrites,
                FirstStart.of(
                        builder.formatIfEmpty,
                        transport,
                        node,
                        Objects.requireNonNullElse(builder.hostDirectory, directory)),
                builder.hostDirectory == null ? null : new FileHostStorage(builder.hostDirectory).asDisk(),
                clientAddress,
                transport,
                stateMachine,
                builder.completionExecutor,
                builder.listener,
                submitTimeout,
                time,
                commitClocks,
                builder.hostSettings != null ? builder.hostSettings : comparedSettings(builder, time));
    }

    /** Returns the values of the settings that the members compare. A witness needs only some of them. */
    static Map<String, String> comparedSettings(NodeBuilder builder, TimeSettings time) {
        Map<String, String> values = new TreeMap<>();
        Integer drift = builder.clockDriftPartsPerMillion;
        if (drift != null || builder.witness) {
            values.put("electionTimeout", "from " + builder.electionTimeoutMin.toMillis() + " ms");
        }
        if (!builder.witness) {
            values.put("batchBytesMax", String.valueOf(builder.batchBytesMax));
            values.put("leasedReads", drift == null ? "off" : drift.toString());
            values.put("clockErrorMax", time.errorMicrosMax() == 0 ? "none" : time.errorMicrosMax() + " microseconds");
            values.put("automaticReleaseMax", String.valueOf(builder.automaticReleaseMax));
            values.put(
                    "onFailedCommand",
                    switch (builder.failurePolicy) {
                        case STOP, WAIT, SKIP -> builder.failurePolicy.name();
                        case WAIT_UNLESS_TEMPORARY, WAIT_AFTER_RESTART -> "the default";
                    });
        }
        return values;
    }

    private static StateMachine stateMachineOf(NodeBuilder builder) {
        checkArgument(!builder.witnessDropsLog || builder.witness, "witnessDropsLog: it needs witness(true)");
        return builder.witness ? new WitnessMachine() : requirePresent("stateMachine", builder.stateMachine);
    }

    private static SnapshotOptions snapshots(NodeBuilder builder, ProtocolLimits limits) {
        long snapshotLimit = 1L << 50;
        long everyBytes = Objects.requireNonNullElse(
                builder.snapshotEveryBytes,
                builder.stateMachine instanceof DiskStateMachine
                        ? FLUSH_EVERY_BYTES
                        : builder.defaultSnapshotEveryBytes);
        if (builder.witness) {
            long bytesMax = Math.min(FLUSH_EVERY_BYTES, retention(builder).bytesMax() / WITNESS_SNAPSHOTS_MIN);
            everyBytes =
                    builder.snapshotEveryBytes == null || everyBytes == 0 ? bytesMax : Math.min(everyBytes, bytesMax);
        }
        return new SnapshotOptions(
                AllowedRange.require("snapshotEveryBytes", everyBytes, 0, snapshotLimit),
                AllowedRange.require("snapshotEverySlots", builder.snapshotEverySlots, 0, snapshotLimit),
                AllowedRange.require("snapshotRetainedBytesMax", builder.snapshotRetainedBytesMax, 0, snapshotLimit),
                // Snapshots are sent in pieces. A piece no larger than a page is certain to fit into a frame.
                Math.min(SnapshotOptions.DEFAULT.pieceBytes(), limits.pageBytesMax()),
                SnapshotOptions.DEFAULT.piecesMax(),
                AllowedRange.require(
                        "snapshotFetchBytesPerSecond", builder.snapshotFetchBytesPerSecond, 0, snapshotLimit),
                SnapshotOptions.DEFAULT.copyKeptMillis(),
                Math.min(SnapshotOptions.DEFAULT.pieceBytesMax(), limits.pageBytesMax()),
                takesEarlySnapshots(builder) ? SnapshotOptions.DEFAULT.replaySlotMicros() : 0);
    }

    /** An explicit interval is the only trigger. Only a state in memory repeats its commands at a restart. */
    private static boolean takesEarlySnapshots(NodeBuilder builder) {
        return builder.snapshotEveryBytes == null
                && builder.snapshotEverySlots == 0
                && !builder.witness
                && !(builder.stateMachine instanceof DiskStateMachine)
                && !retention(builder).isLogTheState();
    }

    @SuppressWarnings("ReferenceEquality") // NONE is one instance.
    private static LogRetention retention(NodeBuilder builder) {
        Long bytesMax = builder.logRetainedBytesMax;
        if (builder.witness) {
            long limit = Objects.requireNonNullElse(bytesMax, LogRetention.DEFAULT.bytesMax());
            AllowedRange.require("logRetainedBytesMax of a witness", limit, 1 << 20, 1L << 50);
            return LogRetention.ofWitness(limit, builder.witnessDropsLog);
        }
        long defaultBytes = builder.stateMachine instanceof DiskStateMachine ? STORE_LOG_RETAINED_BYTES : 0;
        long bytes = Objects.requireNonNullElse(
                builder.logRetainedBytes,
                bytesMax == null ? defaultBytes : Math.max(0, Math.min(defaultBytes, bytesMax)));
        if (bytesMax != null) {
            requireAtLeast("logRetainedBytesMax", bytesMax, "logRetainedBytes", bytes);
        }
        Duration defaultAge =
                builder.stateMachine instanceof NodeAwareStateMachine aware ? aware.logRetainedAge() : Duration.ZERO;
        Duration age = Objects.requireNonNullElse(builder.logRetainedAge, defaultAge);
        var retention = new LogRetention(
                bytes,
                age.isZero()
                        ? 0
                        : Timeouts.requireInRange("logRetainedAge", age, Duration.ofDays(36_500))
                                .toMillis(),
                bytesMax != null ? bytesMax : Math.max(bytes, LogRetention.DEFAULT.bytesMax()),
                builder.stateMachine == StateMachine.NONE,
                builder.logRetainedBytes == null,
                bytesMax == null,
                false);
        return builder.isGroupReplica
                ? retention
                : retention.with(
                        builder.logRetainedAge == null && !age.isZero() ? WayBack.BY_DEFAULT : WayBack.BY_SETTING);
    }

    /** Checks the rules of {@link Timing} first, so that the messages name the methods of the builder. */
    private static Timing timing(NodeBuilder builder) {
        long heartbeat = intervalMillis("heartbeat", builder.heartbeat);
        long min = intervalMillis("electionTimeout", builder.electionTimeoutMin);
        long max = intervalMillis("electionTimeout", builder.electionTimeoutMax);
        if (min < 3 * heartbeat) {
            throw new IllegalArgumentException(
                    min == Timing.DEFAULT.electionTimeoutMinMillis()
                            ? "heartbeat: " + heartbeat + " ms is more than a third of the minimum election timeout of "
                                    + min + " ms; also call electionTimeout(min, max) with at least " + 3 * heartbeat
                                    + " ms"
                            : "electionTimeout: the minimum of " + min + " ms is less than three heartbeats of "
                                    + heartbeat + " ms; raise it, or call heartbeat(interval) with a shorter interval");
        }
        checkArgument(
                max > min, "electionTimeout: the maximum of " + max + " ms must exceed the minimum of " + min + " ms");
        return new Timing(heartbeat, min, max, intervalMillis("retransmit", builder.retransmit));
    }

    /** Checks the limits that depend on each other first, so that the messages name both settings. */
    private static ProtocolLimits limits(NodeBuilder builder, DerivedLimits derived) {
        long batchBytes = AllowedRange.require("batchBytesMax", builder.batchBytesMax, 1_024, 64 << 20);
        int inFlightSlotsMax = Objects.requireNonNullElse(builder.inFlightSlotsMax, derived.inFlightSlotsMax());
        int pageBytesMax = Objects.requireNonNullElse(builder.pageBytesMax, derived.pageBytesMax());
        long leaderPendingBytesMax =
                Objects.requireNonNullElse(builder.leaderPendingBytesMax, derived.leaderPendingBytesMax());
        int openVotesMax = Objects.requireNonNullElse(builder.openVotesMax, derived.openVotesMax(inFlightSlotsMax));
        long inFlightSlots = AllowedRange.require("inFlightSlotsMax", inFlightSlotsMax, 1, 65_536);
        requireAtLeast("pageBytesMax", pageBytesMax, "batchBytesMax", batchBytes);
        requireBufferSize("leaderPendingBytesMax", leaderPendingBytesMax, "batchBytesMax", batchBytes);
        requireAtLeast("openVotesMax", openVotesMax, "inFlightSlotsMax", inFlightSlots);
        // A leader may have alpha undecided slots. After a change of leader, a node may hold votes for the slots of
        // both the old and the new leader.
        requireAtLeast("openVotesMax", openVotesMax, "twice alpha", 2L * builder.alpha);
        return new ProtocolLimits(
                inFlightSlotsMax,
                builder.batchBytesMax,
                builder.batchCommandsMax,
                leaderPendingBytesMax,
                pageBytesMax,
                builder.pageSlotsMax,
                openVotesMax,
                derived.openVotesBytesMax());
    }

    private static LeaseTerms leases(NodeBuilder builder, Timing timing) {
        // A witness always grants leases, or they would end when a full voter fails. Granting needs no drift bound.
        Integer drift = builder.witness ? Integer.valueOf(0) : builder.clockDriftPartsPerMillion;
        if (drift == null && !builder.localReaders.isEmpty()) {
            throw new IllegalArgumentException(
                    "localReaders: they need leases; call leasedReads(100_000) on every member");
        }
        try {
            return drift == null
                    ? LeaseTerms.OFF
                    : LeaseTerms.of(timing.electionTimeoutMinMillis(), drift).withLocalReaders(builder.localReaders);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("leasedReads: " + invalid.getMessage(), invalid);
        }
    }

    private static long requireBufferSize(String field, long bytes, String otherField, long otherBytes) {
        requireAtLeast(field, bytes, otherField, otherBytes);
        return AllowedRange.require(field, bytes, otherBytes, 1L << 40);
    }

    private static void requireAtLeast(String field, long value, String otherField, long otherValue) {
        checkArgument(
                value >= otherValue,
                field + ": " + value + " must be at least " + otherField + ", which is " + otherValue);
    }

    private static long intervalMillis(String field, Duration value) {
        return Timeouts.requireInRange(field, value, INTERVAL_MAX).toMillis();
    }

    /** Checks that a page fits into a frame. Otherwise a large batch would never arrive, and would block the log. */
    private static void requirePageFitsFrame(ProtocolLimits limits, int frameBytesMax) {
        long bytesMax = frameBytesMax - FRAME_OVERHEAD_BYTES - (long) SLOT_OVERHEAD_BYTES * limits.pageSlotsMax();
        long slotsMax = ((long) frameBytesMax - FRAME_OVERHEAD_BYTES - limits.batchBytesMax()) / SLOT_OVERHEAD_BYTES;
        if (slotsMax < 1) {
            throw new IllegalArgumentException("batchBytesMax: " + limits.batchBytesMax()
                    + " does not fit into the transport's frames of up to " + frameBytesMax
                    + " bytes. Raise its frameBytesMax, or -Xmx if the transport has no such setting");
        }
        if (limits.pageSlotsMax() > slotsMax) {
            throw new IllegalArgumentException("pageSlotsMax: " + limits.pageSlotsMax()
                    + " is outside the allowed range 1.." + slotsMax + ", since the transport carries frames of up to "
                    + frameBytesMax + " bytes (its frameBytesMax), and batchBytesMax is " + limits.batchBytesMax());
        }
        if (limits.pageBytesMax() > bytesMax) {
            throw new IllegalArgumentException("pageBytesMax: " + limits.pageBytesMax()
                    + " is outside the allowed range 1.." + bytesMax + ", since the transport carries frames of up to "
                    + frameBytesMax + " bytes (its frameBytesMax), and pageSlotsMax is " + limits.pageSlotsMax());
        }
    }

    private static DiskTimeouts diskTimeouts(NodeBuilder builder, Timing timing) {
        long stopAfter =
                Timeouts.require("diskStopAfter", builder.diskStopAfter).toMillis();
        DiskTimeouts defaults = DiskTimeouts.of(timing, stopAfter);
        Duration resignAfter = builder.diskResignAfter;
        if (resignAfter == null) {
            resignAfter = Duration.ofMillis(defaults.resignAfterMillis());
        } else if (resignAfter.toMillis() < 1 || resignAfter.toMillis() > stopAfter) {
            throw new IllegalArgumentException("diskResignAfter: " + resignAfter
                    + " is outside the allowed range PT0.001S.." + Duration.ofMillis(stopAfter)
                    + ", which is diskStopAfter");
        }
        Duration healthyAfter = builder.diskWellAfter;
        return new DiskTimeouts(
                resignAfter.toMillis(),
                healthyAfter == null
                        ? DiskTimeouts.healthyAfterMillis(timing, resignAfter.toMillis())
                        : Timeouts.require("diskWellAfter", healthyAfter).toMillis(),
                stopAfter);
    }

    static <T> T requirePresent(String field, @Nullable T value) {
        if (value == null) {
            throw new IllegalArgumentException(field + ": missing; call " + field + "(…) on the builder");
        }
        return value;
    }
}
