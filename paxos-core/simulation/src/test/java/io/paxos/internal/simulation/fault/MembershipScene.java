// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.check.History;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.QuorumSystem;
import io.paxos.simulation.Scene;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A {@link Scene} in which a test is the operator. The voters are n1 to n<i>k</i>, followed by three spare nodes.
 * Clients write and read all the time. Every wait fails at its deadline, or at the first violation.
 */
public final class MembershipScene {

    static final int ALPHA = 8;
    private static final long DEADLINE_MILLIS = 30_000;

    public final SimulatedCluster cluster;
    private final Scene scene;
    private final SimulatedReads<?, ?> reads;
    private final OperatorConsole console;
    private final Tap tap = new Tap();

    /** Passes events to the test's listener. */
    private static final class Tap implements Property {
        private Consumer<TraceEvent> listener = event -> {};

        @Override
        public Set<TraceEvent.Kind> watches() {
            return EnumSet.allOf(TraceEvent.Kind.class);
        }

        @Override
        public String observe(TraceEvent event) {
            listener.accept(event);
            return null;
        }
    }

    public MembershipScene(int voters, FaultClass... faults) {
        this(voters, config -> config.alpha() == ALPHA, faults);
    }

    /** Uses the first seed whose configuration meets the condition, and runs until a leader has chosen some slots. */
    MembershipScene(int voters, Predicate<RunConfig> condition, FaultClass... faults) {
        SimulationOptions options = SimulationOptions.DEFAULT
                .withNodes(voters, voters)
                .withLoad(3_000, 60_000)
                .withFaults(FaultPlan.only(faults).with(FaultClass.MEMBERSHIP));
        long seed = LongStream.rangeClosed(1, 1_000_000)
                .filter(each -> {
                    VirtualTimeScheduler scheduler = new VirtualTimeScheduler(each);
                    RunConfig config = new RunConfig(
                            options, scheduler.newRandom(), scheduler.independentRandom("config"), RunOverrides.NONE);
                    return isSuitable(config) && condition.test(config);
                })
                .findFirst()
                .orElseThrow();
        scene = new Scene(seed, options, new KeyValueWorkload(4), tap);
        cluster = scene.cluster;
        console = new OperatorConsole(cluster);
        // Each read is checked by its slot, so the history of the reads is not needed.
        reads = new SimulatedReads<>(
                cluster, new KeyValueWorkload(4), History.builder(10_000), new SplittableRandom(seed));
        scene.clients.setSlotListener(reads::onAcknowledged);
        reads.start();
        await("the first slots", () -> applied(1) >= 5 && scene.isEqual());
    }

    private static boolean isSuitable(RunConfig config) {
        return config.spareNodes == 3
                && config.learners == 0
                && config.quorums instanceof QuorumSystem.Majority
                && config.openLoop
                && config.clients > 1
                && config.readers > 0
                && config.electionTimeoutMaxMillis() < 300;
    }

    public SimulatedNode node(int number) {
        return scene.node(number);
    }

    public List<SimulatedNode> nodes(int... numbers) {
        return IntStream.of(numbers).mapToObj(this::node).toList();
    }

    long applied(int number) {
        return node(number).isUp() ? node(number).process().appliedSlot() : 0;
    }

    boolean hasRole(SimulatedNode node, ReplicaStatus.Role role) {
        return node.isUp() && node.process().status().replica().role() == role;
    }

    SimulatedNode leader() {
        Predicate<SimulatedNode> leads = node -> hasRole(node, ReplicaStatus.Role.LEADING);
        await("a leader", () -> cluster.nodes().stream().anyMatch(leads));
        return cluster.nodes().stream().filter(leads).findFirst().orElseThrow();
    }

    /** Begins a change of the latest membership. */
    public IntendedChange change() {
        return new IntendedChange(cluster.history().current());
    }

    /** Sends a request without waiting for its outcome. */
    CompletableFuture<ChangeOutcome> send(SimulatedNode asked, IntendedChange change, long timeoutMillis) {
        CompletableFuture<ChangeOutcome> outcome = new CompletableFuture<>();
        console.sendRequest(asked, change, timeoutMillis, outcome::complete);
        return outcome;
    }

    ChangeOutcome ask(SimulatedNode asked, IntendedChange change, long timeoutMillis) {
        CompletableFuture<ChangeOutcome> outcome = send(asked, change, timeoutMillis);
        await("an answer of " + asked.id(), outcome::isDone);
        return outcome.join();
    }

    /** Requests the change, and asserts that it is done. Repeats the request if the node restarts meanwhile. */
    public void complete(SimulatedNode asked, IntendedChange change) {
        ChangeOutcome outcome;
        SimulatedProcess process;
        do {
            await("the start of " + asked.id(), asked::isUp);
            process = asked.process();
            outcome = ask(asked, change, DEADLINE_MILLIS / 2);
        } while (process.isDead());
        assertEquals(
                change.wanted(),
                assertInstanceOf(ChangeOutcome.Done.class, outcome, outcome.toString())
                        .membership());
    }

    /** Runs the action just after each event that meets the condition. Replaces any earlier action. */
    void whenever(Predicate<TraceEvent> condition, Runnable action) {
        tap.listener = event -> {
            if (condition.test(event)) {
                scene.scheduler.after(0, action);
            }
        };
    }

    static void restart(SimulatedNode node) {
        node.crash(true);
        node.start();
    }

    public static void destroy(SimulatedNode node) {
        node.crash(true);
        node.losePermanently();
    }

    /** Cuts all links of the node, and returns them. */
    List<TraceEvent.Link> isolate(SimulatedNode node) {
        List<TraceEvent.Link> links = new ArrayList<>();
        for (SimulatedNode other : cluster.nodes()) {
            links.add(new TraceEvent.Link(node.id(), other.id()));
            links.add(new TraceEvent.Link(other.id(), node.id()));
        }
        links.forEach(cluster.network()::cut);
        return links;
    }

    public void runMillis(long millis) {
        scene.runMillis(millis);
        assertNull(scene.recorder.judges().violation());
    }

    public void await(String what, BooleanSupplier condition) {
        boolean holds = scene.runUntil(condition, DEADLINE_MILLIS);
        assertNull(scene.recorder.judges().violation());
        assertTrue(holds, "timed out waiting for " + what);
    }

    /** Asserts that the members answer a new command, and that they all hold every acknowledged one. */
    public void assertWorks() {
        scene.recorder.record(new TraceEvent.FaultsEnded(cluster.nowMicros()));
        scene.clients.endFaults();
        await("an answer to a new command", scene.clients::hasProgressed);
        scene.clients.stop();
        reads.stop();
        await("equal members", scene::isEqual);
        scene.recorder.record(new TraceEvent.RunEnded(
                cluster.nowMicros(),
                cluster.liveMembers().stream().map(SimulatedNode::id).toList()));
        assertNull(scene.recorder.judges().violation());
    }
}
