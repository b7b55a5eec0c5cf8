// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Runs several drivers on the test thread in virtual time. The test controls message loss. */
public final class TurnedCluster {

    public static final long TICK_MILLIS = 10;
    public static final Timing TIMING = Timing.DEFAULT;

    public final List<TurnedNode> nodes = new ArrayList<>();
    public final TreeSet<Integer> down = new TreeSet<>();
    private final FoundingPlan plan;

    /** The options of the nodes that start next. */
    DriverOptions options;

    private final Set<Long> seeds = new TreeSet<>();
    public long nowMillis = 1_000_000;

    /** The state machine release of the nodes that start next. */
    int release = 1;

    /** The nodes in the configuration of the nodes that start next. */
    public Set<NodeId> configuredNodes = Set.of();

    /** Frames for which this holds are lost. */
    public Predicate<TurnedNode.Sent> lost = sent -> false;

    public TurnedCluster(int size) {
        this(size, DriverOptions.of(TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000));
    }

    public TurnedCluster(int size, DriverOptions options) {
        this(size, options, 1_024);
    }

    public TurnedCluster(int size, DriverOptions options, int alpha) {
        this.options = options;
        List<NodeId> voters =
                IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
        plan = new FoundingPlan(voters, new QuorumSystem.Majority(), alpha);
        for (int number = 1; number <= size; number++) {
            nodes.add(node(number, 1, new RecordLog(), RestorePoint.NOTHING));
        }
    }

    private TurnedNode node(int number, long boot, RecordLog log, RestorePoint restored) {
        var self = new MemberId(new NodeId(number), new Incarnation(1_000L * (log.generation + 1) + number));
        return node(log, log.recover(self, boot), restored);
    }

    /** Creates a process that is not part of the cluster, and finds the given state in its log. */
    TurnedNode node(RecordLog log, DurableState recovered, RestorePoint restored) {
        long seed = 31L * recovered.self().node().number() + recovered.boot();
        while (!seeds.add(seed)) { // a process on a copied directory repeats a boot, but not its random numbers
            seed += 1_000_000;
        }
        return new TurnedNode(
                log,
                recovered,
                restored,
                plan,
                StartMode.of(log.generation > 0, false),
                options,
                new SubmissionLimiter(100, 100_000),
                release,
                seed,
                configuredNodes);
    }

    /** Replaces a node by a witness. Call it before the first tick. */
    TurnedNode makeWitness(int number) {
        return startWitness(number, 1, new RecordLog());
    }

    /** The witness loses everything but its log and starts again. */
    TurnedNode restartWitness(int number, long boot) {
        return startWitness(number, boot, node(number).log);
    }

    private TurnedNode startWitness(int number, long boot, RecordLog log) {
        var self = new MemberId(new NodeId(number), Incarnation.ofWitness(number));
        nodes.set(number - 1, node(log, log.recover(self, boot), RestorePoint.NOTHING));
        return node(number);
    }

    public TurnedNode node(int number) {
        return nodes.get(number - 1);
    }

    /** The node loses everything but its log and starts again. */
    public TurnedNode restart(int number, long boot) {
        return restart(number, boot, node(number).log);
    }

    /** Restarts the node from the given log. */
    public TurnedNode restart(int number, long boot, RecordLog log) {
        return restart(number, boot, log, RestorePoint.NOTHING);
    }

    /** Restarts the node from a restore point. After a snapshot, the applier stalls because it lacks that state. */
    TurnedNode restart(int number, long boot, RecordLog log, RestorePoint restored) {
        TurnedNode again = node(number, boot, log, restored);
        again.applyStuck = restored.slot() > 0;
        nodes.set(number - 1, again);
        down.remove(number);
        return again;
    }

    /** Starts a node on an empty directory without a vote. The number is an existing one or the next free one. */
    public TurnedNode join(int number) {
        RecordLog empty = new RecordLog();
        empty.generation = seeds.size();
        if (number > nodes.size()) {
            nodes.add(null);
        }
        return restart(number, 1, empty);
    }

    /** Like {@link #join}, for a witness with the next free number. */
    TurnedNode joinAsWitness(int number) {
        return startWitness(number, 1, join(number).log);
    }

    public void tick() {
        nowMillis += TICK_MILLIS;
        for (TurnedNode node : nodes) {
            if (!down.contains(node.self.node().number())) {
                node.turn(nowMillis);
            }
        }
        for (TurnedNode node : nodes) {
            for (TurnedNode.Sent sent : List.copyOf(node.sent)) {
                if (sent.to().number() <= nodes.size()
                        && !lost.test(sent)
                        && !down.contains(sent.to().number())) {
                    node(sent.to().number()).inbox.addLast(sent.frame());
                }
            }
            node.sent.clear();
        }
    }

    public void run(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; ) {
            tick();
        }
    }

    /** Runs until the condition holds; fails after ten virtual seconds. */
    public void runUntil(String what, BooleanSupplier condition) {
        for (long end = nowMillis + 10_000; !condition.getAsBoolean(); ) {
            if (nowMillis >= end) {
                throw new AssertionError("not within 10 s: " + what + "\n"
                        + nodes.stream().map(node -> node.driver.status()).toList());
            }
            tick();
        }
    }

    /** Runs until every running node is ready, and returns the leader. */
    public TurnedNode settle() {
        runUntil(
                "all nodes are ready, and one leads",
                () -> running().stream().allMatch(node -> node.driver.isReady())
                        && running().stream().anyMatch(TurnedCluster::leads));
        return leader();
    }

    public TurnedNode leader() {
        return running().stream().filter(TurnedCluster::leads).findFirst().orElseThrow();
    }

    private static boolean leads(TurnedNode node) {
        return node.driver.status().replica().role() == ReplicaStatus.Role.LEADING;
    }

    public List<TurnedNode> followers() {
        TurnedNode leader = leader();
        return running().stream().filter(node -> node != leader).toList();
    }

    List<TurnedNode> running() {
        return nodes.stream()
                .filter(node -> !down.contains(node.self.node().number()))
                .toList();
    }
}
