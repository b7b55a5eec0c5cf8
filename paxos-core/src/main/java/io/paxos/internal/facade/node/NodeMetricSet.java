// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.facade.node.ScopedMetric.bytes;
import static io.paxos.internal.facade.node.ScopedMetric.counter;
import static io.paxos.internal.facade.node.ScopedMetric.flag;
import static io.paxos.internal.facade.node.ScopedMetric.gauge;
import static io.paxos.internal.facade.node.ScopedMetric.seconds;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.Metric;
import io.paxos.NodeStatus;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.node.ScopedMetric.Scope;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.driver.DropReason;
import io.paxos.internal.node.driver.member.SlowJoin;
import io.paxos.internal.node.driver.read.LogStatus;
import io.paxos.internal.node.figures.FigureValues;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.WallClock;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongToDoubleFunction;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Defines the metrics of a node, for {@link NodeMetrics} and for its host. Thread-safe. */
public final class NodeMetricSet {

    public static final String WITNESS_PROBLEM = "1 if a witness nears its limit, is full, or lacks log";
    public static final String HEALTH_REASONS = "Problems that the health names, also while the node is ready";
    public static final String CLOCK_PROBLEM = "1 if the clock is wrong, or commit time is stalled";
    private final RunningNode node;
    private final RecentFigures recent;
    private final Supplier<NodeCounts> countsOfRecent;

    /** The members, holds and transport counters that have their own metrics. */
    private record Subjects(List<NodeId> members, Set<HoldName> holds, List<String> transportCounters) {}

    private record Listing(Subjects subjects, List<ScopedMetric> metrics, List<Metric> exported) {}

    private volatile @Nullable Listing listing;

    public NodeMetricSet(RunningNode node) {
        this(node, new RecentFigures(node::counts), node::counts);
        node.runtime().instruments().commands().setListener(recent);
    }

    /** @param recent the figures of the node's host, which the caller feeds */
    public NodeMetricSet(RunningNode node, RecentFigures recent, Supplier<NodeCounts> countsOfRecent) {
        this.node = node;
        this.recent = recent;
        this.countsOfRecent = countsOfRecent;
    }

    public List<ScopedMetric> all() {
        return currentListing().metrics;
    }

    /** Returns the same list while its metrics stay the same. */
    public List<Metric> exported() {
        return currentListing().exported;
    }

    private Listing currentListing() {
        Subjects subjects = new Subjects(
                membership().members().stream().map(MemberStatus::node).toList(),
                log().holds().keySet(),
                List.copyOf(TransportExtensions.of(node.configuration().transport())
                        .counterValues()
                        .keySet()));
        Listing current = listing;
        if (current == null || !current.subjects.equals(subjects)) {
            List<ScopedMetric> metrics = build(subjects);
            current = new Listing(subjects, metrics, ScopedMetric.export(metrics));
            listing = current;
        }
        return current;
    }

    private List<ScopedMetric> build(Subjects subjects) {
        return Stream.of(
                        inScope(Scope.SINGLE_NODE, processMetrics()),
                        inScope(Scope.SINGLE_NODE, problemMetrics()),
                        healthMetrics(),
                        taskMetrics(task -> node.runtime().tasks().isFailing(task) ? 1 : 0),
                        logMetrics(),
                        readerMetrics(subjects.holds),
                        commandMetrics(),
                        storageMetrics(),
                        memberMetrics(subjects.members),
                        inScope(Scope.HOST, networkMetrics(subjects.transportCounters)),
                        inScope(Scope.HOST, latencyMetrics()),
                        inScope(Scope.HOST, figures()))
                .flatMap(List::stream)
                .toList();
    }

    private static List<ScopedMetric> inScope(Scope scope, List<ScopedMetric> metrics) {
        return metrics.stream().map(metric -> metric.withScope(scope)).toList();
    }

    public List<ScopedMetric> figures() {
        String latency = "The consensus latency in milliseconds, kept for compatibility";
        return List.of(
                gauge("paxos.consensus.latency.ms", latency, () -> recent().consensusLatencyMillisP50())
                        .withTag("percentile", "p50"),
                gauge("paxos.consensus.latency.ms", latency, () -> recent().consensusLatencyMillisP99())
                        .withTag("percentile", "p99"),
                gauge(
                        "paxos.proposal.rejection.rate",
                        "Rejections per proposal, in the last minute",
                        () -> recent().proposalRejectionRate()),
                gauge(
                        "paxos.throughput.rps",
                        "Successful commands per second, in the last minute",
                        () -> recent().throughputPerSecond()),
                gauge(
                        "paxos.availability.pct",
                        "Share of 100 ms windows in which waiting clients were served, in the last minute",
                        () -> recent().availabilityPercent()));
    }

    /** The latency of {@link #figures} in seconds, the base unit that Prometheus expects. */
    private List<ScopedMetric> latencyMetrics() {
        String description = "Time from submission to success, in the last minute";
        return List.of(
                seconds("paxos.consensus.latency", description, () -> recent().consensusLatencyMillisP50())
                        .withTag("percentile", "p50"),
                seconds("paxos.consensus.latency", description, () -> recent().consensusLatencyMillisP99())
                        .withTag("percentile", "p99"));
    }

    private List<ScopedMetric> processMetrics() {
        NodeRuntime runtime = node.runtime();
        return List.of(
                flag("paxos.live", "1 if the node runs", () -> node.health().isLive()),
                flag(
                        "paxos.ready",
                        "1 if a command is likely to succeed",
                        () -> node.health().isReady()),
                gauge(
                        "paxos.health.reasons",
                        HEALTH_REASONS,
                        () -> node.health().reasons().size()),
                flag(
                        "paxos.clock.problem",
                        CLOCK_PROBLEM,
                        () -> !runtime.commitClock().problems().isEmpty()),
                flag(
                        "paxos.witness.problem",
                        WITNESS_PROBLEM,
                        () -> !runtime.witnessProblems().isEmpty()));
    }

    private List<ScopedMetric> problemMetrics() {
        return new ProblemMetrics(node::health, node.runtime().instruments()::uptimeNanos).gauges();
    }

    private List<ScopedMetric> healthMetrics() {
        return List.of(
                flag(
                        "paxos.reader.lease",
                        "1 if the node holds a local reader's lease",
                        node.runtime()::hasReaderLease),
                flag("paxos.leader", "1 if the node leads", this::isLeader),
                flag(
                        "paxos.awaiting.vote",
                        "1 if the node waits for member replace or member add",
                        () -> status().role() == NodeStatus.Role.FOLLOWER_WITHOUT_VOTE),
                flag(
                        "paxos.diverged",
                        "1 if the node's state or results differ from another member's",
                        () -> status().divergence().isPresent()),
                flag(
                        "paxos.state.differs",
                        "1 if the latest comparison found other bytes, results or digests on another member",
                        () -> status().driverStatus().stateDifference() != null),
                counter(
                        "paxos.divergences",
                        "Comparisons in which the node differed from a majority of the voters",
                        () -> status().divergences()),
                counter("paxos.skips", "Failed commands that the cluster has skipped", node.runtime()::skips),
                counter(
                        "paxos.elections",
                        "Elections whose winner the node has learned",
                        () -> node.counts().elections()),
                seconds(
                        "paxos.apply.stalled",
                        "Time for which the state machine has not returned",
                        () -> status().applyStalledMillis()),
                seconds(
                        "paxos.heartbeat.gap",
                        "Longest gap between heartbeats in the last 10 seconds",
                        () -> status().heartbeatGapMillis()));
    }

    /**
     * Returns a gauge for each monitored task.
     *
     * @param failing counts the replicas, and the host itself, in which the task fails
     */
    public static List<ScopedMetric> taskMetrics(ToDoubleFunction<MonitoredTask> failing) {
        return Stream.of(MonitoredTask.values())
                .map(task -> gauge(
                                "paxos.tasks.failing",
                                "Background tasks and calls of the application that fail or hang",
                                () -> failing.applyAsDouble(task))
                        .withTag("task", task.label())
                        .withScope(Scope.SINGLE_NODE))
                .toList();
    }

    private List<ScopedMetric> logMetrics() {
        return List.of(
                gauge("paxos.slots.chosen", "The commit index", () -> status().knownChosen()),
                gauge("paxos.slots.applied", "The last applied slot", () -> status().applied()),
                gauge("paxos.release.agreed", "The agreed release", () -> status().agreedRelease()),
                gauge("paxos.slots.lag", "Chosen slots that are missing on this node", () -> status().lagSlots()),
                gauge(
                        "paxos.unknown.slots",
                        "Slots that this node has lost to damage",
                        () -> unknownSlotCount(status())));
    }

    public List<ScopedMetric> readerMetrics(Set<HoldName> holds) {
        List<ScopedMetric> metrics = new ArrayList<>();
        metrics.add(gauge("paxos.log.first", "The first readable slot", () -> log().firstSlot()));
        metrics.add(counter("paxos.log.holds.dropped", "Holds that lost entries", () -> log().droppedHolds()));
        for (HoldName name : holds) {
            metrics.add(gauge(
                            "paxos.log.hold.lag",
                            "Applied slots that the reader lacks",
                            () -> ofHold(name, slot -> Math.max(0, status().applied() + 1 - slot)))
                    .withTag("reader", name));
            metrics.add(bytes(
                            "paxos.log.hold.bytes",
                            "Log that the reader retains, up to the last snapshot",
                            () -> ofHold(name, log()::bytesFrom))
                    .withTag("reader", name));
            metrics.add(bytes(
                            "paxos.log.hold.limit",
                            "Retained log at which the node drops the hold",
                            () -> log().bytesMax())
                    .withTag("reader", name));
        }
        return metrics;
    }

    private double ofHold(HoldName name, LongToDoubleFunction ofSlot) {
        Long slot = log().holds().get(name);
        return slot == null ? Double.NaN : ofSlot.applyAsDouble(slot);
    }

    private LogStatus log() {
        return node.runtime().status().log();
    }

    private List<ScopedMetric> commandMetrics() {
        String description = "Commands submitted through this node, by outcome";
        return List.of(
                counter("paxos.commands", description, () -> node.counts().commandsDone())
                        .withTag("outcome", "done"),
                counter("paxos.commands", description, () -> node.counts().commandsRefused())
                        .withTag("outcome", "refused"),
                counter("paxos.commands", description, () -> node.counts().commandsUnknown())
                        .withTag("outcome", "unknown"),
                counter(
                        "paxos.commands.applied",
                        "Applied commands of all nodes",
                        () -> node.counts().commandsApplied()),
                gauge(
                        "paxos.commands.pending",
                        "Commands that wait for an outcome",
                        () -> node.counts().commandsWaiting()),
                gauge("paxos.sessions", "Open sessions", () -> node.gateway.sessionCount()));
    }

    private List<ScopedMetric> storageMetrics() {
        return List.of(
                flag("paxos.disk.fit", "1 if the disk is fast enough to lead", () -> status().isFitToLead()),
                flag("paxos.disk.writable", "1 if the disk has enough space to vote", () -> status().mayVote()),
                bytes("paxos.disk.free", "Free space for the data directory", () -> orNaN(node.diskFreeBytes()))
                        .withScope(Scope.HOST),
                bytes("paxos.snapshot.bytes", "Size of the newest snapshot", () -> status().snapshotBytes()),
                seconds("paxos.snapshot.age", "Age of the newest snapshot", () -> orNaN(status().snapshotAgeMillis())));
    }

    private List<ScopedMetric> memberMetrics(List<NodeId> members) {
        List<ScopedMetric> metrics = new ArrayList<>();
        metrics.add(gauge(
                "paxos.membership.version",
                "Version of the membership",
                () -> membership().version()));
        metrics.add(seconds(
                "paxos.join.delay", "Delay that the leader adds to writes for a new voter", this::joinDelayMillis));
        for (NodeId id : members) {
            metrics.add(memberGauge(
                            "paxos.member.reachable",
                            "1 if this node reaches the member",
                            id,
                            each -> each.reachable() ? 1 : 0)
                    .withScope(Scope.HOST));
            metrics.add(memberGauge(
                    "paxos.member.lag", "Chosen slots that the member lacks", id, each -> orNaN(each.lagSlots())));
        }
        return metrics;
    }

    private ScopedMetric memberGauge(String name, String description, NodeId id, Function<MemberStatus, Number> value) {
        return gauge(
                        name,
                        description,
                        () -> membership()
                                .member(id)
                                .map(value)
                                .orElse(Double.NaN)
                                .doubleValue())
                .withTag("member", id);
    }

    private List<ScopedMetric> networkMetrics(List<String> transportCounters) {
        List<ScopedMetric> metrics = new ArrayList<>();
        metrics.add(seconds(
                "paxos.certificate.expiry",
                "Time until the first certificate of the member port or a client endpoint expires",
                this::certificateRemainingMillis));
        for (DropReason reason : DropReason.values()) {
            String tag = reason.name().toLowerCase(Locale.ROOT);
            metrics.add(counter(
                            "paxos.frames.dropped",
                            "Received frames that the node dropped",
                            () -> status().droppedFrames().getOrDefault(tag, 0L))
                    .withTag("reason", tag));
        }
        for (String name : transportCounters) {
            metrics.add(counter(
                    "paxos.transport." + name,
                    "Transport between members: " + name.replace('.', ' '),
                    () -> TransportExtensions.of(node.configuration().transport())
                            .counterValues()
                            .getOrDefault(name, 0L)));
        }
        return metrics;
    }

    private double joinDelayMillis() {
        SlowJoin join = status().driverStatus().cluster().slowJoin();
        return join == null ? 0 : join.delayMillis();
    }

    private boolean isLeader() {
        DetailedStatus status = status();
        return status.leader().equals(Optional.of(status.node()));
    }

    public static double unknownSlotCount(DetailedStatus status) {
        return status.unknownSlots().stream()
                .mapToDouble(range -> range.last() - range.first() + 1)
                .sum();
    }

    private double certificateRemainingMillis() {
        return node.gateway
                .firstCertificateExpiry()
                .map(expiry -> (double) (expiry.toEpochMilli() - WallClock.epochMicros() / 1_000))
                .orElse(Double.NaN);
    }

    private DetailedStatus status() {
        return node.status();
    }

    private MembershipStatus membership() {
        return status().membership();
    }

    private FigureValues recent() {
        return recent.values(countsOfRecent.get());
    }

    private static double orNaN(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : Double.NaN;
    }
}
