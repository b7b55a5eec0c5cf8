// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static io.paxos.internal.facade.node.ScopedMetric.flag;
import static io.paxos.internal.facade.node.ScopedMetric.gauge;

import io.paxos.GroupLayout;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.node.NodeMetricSet;
import io.paxos.internal.facade.node.ProblemMetrics;
import io.paxos.internal.facade.node.RecentFigures;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.node.ScopedMetric;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.model.HoldName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Defines and measures the metrics of {@link HostMetrics}, whose methods state the contracts. Thread-safe. */
public final class HostMetricSet {
    private static final Logger LOG = Loggers.of("io.paxos.PaxosHost");
    private static final int METERED_GROUPS_OF_LARGE_CLUSTER = 256;
    private static final long FIGURES_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final HostRuntime<?> runtime;
    private final List<ScopedMetric> ofHost;
    private final List<ScopedMetric> ofTasks = NodeMetricSet.taskMetrics(this::countFailing);
    private final List<ScopedMetric> ofProblems;
    private final List<ScopedMetric> ofOtherGroups;
    private final HostCounts counts;
    private final MeasuredCapacity<?> sizes;
    private final RecentFigures recent;
    private final SplitPauses pauses = new SplitPauses();
    private final ExchangeMetrics exchange;
    private final ReplicaMetrics placement;
    private final Map<RunningNode, ReplicaMetrics> replicas = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<NodeTimings> observers = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isSampling = new AtomicBoolean();

    // Only the core of group 0 uses these fields.
    private long figuresNanos;
    private long sampleNanos;

    private HostMetricSet(RunningHost<?> host) {
        HostRuntime<?> runtime = host.runtime;
        this.runtime = runtime;
        this.counts = new HostCounts(runtime.placementNode());
        this.sizes = new MeasuredCapacity<>(runtime);
        this.exchange = new ExchangeMetrics(runtime, this::firstOtherGroup);
        this.recent = new RecentFigures(counts::total);
        this.placement = new ReplicaMetrics(0, runtime.placementNode());
        List<ScopedMetric> models = new ArrayList<>(placement.source.all());
        models.addAll(placement.source.readerMetrics(Set.of(new HoldName(OtherGroupMetrics.OTHER))));
        models.add(placement.readiness());
        this.ofOtherGroups = new OtherGroupMetrics(this::otherReplicas, counts::uptimeNanos).metricsLike(models);
        this.ofProblems = new ProblemMetrics(host.health::judge, counts::uptimeNanos).gauges();
        this.ofHost = List.of(
                flag("paxos.live", "1 if the node runs", () -> runtime.end() == null),
                flag("paxos.ready", "1 if a command is likely to succeed", host.health::isReady),
                gauge(
                        "paxos.health.reasons",
                        NodeMetricSet.HEALTH_REASONS,
                        () -> host.health.judge().reasons().size()),
                flag(
                        "paxos.clock.problem",
                        NodeMetricSet.CLOCK_PROBLEM,
                        () -> !runtime.core.commitClock().problems().isEmpty()),
                flag(
                        "paxos.witness.problem",
                        NodeMetricSet.WITNESS_PROBLEM,
                        () -> runtime.replicas().stream()
                                .anyMatch(replica -> !replica.node()
                                        .runtime()
                                        .witnessProblems()
                                        .isEmpty())),
                gauge(
                        "paxos.groups.hosted",
                        "Replicas that run on this host",
                        () -> runtime.replicas().size()),
                gauge("paxos.groups.led", "Groups that this host leads", () -> (double) runtime.groups().stream()
                        .filter(group -> group.node().leader().equals(Optional.of(host.node())))
                        .count()),
                gauge(
                        "paxos.groups.dormant",
                        "Replicas that are closed until their next use",
                        () -> runtime.core.dormant().groups().size()),
                gauge(
                        "paxos.groups.awake",
                        "Replicas that do not sleep",
                        () -> runtime.core.ticks().awakeReplicas()),
                flag(
                        "paxos.hostlog.paused",
                        "1 if the host log cannot be written, so that each group forces alone",
                        runtime.core.journals().log()::isPaused),
                gauge(
                        "paxos.relay.commands",
                        "Commands in flight through this host's logs of groups",
                        runtime.relay::openCommands),
                gauge("paxos.relay.reads", "Open reads through this host's logs of groups", runtime.relay::openCalls),
                gauge(
                        "paxos.groups.failed",
                        "Replicas that have failed on this host",
                        () -> runtime.problems().size()),
                gauge(
                        "paxos.groups.moving",
                        "Groups of the whole cluster that are moving",
                        () -> countGroups(host, GroupLayout.State.MOVING)),
                gauge(
                        "paxos.groups.splitting",
                        "Splits in progress in the whole cluster",
                        () -> (double) host.layout().splits().stream()
                                .filter(GroupSplit::isInProgress)
                                .count()),
                gauge(
                        "paxos.groups.paused.seconds",
                        "The longest current pause of keys by a split, in the whole cluster",
                        () -> pauses.longestSeconds(runtime.placement(), counts.uptimeNanos())),
                gauge(
                        "paxos.groups.stopped",
                        "Groups of the whole cluster that wait for a restore",
                        () -> countGroups(host, GroupLayout.State.STOPPED)));
    }

    private double countFailing(MonitoredTask task) {
        return (double) Stream.concat(
                        Stream.of(
                                runtime.tasks, runtime.placementNode().runtime().tasks()),
                        replicas.keySet().stream().map(node -> node.runtime().tasks()))
                .filter(tasks -> tasks.isFailing(task))
                .count();
    }

    private static double countGroups(RunningHost<?> host, GroupLayout.State state) {
        return (double) host.layout().groups().stream()
                .filter(group -> group.state() == state)
                .count();
    }

    public static HostMetricSet start(RunningHost<?> host) {
        HostRuntime<?> runtime = host.runtime;
        HostMetricSet metrics = new HostMetricSet(host);
        runtime.setStartListener(metrics::add);
        runtime.replicas().forEach(metrics::add);
        var _ = runtime.placementNode().observe(new NodeTimings() {
            @Override
            public void sampled(NodeCounts ofPlacement) {
                metrics.onTick(ofPlacement.uptimeNanos());
            }
        });
        return metrics;
    }

    private void add(NodeHandle<?> group) {
        RunningNode node = group.node();
        if (replicas.putIfAbsent(node, new ReplicaMetrics(group.number(), node)) == null) {
            HostCounts.Share share = counts.add(node);
            var _ = node.observe(new ReplicaTimings(share));
            node.runtime().runAtEnd(() -> {
                replicas.remove(node);
                share.retire();
            });
        }
    }

    public List<ScopedMetric> all() {
        List<ScopedMetric> all = new ArrayList<>(ofHost);
        all.addAll(ofProblems);
        all.addAll(ofTasks);
        all.addAll(exchange.ofHost());
        Listing ofPlacement = placement.listing();
        all.addAll(ofPlacement.shared);
        all.addAll(ofPlacement.tagged);
        int firstOther = firstOtherGroup();
        // While the placement is replayed, more replicas can run than it lists.
        groupsBelow(firstOther).stream()
                .limit(meteredGroupsMax())
                .map(group -> replicas.get(group.node()))
                .filter(Objects::nonNull)
                .forEach(replica -> {
                    all.addAll(replica.listing().tagged);
                    all.addAll(exchange.of(replica.group, replica.node));
                });
        if (firstOther < Integer.MAX_VALUE) {
            all.addAll(ofOtherGroups);
            all.addAll(exchange.ofOtherGroups());
        }
        return all;
    }

    /** A cluster of a size that older releases allow keeps all its series, because dashboards may use them. */
    private int meteredGroupsMax() {

        int byDefault =
                runtime.placement().isLarge() ? METERED_GROUPS_OF_LARGE_CLUSTER : PlacementSettings.LEVEL_1_GROUPS_MAX;
        return runtime.configuration.meteredGroupsMax().orElse(byDefault);
    }

    /** All hosts choose the same groups, because an alert counts the leaders of each one. */
    private int firstOtherGroup() {
        return runtime.placement().groups().keySet().stream()
                .skip(meteredGroupsMax())
                .findFirst()
                .orElse(Integer.MAX_VALUE);
    }

    private List<? extends NodeHandle<?>> groupsBelow(int end) {
        if (end == Integer.MAX_VALUE) {
            return runtime.replicas();
        }
        List<NodeHandle<?>> running = new ArrayList<>();
        runtime.placement()
                .groups()
                .headMap(end)
                .keySet()
                .forEach(number -> runtime.replica(number).ifPresent(running::add));
        return running;
    }

    private List<RunningNode> otherReplicas() {
        int firstOther = firstOtherGroup();
        return replicas.values().stream()
                .filter(replica -> replica.group >= firstOther)
                .map(replica -> replica.node)
                .toList();
    }

    public List<ScopedMetric> figures() {
        return placement.source.figures();
    }

    public List<ScopedMetric> acrossGroups() {
        return exchange.ofHost();
    }

    public NodeCounts counts() {
        return counts.total();
    }

    public OptionalLong stateBytes(int group) {
        OptionalLong bytes = sizes.stateBytes(group);
        return runtime.configuration.stateBytes() == null && bytes.orElse(0) == 0 ? OptionalLong.empty() : bytes;
    }

    public Runnable observe(NodeTimings timings) {
        observers.add(Objects.requireNonNull(timings, "timings"));
        runtime.tasks.onSuccess(MonitoredTask.OBSERVER);
        return () -> observers.remove(timings);
    }

    private void onTick(long nowNanos) {
        if (nowNanos - figuresNanos >= FIGURES_INTERVAL_NANOS) {
            figuresNanos = nowNanos;
            recent.onStatus();
        }
        if (nowNanos - sampleNanos >= SAMPLE_INTERVAL_NANOS && !observers.isEmpty() && !isSampling.getAndSet(true)) {
            sampleNanos = nowNanos;
            try {
                var _ = runtime.thread.runInBackground(this::sample);
            } catch (RejectedExecutionException ignored) {
                // The host is stopping.
            }
        }
    }

    private NodeCounts sample() {
        NodeCounts total = counts.total();
        report(observer -> observer.sampled(total));
        isSampling.set(false);
        return total;
    }

    private void report(Consumer<NodeTimings> measurement) {
        for (NodeTimings observer : observers) {
            try {
                measurement.accept(observer);
            } catch (RuntimeException | AssertionError | LinkageError thrown) {
                if (observers.remove(observer)) {
                    runtime.tasks.onFailure(MonitoredTask.OBSERVER, thrown);
                    LOG.warn(
                            "{}: a timing observer failed and was removed: {}",
                            runtime.configuration.node(),
                            thrown.toString(),
                            thrown);
                }
            }
        }
    }

    /** The metrics of a node, split into those of the host and those with the tag {@code group}. */
    private record Listing(List<ScopedMetric> source, List<ScopedMetric> shared, List<ScopedMetric> tagged) {}

    /** Selects and tags the metrics of one replica. It repeats that only after they have changed. */
    private final class ReplicaMetrics {
        private final int group;
        private final RunningNode node;
        private final NodeMetricSet source;
        private volatile Listing listing = new Listing(List.of(), List.of(), List.of());

        ReplicaMetrics(int group, RunningNode node) {
            this.group = group;
            this.node = node;
            this.source = new NodeMetricSet(node, recent, counts::total);
        }

        ScopedMetric readiness() {
            return flag(
                    "paxos.group.ready",
                    "1 if the replica serves commands",
                    () -> node.status().isReady());
        }

        Listing listing() {
            List<ScopedMetric> current = source.all();
            Listing known = listing;
            if (known.source.equals(current)) {
                return known;
            }
            List<ScopedMetric> shared = new ArrayList<>();
            List<ScopedMetric> tagged = new ArrayList<>();
            tagged.add(readiness());
            if (group != 0) {
                tagged.add(gauge(
                        "paxos.group.first.hashslot",
                        "The first hash slot that the replica serves",
                        () -> node.keys.served().first()));
                tagged.add(gauge(
                        "paxos.group.hashslots",
                        "Hash slots that the replica serves",
                        () -> node.keys.served().count()));
            }
            for (ScopedMetric metric : current) {
                if (metric.scope() == ScopedMetric.Scope.HOST) {
                    shared.add(metric);
                } else if (metric.scope() == ScopedMetric.Scope.REPLICA) {
                    tagged.add(metric);
                }
            }
            tagged.replaceAll(metric -> metric.withTag("group", group));
            Listing next = new Listing(current, shared, tagged);
            listing = next;
            return next;
        }
    }

    /** Forwards the measurements of one replica. */
    private final class ReplicaTimings implements NodeTimings {
        private final HostCounts.Share share;

        ReplicaTimings(HostCounts.Share share) {
            this.share = share;
        }

        @Override
        public void sampled(NodeCounts ofReplica) {
            share.onActivity();
        }

        @Override
        public void forced(long nanos, long bytes) {
            report(observer -> observer.forced(nanos, bytes));
        }

        @Override
        public void chosen(long nanos, int commands) {
            report(observer -> observer.chosen(nanos, commands));
        }

        @Override
        public void applied(long nanos, int commands) {
            report(observer -> observer.applied(nanos, commands));
        }

        @Override
        public void snapshotWritten(long nanos, long bytes) {
            report(observer -> observer.snapshotWritten(nanos, bytes));
        }

        @Override
        public void answered(long nanos, int commands) {
            share.onActivity();
            recent.answered(counts.uptimeNanos(), nanos, commands);
            report(observer -> observer.answered(nanos, commands));
        }
    }
}
