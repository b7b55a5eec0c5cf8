// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.StateMachine;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.bank.KeyHistories;
import io.paxos.internal.simulation.bank.KeyedCommand;
import io.paxos.internal.simulation.client.LogObserver;
import io.paxos.internal.simulation.client.StoreChecks;
import io.paxos.internal.simulation.fault.LossBudget;
import io.paxos.internal.simulation.host.HostNetwork;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.ClusterId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The nodes of one run, with their shared network and configuration. */
public final class SimulatedCluster {

    public static final ClusterId NAME = new ClusterId("simulation");

    private final ClusterId name;
    private final VirtualTimeScheduler scheduler;
    private final EventRecorder recorder;
    private final EnvironmentConditions conditions = new EnvironmentConditions();
    private final RunConfig config;
    private final FoundingPlan plan;
    private final DriverOptions driverOptions;
    private final JournalOptions journalOptions;
    private final Supplier<? extends StateMachine> stateMachines;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final SimulatedNetwork network;
    private final SnapshotCounters snapshotCounters = new SnapshotCounters();
    private final LossBudget lossBudget = new LossBudget(this);
    private final StoreChecks storeChecks;
    private final EpochChecks epochChecks;
    private final Upgrades upgrades;
    private LogObserver logObserver = LogObserver.NONE;
    private boolean mayHaveStores = true;
    private long firstSlot = 1;
    private @Nullable KeyHistories keyHistories;
    private @Nullable WallClocks wallClocks;
    private Predicate<SimulatedNode> mayBeLost = node -> true;
    private long readyLimitMillis;

    /** Creates the nodes and formats their directories, without starting them. */
    public SimulatedCluster(
            VirtualTimeScheduler scheduler,
            EventRecorder recorder,
            RunConfig config,
            Supplier<? extends StateMachine> stateMachines) {
        this(scheduler, recorder, config, stateMachines, NAME, planOf(config), config.spareNodes);
    }

    /** Creates a cluster with another name and other members than the configuration has drawn. */
    public SimulatedCluster(
            VirtualTimeScheduler scheduler,
            EventRecorder recorder,
            RunConfig config,
            Supplier<? extends StateMachine> stateMachines,
            ClusterId name,
            FoundingPlan plan,
            int spareNodes) {
        this.name = name;
        this.plan = plan;
        this.scheduler = scheduler;
        this.recorder = recorder;
        this.config = config;
        this.storeChecks = new StoreChecks(recorder);
        this.epochChecks = new EpochChecks(recorder);
        this.stateMachines = stateMachines;
        this.upgrades = config.upgrades.apply(this);
        this.driverOptions = config.driverOptions().withAutomaticReleaseMax(upgrades.automaticReleaseMax());
        this.journalOptions = new JournalOptions(config.segmentBytesMax, config.segmentBytesMax <= 64 << 10);
        for (NodeId id : firstIds(plan.voters().size() + plan.learners().size() + spareNodes)) {
            long drift = config.driftPartsPerMillion(id.number());
            SimulatedClock clock = new SimulatedClock(config.clockOriginMicros(id.number()), drift);
            SimulatedNode node = new SimulatedNode(id, this, clock, scheduler.newRandom());
            node.format();
            nodes.add(node);
        }
        this.network = new SimulatedNetwork(scheduler, recorder, nodes, conditions, config.encodesFrames);
    }

    private static FoundingPlan planOf(RunConfig config) {
        List<NodeId> ids = firstIds(config.voterCount + config.learners);
        return new FoundingPlan(
                ids.subList(0, config.voterCount),
                ids.subList(config.voterCount, ids.size()),
                config.quorums,
                config.alpha());
    }

    private static List<NodeId> firstIds(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList();
    }

    public ClusterId name() {
        return name;
    }

    public VirtualTimeScheduler scheduler() {
        return scheduler;
    }

    public long nowMicros() {
        return scheduler.nowMicros();
    }

    /** Runs the simulation for this long, or up to the first violation in this log. */
    public void runFor(long micros) {
        long untilMicros = nowMicros() + micros;
        while (!recorder.hasViolation() && scheduler.runNext(untilMicros)) {}
    }

    public EventRecorder recorder() {
        return recorder;
    }

    public void record(TraceEvent event) {
        recorder.record(event);
    }

    /** Sets the time in which a ready node must complete a command, or 0 while faults can delay it. */
    public void setReadyLimit(long millis) {
        readyLimitMillis = millis;
    }

    public long readyLimitMillis() {
        return readyLimitMillis;
    }

    public void reportViolation(String property, String explanation) {
        recorder.reportViolation(property, explanation);
    }

    public EnvironmentConditions conditions() {
        return conditions;
    }

    public RunConfig config() {
        return config;
    }

    public FoundingPlan plan() {
        return plan;
    }

    public DriverOptions driverOptions() {
        return driverOptions;
    }

    public JournalOptions journalOptions() {
        return journalOptions;
    }

    public StateMachine newStateMachine() {
        return stateMachines.get();
    }

    public LogObserver logObserver() {
        return logObserver;
    }

    public void setLogObserver(LogObserver observer) {
        logObserver = observer;
    }

    public Upgrades upgrades() {
        return upgrades;
    }

    public StoreChecks storeChecks() {
        return storeChecks;
    }

    public EpochChecks epochChecks() {
        return epochChecks;
    }

    public SnapshotCounters snapshotCounters() {
        return snapshotCounters;
    }

    /** Records the beginning of the run, and starts all nodes. */
    public void begin() {
        List<MemberId> voters =
                plan.voters().stream().map(id -> node(id).member()).toList();
        Membership founding = new Membership(1, voters, plan.learners(), plan.quorums(), plan.alpha());
        recorder.record(new TraceEvent.RunBegan(0, founding, config.electionTimeoutMaxMillis(), config.bounds()));
        nodes.forEach(SimulatedNode::start);
    }

    /** Like {@link #begin()}, for a group whose hosts format and start the nodes. */
    public void beginOnHosts(Membership founding, HostNetwork hosts, SimulatedNetwork linksOfHosts) {
        network.runOn(hosts, linksOfHosts);
        for (SimulatedNode node : nodes) {
            node.becomeReplica();
            node.forgetDirectory();
        }
        recorder.record(
                new TraceEvent.RunBegan(nowMicros(), founding, config.electionTimeoutMaxMillis(), config.bounds()));
    }

    /** Declares that lower slots belong to an earlier cluster, so their commands stay out of the trace. */
    public void setFirstSlot(long slot) {
        firstSlot = slot;
    }

    public long firstSlot() {
        return firstSlot;
    }

    /** Lets the nodes apply {@link KeyedCommand}s too. */
    public void setWallClocks(@Nullable WallClocks clocks) {
        wallClocks = clocks;
    }

    /** Returns null in a run without commit time. */
    public @Nullable WallClocks wallClocks() {
        return wallClocks;
    }

    public void setKeyHistories(@Nullable KeyHistories histories) {
        keyHistories = histories;
    }

    public @Nullable KeyHistories keyHistories() {
        return keyHistories;
    }

    /** Returns whether the run has messages and transactions. */
    public boolean hasExchange() {
        return keyHistories != null && keyHistories.hasExchange();
    }

    /** Keeps the state of all nodes in memory, as group 0 does. */
    public void forbidStores() {
        mayHaveStores = false;
    }

    public boolean hasStores() {
        return mayHaveStores && config.hasStores();
    }

    /** Limits the faults that destroy a directory to these nodes. */
    public void limitLossesTo(Predicate<SimulatedNode> candidates) {
        mayBeLost = candidates;
    }

    /** Returns the membership history after all chosen (committed) slots. The nodes may not know that history yet. */
    public MembershipHistory history() {
        return recorder.historyAsOf(Long.MAX_VALUE);
    }

    /** Returns the nodes of the latest membership, except those that a fault has destroyed permanently. */
    public List<SimulatedNode> liveMembers() {
        return nodes.stream().filter(SimulatedNode::isLiveMember).toList();
    }

    /** Returns the highest slot that a running node has applied. */
    public long appliedSlot() {
        return nodes.stream().mapToLong(SimulatedNode::appliedSlot).max().orElse(0);
    }

    /** Returns whether all live members have applied the highest applied slot, and the last membership change. */
    public boolean hasConverged() {
        return hasConvergedFrom(Math.max(appliedSlot(), history().lastChangeSlot()));
    }

    /** Returns whether all live members run and have applied the same slots, at least up to the given one. */
    public boolean hasConvergedFrom(long slotMin) {
        List<SimulatedNode> live = liveMembers();
        return live.stream()
                .allMatch(node -> node.isUp()
                        && node.appliedSlot() >= slotMin
                        && node.appliedSlot() == live.get(0).appliedSlot());
    }

    /** Lets the properties check the final state of the live members. */
    public void recordEnd() {
        List<NodeId> live = liveMembers().stream().map(SimulatedNode::id).toList();
        record(new TraceEvent.RunEnded(nowMicros(), live));
    }

    /**
     * Picks a random node for a request. Some requests go to a node that is not a member, as they would from a client
     * with an outdated configuration.
     */
    public SimulatedNode drawNode(SplittableRandom random) {
        List<SimulatedNode> choices =
                config.has(FaultClass.MEMBERSHIP) && random.nextInt(8) > 0 ? liveMembers() : nodes;
        SimulatedNode drawn = choices.get(random.nextInt(choices.size()));
        return drawn.isWitness() ? drawNode(random) : drawn;
    }

    public LossBudget lossBudget() {
        return lossBudget;
    }

    /** Returns whether a fault may damage or destroy the node's directory. */
    public boolean canLose(SimulatedNode node) {
        return mayBeLost.test(node) && !node.isLostPermanently() && !node.hasLostItsVote() && lossBudget.canLose(node);
    }

    public SimulatedNetwork network() {
        return network;
    }

    public List<SimulatedNode> nodes() {
        return nodes;
    }

    public SimulatedNode node(NodeId id) {
        return nodes.get(id.number() - 1);
    }

    /** Returns a node other than {@code except} that takes commands as the leader, or null. */
    public @Nullable SimulatedNode leaderExcept(@Nullable SimulatedNode except) {
        return nodes.stream()
                .filter(node -> node.isLeading() && !node.equals(except))
                .findFirst()
                .orElse(null);
    }
}
