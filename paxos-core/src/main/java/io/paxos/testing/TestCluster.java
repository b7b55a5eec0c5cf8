// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.MembershipChange;
import io.paxos.MembershipOutcome;
import io.paxos.MembershipStatus;
import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.base.jvm.UsedMachines;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.tables.TableMachine;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.ValueMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Runs real nodes in this JVM, with real files and without ports.
 * <pre>{@code
 * try (var cluster = TestCluster.of(3, Stock::new)) {
 *     cluster.leader().submit(restock).join();
 *     cluster.isolate(cluster.leader());
 *     cluster.leader().submit(reserve).join();
 *     cluster.heal();
 *     cluster.awaitEqualState();
 * }
 * }</pre>
 *
 * <p>A wait that reaches its {@linkplain TestClusterBuilder#timeout limit} throws an {@link AssertionError} with each
 * node's status. Each start creates a new {@link PaxosNode} and a new state machine. Methods that take a node also
 * accept one from an earlier start. One thread at a time may change the cluster.
 *
 * <p>With a {@link TableMachine}, the function of each update runs at least twice, which reveals its side effects.
 * With a {@link ValueMachine}, a command fails if its step modifies the state, or returns one that JSON would change.
 *
 * @param <M> the state machine
 */
public final class TestCluster<M extends StateMachine> implements AutoCloseable {

    private final Supplier<? extends M> machines;
    private final List<Consumer<NodeBuilder>> settings;
    private final List<Consumer<PaxosNode>> startActions;
    private final List<NodeId> voters;
    private final List<NodeId> learners;
    private final Duration timeout;
    private final TestDirectories directories;
    private final TestLinks links;
    private final TestWaits waits;
    private final Map<NodeId, StartedNode<M>> started = new ConcurrentSkipListMap<>();

    /** The suppliers that {@link #restart(PaxosNode, Supplier)} has installed. */
    private final Map<NodeId, Supplier<? extends M>> releases = new TreeMap<>();

    TestCluster(TestClusterBuilder<M> builder) {
        this.machines = builder.machines;
        this.settings = List.copyOf(builder.settings);
        this.startActions = List.copyOf(builder.startActions);
        this.links = new TestLinks(builder.voters + builder.learners);
        this.voters = TestLinks.ids(1, builder.voters);
        this.learners = TestLinks.ids(builder.voters + 1, builder.voters + builder.learners);
        this.timeout = builder.timeout;
        this.waits = new TestWaits(timeout, this::toString);
        this.directories = new TestDirectories(builder.directory);
    }

    /** Starts this number of voters, and waits until they are ready. */
    public static <M extends StateMachine> TestCluster<M> of(int voters, Supplier<? extends M> machines) {
        return TestCluster.<M>builder(machines).voters(voters).start();
    }

    /**
     * Returns a builder for a cluster with other settings.
     *
     * @param machines creates a new instance in its initial state at each call
     */
    public static <M extends StateMachine> TestClusterBuilder<M> builder(Supplier<? extends M> machines) {
        return new TestClusterBuilder<>(machines);
    }

    // ---- nodes ------------------------------------------------------------------------------------------------------

    /** Returns the latest start of a node, which may have stopped. The number of n1 is 1. */
    public PaxosNode node(int number) {
        return startOf(new NodeId(number)).node();
    }

    /** Returns the running nodes, ordered by id. */
    public List<PaxosNode> nodes() {
        return started.values().stream()
                .map(StartedNode::node)
                .filter(TestCluster::isRunning)
                .toList();
    }

    /** Returns the state machine of a node's latest start. The node uses it on its own thread. */
    public M machine(PaxosNode node) {
        return startOf(idOf(node)).machine();
    }

    /** Returns a node's directory, which may not exist yet. */
    public Path directory(int number) {
        return directories.of(new NodeId(number));
    }

    /** Returns the network, for partitions that {@link #isolate} cannot express. {@link #heal} ends them too. */
    public InProcessNetwork network() {
        return links.network;
    }

    /** Waits until a node leads that is not isolated, and returns it. */
    public PaxosNode leader() {
        return waits.awaitPresent(
                "a node leads",
                () -> connectedNodes().stream()
                        .filter(node -> node.isLeader() || TestWaits.leadsAtFailedCommand(node))
                        .max(Comparator.comparing(
                                node -> DetailedStatus.of(node.status()).promised())));
    }

    /** Waits for a leader, and returns the other running nodes that are not isolated. */
    public List<PaxosNode> followers() {
        PaxosNode leader = leader();
        return connectedNodes().stream().filter(node -> !node.equals(leader)).toList();
    }

    // ---- starting and stopping --------------------------------------------------------------------------------------

    /** Starts the first voters and learners that do not run, and waits until all running nodes are ready. */
    public TestCluster<M> startAll() {
        List<PaxosNode> all = new ArrayList<>(nodes());
        Stream.concat(voters.stream(), learners.stream())
                .filter(id -> !runs(id))
                .forEach(id -> all.add(start(id.number())));
        awaitReady(all);
        leader();
        return this;
    }

    /** Starts a node on its directory, without waiting until it is ready. */
    public PaxosNode start(int number) {
        return start(number, builder -> {});
    }

    /** Like {@link #start(int)}, with further settings for this start only. */
    public PaxosNode start(int number, Consumer<NodeBuilder> more) {
        return start(number, newMachine(new NodeId(number)), more);
    }

    /** Like {@link #start(int)}, with a state machine and further settings for this start only. */
    public PaxosNode start(int number, M machine, Consumer<NodeBuilder> more) {
        NodeId id = new NodeId(number);
        checkState(!runs(id), id + " is running; stop it first");
        boolean isFounder = voters.contains(id) || learners.contains(id);
        NodeBuilder builder = PaxosNode.builder()
                .cluster("test")
                .node(id)
                .voters(isFounder ? voters : contactsOf(id))
                .learners(isFounder ? learners : List.of())
                .join(!isFounder)
                .directory(directories.of(id))
                .formatIfEmpty(true)
                .transport(links.connect(id))
                .stateMachine(machine);
        settings.forEach(each -> each.accept(builder));
        more.accept(builder);
        if (machine.getClass().isHidden()) {
            UsedMachines.forget(machine); // Tests share a lambda to observe all nodes.
        }
        if (machine instanceof TableMachine tables) {
            tables.runFunctionsTwice();
        }
        if (machine instanceof ValueMachine<?, ?, ?, ?, ?> values) {
            values.useInTest();
        }
        PaxosNode node = builder.start();
        started.put(id, new StartedNode<>(node, machine));
        startActions.forEach(action -> action.accept(node));
        return node;
    }

    private List<NodeId> contactsOf(NodeId joiner) {
        return Stream.concat(
                        voters.stream(), nodes().stream().flatMap(node -> node.status().membership().voters().stream()))
                .filter(id -> !id.equals(joiner))
                .distinct()
                .toList();
    }

    /** Closes a node. A leader first transfers its leadership. */
    public void stop(PaxosNode node) {
        startOf(idOf(node)).node().close();
    }

    /**
     * Stops a node without notice to the others, as a crash does. They elect a new leader after their timeout. A store
     * on disk is closed normally; {@code StateMachineCheck} tests its crashes.
     */
    public void kill(PaxosNode node) {
        var running = RunningServers.of(startOf(idOf(node)).node());
        running.machineServices().abandonWork();
        running.configuration().transport().close();
        stop(node);
    }

    /** Stops a node if it runs, and starts it on its directory. Does not wait until it is ready. */
    public PaxosNode restart(PaxosNode node) {
        stop(node);
        return start(idOf(node).number());
    }

    /** Restarts a node with another release of the state machine, which its later starts keep. */
    public PaxosNode restart(PaxosNode node, Supplier<? extends M> release) {
        releases.put(idOf(node), Objects.requireNonNull(release, "release"));
        return restart(node);
    }

    // ---- faults and membership --------------------------------------------------------------------------------------

    /** Cuts all links of a node, until {@link #heal}. */
    public void isolate(PaxosNode node) {
        links.isolate(idOf(node));
    }

    /** Restores all links. */
    public void heal() {
        links.heal();
    }

    /** Deletes a node's directory, and replaces it as an operator would. Returns the new node once it is a member. */
    public PaxosNode wipe(PaxosNode node) {
        NodeId id = idOf(node);
        kill(node);
        directories.delete(id);
        boolean votes = leader().status().membership().voters().contains(id);
        PaxosNode replacement = start(id.number(), builder -> builder.join(true));
        if (votes) {
            changeMembers(change -> change.replace(id));
        }
        awaitReady(List.of(replacement));
        return replacement;
    }

    /** Starts a node with a new id, and returns it once it is a ready voter. */
    public PaxosNode add() {
        PaxosNode node = start(links.unusedNumber());
        changeMembers(change -> change.add(idOf(node)));
        awaitReady(List.of(node));
        return node;
    }

    /** Removes a member, and then stops it. */
    public void remove(PaxosNode node) {
        changeMembers(change -> change.remove(idOf(node)));
        stop(node);
    }

    private void changeMembers(UnaryOperator<MembershipChange> edit) {
        PaxosNode leader = leader();
        MembershipChange change =
                edit.apply(MembershipChange.from(leader.status().membership()));
        MembershipOutcome outcome = leader.changeMembership(change, timeout).join();
        if (!(outcome instanceof MembershipOutcome.Done done)) {
            throw waits.failure("the " + change + " ended as " + outcome);
        }
        // The next change is based on a leader's status, which can be older than this outcome.
        await("a leader reports version " + done.version(), () -> {
            MembershipStatus reported = leader().status().membership();
            return reported.version() >= done.version() && reported.complete();
        });
    }

    // ---- waiting ----------------------------------------------------------------------------------------------------

    /**
     * Waits until all running nodes have applied every acknowledged command, and checks that their states are equal. It
     * compares {@link StateMachine#digest}, or else the bytes of snapshots. A state machine on disk needs a
     * digest. No node may be isolated, and the test must
     * have stopped submitting commands.
     *
     * @throws AssertionError if the states differ, or a node has failed
     */
    public void awaitEqualState() {
        awaitEqualState(StateViews::digestOrSnapshot);
    }

    /**
     * Like {@link #awaitEqualState()}, but compares the values of a function with {@code equals}.
     *
     * @param view runs on the node's thread, and must return a copy or an immutable value
     */
    public void awaitEqualState(Function<? super M, ?> view) {
        waits.awaitEqualState("", started::values, view);
    }

    /**
     * Polls a condition until it holds.
     *
     * @param description the expected state for the failure message, such as {@code "the job has run"}
     */
    public void await(String description, BooleanSupplier condition) {
        waits.await(description, condition);
    }

    private void awaitReady(List<PaxosNode> nodes) {
        await("the started nodes are ready", () -> {
            if (!nodes.stream().allMatch(TestCluster::isRunning)) {
                throw waits.failure("a node has stopped before all were ready");
            }
            return nodes.stream().allMatch(node -> node.health().isReady());
        });
    }

    private StartedNode<M> startOf(NodeId id) {
        StartedNode<M> start = started.get(id);
        if (start == null) {
            throw new IllegalArgumentException(id + " is not among the started nodes " + started.keySet());
        }
        return start;
    }

    private M newMachine(NodeId id) {
        M machine = Objects.requireNonNull(releases.getOrDefault(id, machines).get(), "the supplier returned null");
        UsedMachines.claimForTest(machine, id + " of a test cluster");
        UsedMachines.forget(machine); // The node's start claims it.
        return machine;
    }

    private boolean runs(NodeId id) {
        return started.containsKey(id) && isRunning(startOf(id).node());
    }

    private List<PaxosNode> connectedNodes() {
        return nodes().stream().filter(node -> !links.isIsolated(idOf(node))).toList();
    }

    private static boolean isRunning(PaxosNode node) {
        return node.health().isLive();
    }

    private static NodeId idOf(PaxosNode node) {
        return node.node();
    }

    /** Stops all nodes, and deletes a temporary directory. */
    @Override
    public void close() {
        links.cutAll();
        started.values().forEach(each -> each.node().close());
        directories.deleteIfTemporary();
    }

    /** Returns one line for each node, with its status and health. */
    @Override
    public String toString() {
        StringJoiner lines = new StringJoiner("\n");
        started.forEach((id, each) -> lines.add(
                each.node().status() + "; " + each.node().health() + (links.isIsolated(id) ? "; isolated" : "")));
        return lines.toString();
    }
}
