// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkState;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.HostBuilder;
import io.paxos.HostLayout;
import io.paxos.HostedGroup;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.StateMachine;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.Transport;
import io.paxos.typed.ValueMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs real hosts with many groups in this JVM, with real files and without ports.
 * <pre>{@code
 * try (var cluster = TestHostCluster.of(3, 4, group -> new Stock())) {
 *     int group = cluster.host(1).groupOf("tea");
 *     cluster.replica(group).node().submit(restock).join();
 *     cluster.isolate(cluster.hostOf(cluster.leader(group)));
 *     cluster.leader(group).node().submit(reserve).join();
 *     cluster.heal();
 *     cluster.awaitEqualState();
 * }
 * }</pre>
 *
 * <p>A wait that reaches its {@linkplain TestHostClusterBuilder#timeout limit} throws an {@link AssertionError} with
 * each host's status. Each start creates a new {@link PaxosHost} and new state machines. Methods that take a host use
 * only its id, so they accept one from an earlier start. One thread at a time may change the cluster.
 *
 * <p>If a test sets its own transport, {@link #isolate} cuts no link, and {@link #kill} is an orderly stop.
 *
 * @param <M> the state machine
 */
public final class TestHostCluster<M extends StateMachine> implements AutoCloseable {

    private static final Duration LEADER_WAIT = Duration.ofMillis(300);

    private record StartedHost<M extends StateMachine>(PaxosHost<M> host, Transport transport) {}

    private final IntFunction<? extends M> machines;
    private final List<Consumer<HostBuilder<M>>> settings;
    private final List<Consumer<PaxosHost<M>>> startActions;
    private final List<NodeId> firstHosts;
    private final int groups;
    private final Set<NodeId> witnesses;
    private final Duration timeout;
    private final TestDirectories directories;
    private final TestLinks links;
    private final TestWaits waits;
    private final Map<NodeId, StartedHost<M>> started = new ConcurrentSkipListMap<>();

    /** The factories that {@link #restart(PaxosHost, IntFunction)} has installed. */
    private final Map<Integer, IntFunction<? extends M>> releases = new TreeMap<>();

    /** The hosts that {@link #startAll} starts. */
    private final Set<NodeId> members;

    private boolean isClosed;

    TestHostCluster(TestHostClusterBuilder<M> builder) {
        this.machines = builder.machines;
        this.settings = List.copyOf(builder.settings);
        this.startActions = List.copyOf(builder.startActions);
        this.firstHosts = TestLinks.ids(1, builder.hosts);
        this.members = new TreeSet<>(firstHosts);
        this.groups = builder.groups;
        this.witnesses = Set.copyOf(builder.witnesses);
        this.timeout = builder.timeout;
        this.directories = new TestDirectories(builder.directory);
        this.links = new TestLinks(builder.hosts);
        this.waits = new TestWaits(timeout, this::toString);
    }

    /** Starts this number of hosts and groups, and waits until the hosts are ready. */
    public static <M extends StateMachine> TestHostCluster<M> of(
            int hosts, int groups, IntFunction<? extends M> machines) {
        return TestHostCluster.<M>builder(machines).hosts(hosts).groups(groups).start();
    }

    /**
     * Returns a builder for a cluster with other settings.
     *
     * @param machines creates a new instance for the group with this number; several threads call it at once
     */
    public static <M extends StateMachine> TestHostClusterBuilder<M> builder(IntFunction<? extends M> machines) {
        return new TestHostClusterBuilder<>(machines);
    }

    // ---- hosts and groups -------------------------------------------------------------------------------------------

    /** Returns the latest start of a host, which may have stopped. The number of n1 is 1. */
    public PaxosHost<M> host(int number) {
        return startOf(new NodeId(number)).host;
    }

    /** Returns the running hosts, ordered by id. */
    public List<PaxosHost<M>> hosts() {
        return started.values().stream()
                .map(StartedHost::host)
                .filter(host -> host.health().isLive())
                .toList();
    }

    /** Returns the latest start of a replica's host. */
    public PaxosHost<M> hostOf(HostedGroup<?> replica) {
        return startOf(replica.node().node()).host;
    }

    /** Waits for a ready replica of the group on a host that is not isolated, and returns it. */
    public HostedGroup<M> replica(int group) {
        return waits.awaitPresent(
                "group " + group + " has a ready replica",
                () -> connectedReplicas(group)
                        .filter(replica -> replica.node().status().isReady())
                        .findFirst());
    }

    /** Waits until the group has a leader that is not isolated, and returns it. The hosts may move it at any time. */
    public HostedGroup<M> leader(int group) {
        return waits.awaitPresent(
                "group " + group + " has a leader",
                () -> connectedReplicas(group)
                        .filter(replica -> replica.node().isLeader() || TestWaits.leadsAtFailedCommand(replica.node()))
                        .max(Comparator.comparing(replica ->
                                DetailedStatus.of(replica.node().status()).promised())));
    }

    /** Returns a host's directory, which may not exist yet. */
    public Path directory(int number) {
        return directories.of(new NodeId(number));
    }

    /** Returns the network, for partitions that {@link #isolate} cannot express. {@link #heal} ends them too. */
    public InProcessNetwork network() {
        return links.network;
    }

    // ---- starting and stopping --------------------------------------------------------------------------------------

    /**
     * Starts all hosts that do not run, unless they were drained. Waits until the hosts are ready.
     *
     * @throws AssertionError if a replica or a host has failed
     */
    public TestHostCluster<M> startAll() {
        List<PaxosHost<M>> all = new ArrayList<>(hosts());
        all.removeIf(host -> !members.contains(host.node()));
        List.copyOf(members).stream().filter(id -> !runs(id)).forEach(id -> all.add(start(id.number())));
        await("the hosts are ready", () -> {
            all.forEach(this::requireNoFailure);
            return all.stream().allMatch(host -> host.health().isReady());
        });
        all.forEach(host -> requireNoFailure(awaitReady(host)));
        return this;
    }

    /** Starts a host on its directory, without waiting until it is ready. A new one needs {@link PaxosHost#addHost}. */
    public PaxosHost<M> start(int number) {
        return start(number, builder -> {});
    }

    /** Like {@link #start(int)}, with further settings for this start only. */
    public PaxosHost<M> start(int number, Consumer<HostBuilder<M>> more) {
        return start(number, releases.getOrDefault(number, machines), more);
    }

    private M prepare(M machine) {
        if (machine instanceof ValueMachine<?, ?, ?, ?, ?> values) {
            values.useInTest();
        }
        return machine;
    }

    /** Like {@link #start(int)}, with state machines and further settings for this start only. */
    public PaxosHost<M> start(int number, IntFunction<? extends M> factory, Consumer<HostBuilder<M>> more) {
        NodeId id = new NodeId(number);
        checkState(!isClosed, "the cluster is closed; create a new one");
        checkState(!runs(id), id + " is running; stop it first");
        if (started.containsKey(id)) {
            stop(host(number)); // A host that has failed may still hold its directory.
        }
        Transport transport = links.connect(id);
        HostBuilder<M> builder = PaxosHost.<M>builder(group -> prepare(factory.apply(group)))
                .cluster("test")
                .node(id)
                .hosts(firstHosts.contains(id) ? firstHosts : contacts())
                .join(!firstHosts.contains(id))
                .groups(groups)
                .witness(witnesses.contains(id))
                .replicas(firstHosts.size() < 3 ? 1 : 3)
                .leaderWait(LEADER_WAIT)
                .directory(directories.of(id))
                .formatIfEmpty(true)
                .transport(transport);
        settings.forEach(each -> each.accept(builder));
        more.accept(builder);
        PaxosHost<M> host = builder.start();
        started.put(id, new StartedHost<>(host, transport));
        members.add(id);
        startActions.forEach(action -> action.accept(host));
        return host;
    }

    /** Returns the hosts that a joining host asks. The first ones may all have left. */
    private List<NodeId> contacts() {
        return Stream.concat(firstHosts.stream(), hosts().stream().map(PaxosHost::node))
                .distinct()
                .toList();
    }

    /** Closes a host. It first transfers the leadership of its groups. */
    public void stop(PaxosHost<?> host) {
        startOf(host.node()).host.close();
    }

    /** Stops a host without notice to the others, as a crash does. Stores on disk are closed normally. */
    public void kill(PaxosHost<?> host) {
        startOf(host.node()).transport.close();
        stop(host);
    }

    /** Stops a host if it runs, and starts it on its directory. Does not wait until it is ready. */
    public PaxosHost<M> restart(PaxosHost<?> host) {
        stop(host);
        return start(host.node().number());
    }

    /** Restarts a host with another release of the state machines, which its later starts keep. */
    public PaxosHost<M> restart(PaxosHost<?> host, IntFunction<? extends M> release) {
        releases.put(host.node().number(), Objects.requireNonNull(release, "release"));
        return restart(host);
    }

    // ---- faults and the layout --------------------------------------------------------------------------------------

    /** Cuts all links of a host, until {@link #heal}. */
    public void isolate(PaxosHost<?> host) {
        links.isolate(host.node());
    }

    /** Restores all links. */
    public void heal() {
        links.heal();
    }

    /** Deletes a host's directory, and replaces it as an operator would. Returns the new host once it has its votes. */
    public PaxosHost<M> wipe(PaxosHost<?> host) {
        NodeId id = host.node();
        kill(host);
        directories.delete(id);
        PaxosHost<M> replacement =
                start(id.number(), builder -> builder.hosts(contacts()).join(true));
        changeLayout("replace " + id, through -> through.replaceHost(id, timeout));
        return awaitReady(replacement);
    }

    /** Calls {@link #add(String)} for a host without a zone. */
    public PaxosHost<M> add() {
        return add("");
    }

    /** Starts a host with a new id in this zone, and returns it once it has its share of the replicas. */
    public PaxosHost<M> add(String zone) {
        PaxosHost<M> host = start(links.unusedNumber());
        changeLayout(
                "add " + host.node(),
                through -> witnesses.contains(host.node())
                        ? through.addWitnessHost(host.node(), "", zone, timeout)
                        : through.addHost(host.node(), "", zone, timeout));
        return awaitReady(host);
    }

    /** Moves all replicas off a host, and removes it from the layout. A running host continues to run. */
    public void drain(PaxosHost<?> host) {
        changeLayout("remove " + host.node(), through -> through.drainHost(host.node(), timeout));
        members.remove(host.node());
    }

    /** Drains a host, and then stops it. */
    public void remove(PaxosHost<?> host) {
        drain(host);
        stop(host);
    }

    /** Pins a group to the hosts with these numbers, and waits until its other replicas have ended. */
    public void move(int group, int... numbers) {
        List<NodeId> target = IntStream.of(numbers).mapToObj(NodeId::new).toList();
        changeLayout("move group " + group, through -> through.moveGroup(group, target, timeout));
        await(
                "group " + group + " runs only on " + target,
                () -> connectedHosts()
                        .filter(host -> !witnesses.contains(host.node()))
                        .allMatch(host -> target.contains(host.node())
                                == host.group(group).isPresent()));
    }

    private void changeLayout(String action, Function<PaxosHost<M>, CompletableFuture<Void>> goal) {
        try {
            goal.apply(awaitPlacement()).join();
        } catch (CompletionException failed) {
            throw waits.failure("cannot " + action + ": " + failed.getCause());
        }
        awaitSettled();
    }

    // ---- waiting ----------------------------------------------------------------------------------------------------

    /**
     * Waits until the layout has no {@linkplain ClusterLayout#pendingWork pending work}. Every host must see that,
     * unless it is stopped, isolated or drained.
     */
    public void awaitSettled() {
        ClusterLayout goal = newestLayout();
        List<PaxosHost<M>> observers =
                connectedHosts().filter(host -> stays(host, goal)).toList();
        await(
                "the layout is settled",
                () -> !observers.isEmpty()
                        && observers.stream()
                                .map(PaxosHost::layout)
                                .allMatch(view -> view.revision() >= goal.revision()
                                        && view.pendingWork().isEmpty()));
    }

    private static boolean stays(PaxosHost<?> host, ClusterLayout layout) {
        return layout.host(host.node())
                .filter(each -> each.state() != HostLayout.State.DRAINING)
                .isPresent();
    }

    /**
     * Checks each group as {@link TestCluster#awaitEqualState()} does, with its voters on the running hosts. No host
     * may be isolated, and the test must have stopped submitting commands.
     *
     * @throws AssertionError if the states of a group differ, or a replica or a host has failed
     */
    public void awaitEqualState() {
        awaitEqualState(StateViews::digestOrSnapshot);
    }

    /**
     * Like {@link #awaitEqualState()}, but compares the values of a function with {@code equals}.
     *
     * @param view runs on the replica's thread, and must return a copy or an immutable value
     */
    public void awaitEqualState(Function<? super M, ?> view) {
        for (GroupLayout group : newestLayout().groups()) {
            waits.<M>awaitEqualState("group " + group.number() + ": ", () -> votersOf(group.number()), view);
        }
        started.values().forEach(each -> requireNoFailure(each.host));
    }

    /** Returns the group's full voters on the running hosts, or none while one of them is still starting. */
    private List<StartedNode<M>> votersOf(int group) {
        started.values().forEach(each -> requireNoFailure(each.host));
        List<NodeId> voters = newestLayout().group(group).stream()
                .flatMap(known -> known.voters().stream())
                .filter(voter -> !witnesses.contains(voter))
                .toList();
        List<StartedNode<M>> found = voters.stream()
                .filter(this::runs)
                .flatMap(id -> startOf(id).host.group(group).stream())
                .map(replica -> new StartedNode<>(replica.node(), replica.stateMachine()))
                .toList();
        return found.size() == voters.stream().filter(this::runs).count() ? found : List.of();
    }

    private void requireNoFailure(PaxosHost<M> host) {
        try {
            if (host.health().isLive()
                    ? !host.failedGroups().isEmpty()
                    : host.awaitEnd().failed()) {
                throw waits.failure(host.node() + " or one of its replicas has failed");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw waits.failure("interrupted before " + host.node() + " has ended");
        }
    }

    /**
     * Polls a condition until it holds.
     *
     * @param description the expected state for the failure message, such as {@code "the job has run"}
     */
    public void await(String description, BooleanSupplier condition) {
        waits.await(description, condition);
    }

    private PaxosHost<M> awaitReady(PaxosHost<M> host) {
        try {
            host.awaitReady(timeout);
            return host;
        } catch (PaxosException failed) {
            throw waits.failure(host.node() + ": " + failed.getMessage());
        }
    }

    private PaxosHost<M> awaitPlacement() {
        return waits.awaitPresent(
                "the placement is ready",
                () -> connectedHosts()
                        .filter(host ->
                                RunningServers.of(host).placementNode().status().isReady()
                                        && stays(host, host.layout()))
                        .findFirst());
    }

    /** Includes every goal that a running host has acknowledged. */
    private ClusterLayout newestLayout() {
        return Stream.concat(Stream.of(awaitPlacement()), hosts().stream())
                .map(PaxosHost::layout)
                .max(Comparator.comparingLong(ClusterLayout::revision))
                .orElseThrow();
    }

    private StartedHost<M> startOf(NodeId id) {
        StartedHost<M> start = started.get(id);
        if (start == null) {
            throw new IllegalArgumentException(id + " is not among the started hosts " + started.keySet());
        }
        return start;
    }

    private boolean runs(NodeId id) {
        return started.containsKey(id) && startOf(id).host.health().isLive();
    }

    private Stream<PaxosHost<M>> connectedHosts() {
        return hosts().stream().filter(host -> !links.isIsolated(host.node()));
    }

    private Stream<HostedGroup<M>> connectedReplicas(int group) {
        checkArgument(group >= 1, "group: " + group + ", but groups count from 1");
        return connectedHosts().flatMap(host -> host.group(group).stream());
    }

    /** Stops all hosts, and deletes a temporary directory. */
    @Override
    public void close() {
        isClosed = true;
        links.cutAll();
        boolean wasInterrupted = Thread.interrupted(); // An interrupted close would not wait for the host's end.
        started.values().forEach(each -> each.host.close());
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        directories.deleteIfTemporary();
    }

    /** Returns one line for each host, with its health, its groups and the pending work that it sees. */
    @Override
    public String toString() {
        StringJoiner lines = new StringJoiner("\n");
        started.forEach((id, each) -> lines.add(id + ": " + each.host.health()
                + "; groups "
                + each.host.runningGroups().stream().map(HostedGroup::number).toList()
                + "; pending " + each.host.layout().pendingWork() + (links.isIsolated(id) ? "; isolated" : "")));
        return lines.toString();
    }
}
