// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.build.Effort;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationMetrics;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.check.Counter;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.internal.simulation.workload.RegisterWorkload;
import io.paxos.simulation.check.Model;
import io.paxos.simulation.proof.FollowsModel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("simulation")
@Execution(ExecutionMode.CONCURRENT)
class SimulationTest {

    private static final SimulationOptions QUIET = SimulationOptions.DEFAULT.withFaults(FaultPlan.none());

    /**
     * The number of runs with all faults. Most planted bugs appear within 500 seeds, and the others have recorded
     * seeds. Every third run changes members, and so does a third of the others, because their seeds draw it.
     * {@code -Pthorough} also checks them against the model, which costs about a quarter more processor time.
     */
    private static final long SEEDS = Long.getLong("simulation.seeds", Effort.of(300, 10_000));

    // ---- the gate -------------------------------------------------------------------------------------------

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void everyPropertyHoldsUnderAllFaults() {
        Map<Long, String> bad = new ConcurrentSkipListMap<>();
        LongStream.rangeClosed(1, SEEDS).parallel().forEach(seed -> {
            boolean mustChange = seed % 3 == 0;
            SimulationOptions options =
                    TestRuns.selected(mustChange ? TestRuns.CHANGING_MEMBERS : SimulationOptions.DEFAULT);
            RunResult result = FollowsModel.addIfSelected(Simulator.of(workload(seed)))
                    .with(options)
                    .run(seed);
            if (!result.isGood()) {
                bad.put(seed, (mustChange ? "with -Dsimulation.members=changing: " : "") + result.summary());
            }
        });
        assertEquals(Map.of(), bad);
    }

    /**
     * A single client gets about 40 answers per second, so it cannot finish this load. It must stop before the nodes
     * are compared.
     */
    @Test
    void aLoadThatOutlastsTheTimeIsCutOffBeforeTheNodesAreCompared() {
        SimulationOptions options = SimulationOptions.DEFAULT
                .withNodes(3, 3)
                .withLoad(10_000, 500)
                .withFaults(FaultPlan.only(FaultClass.DELAY));
        boolean cutOff = false;
        for (long seed = 1; seed <= 20 && !cutOff; seed++) {
            RunResult result = Simulator.of(new CounterWorkload()).with(options).run(seed);
            result.assertGood();
            cutOff = result.metrics().operations() < 10_000;
        }
        assertTrue(cutOff, "no run was cut off");
    }

    /** In both runs, a lagging node needs the state while members that it knows are dead. */
    @ParameterizedTest
    @ValueSource(longs = {15727, 19391})
    void deadMembersDelayNoFetchBeyondTheProgressBound(long seed) {
        FaultPlan faults = TestRuns.CHANGING_MEMBERS.faults().with(FaultClass.STORES_ON_DISK);
        Simulator.of(new KeyValueWorkload(4))
                .with(TestRuns.CHANGING_MEMBERS.withFaults(faults))
                .asRecorded()
                .run(seed)
                .assertGood();
    }

    /** The leader fills 2,048 slots one by one. They must not keep the witness full while clients wait. */
    @Test
    void aSlowMembershipChangeDoesNotFillATinyWitness() {
        RunResult result = Simulator.of(new CounterWorkload()).asRecorded().run(992);

        assertTrue(result.cluster().matches(".*alpha 1024.*a tiny witness.*inFlightSlotsMax=1,.*"), result.cluster());
        result.assertGood();
    }

    private static Workload<?, ?, ?> workload(long seed) {
        return switch ((int) (seed % 4)) {
            case 0 -> new CounterWorkload();
            case 1 -> new RegisterWorkload();
            default -> new KeyValueWorkload(4);
        };
    }

    /** Runs each fault class alone, and checks that the trace has the matching kind of event. */
    @ParameterizedTest
    @EnumSource(
            value = FaultClass.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"ROLLED_BACK_DIRECTORY", "CLOCKS_OUT_OF_BOUND"})
    void everyPropertyHoldsUnderEachClassOfFault(FaultClass fault) {
        SimulationOptions options = SimulationOptions.DEFAULT
                .withFaults(FaultPlan.only(fault))
                .withNodes(3, 5)
                .withTrace(10, 1_000_000);
        Map<TraceEvent.Kind, Long> counts = new EnumMap<>(TraceEvent.Kind.class);
        TraceEvent.Kind sign = signOf(fault);
        for (long seed = 1; seed <= 12; seed++) {
            RunResult result =
                    Simulator.of(new KeyValueWorkload(3)).with(options).run(seed);
            result.assertGood();
            result.trace().counts().forEach((kind, count) -> counts.merge(kind, count, Long::sum));
            if (seed >= Effort.of(4, 12) && counts.getOrDefault(sign, 0L) > 0) {
                break;
            }
        }
        assertTrue(sign == null || counts.get(sign) > 0, fault + " left no " + sign + " in " + counts);
    }

    private static TraceEvent.Kind signOf(FaultClass fault) {
        return switch (fault) {
            case LOSS, BANDWIDTH -> TraceEvent.Kind.MESSAGE_DROPPED;
            case DELAY, REORDERING, DUPLICATION, LATE_REPLAY, CLOCK_DRIFT, DAMAGED_PIECES ->
                TraceEvent.Kind.MESSAGE_SENT;
            case ONE_WAY_CUTS, PARTITIONS, TOPOLOGIES, FLAPPING, SWIZZLE -> TraceEvent.Kind.PARTITION_ENDED;
            case KILLS, POWER_LOSS, POWER_LOSS_OF_ALL -> TraceEvent.Kind.CRASHED;
            case PAUSES -> TraceEvent.Kind.PAUSED;
            case CLOCK_JUMPS -> TraceEvent.Kind.CLOCK_JUMPED;
            case SLOW_DISK, BIT_FLIPS, LOST_SECTORS, WIPED_DIRECTORY, DAMAGED_SNAPSHOTS -> TraceEvent.Kind.DISK_FAULT;
            case FORCE_FAILS, WRITE_FAILS, DISK_FULL -> TraceEvent.Kind.STOPPED;
            case READ_FAILS -> TraceEvent.Kind.START_REFUSED;
            case ROLLED_BACK_DIRECTORY -> TraceEvent.Kind.LOST_FOR_GOOD;
            case CLOCKS_OUT_OF_BOUND, BOUNDED_READS, LOCAL_READERS, WITNESS, LATE_TIMERS, END_REPORTS, AUTO_JOIN ->
                TraceEvent.Kind.MESSAGE_SENT;
            case IDLE_PERIODS, SLOW_LINKS, LONG_CATCH_UP, MOVING_ADDRESSES, RESTORES, PREFERRED_LEADERS, LOG_READERS ->
                TraceEvent.Kind.MESSAGE_SENT;
            case MEMBERSHIP -> TraceEvent.Kind.MEMBERSHIP_CHANGED;
            case SNAPSHOTS, STORES_ON_DISK -> TraceEvent.Kind.RESTORED;
        };
    }

    /**
     * Hazard S17: a leader with a slow disk transfers leadership. It reports the change while its ballot is still
     * current.
     */
    @Test
    void slowDisksMakeLeadersHandOver() {
        long handOvers = 0;
        for (RunResult result : runs(FaultClass.SLOW_DISK, 80)) {
            result.assertGood();
            handOvers += result.trace().events().stream()
                    .filter(event -> event instanceof TraceEvent.LeaderChanged change
                            && !change.leadsHere()
                            && change.leader().owner().node().equals(change.node()))
                    .count();
        }
        assertTrue(handOvers >= 10, "leadership transfers: " + handOvers);
    }

    /**
     * Hazard S20: running peers detect a directory that was restored from an older copy. If the node catches up first,
     * it continues, because the slots that it forgot are known chosen.
     */
    @Test
    void directoriesPutBackFromACopyAreFoundOutByThePeers() {
        long putBack = 0;
        long foundOut = 0;
        for (RunResult result : runs(FaultClass.ROLLED_BACK_DIRECTORY, 60)) {
            result.assertGood();
            for (TraceEvent event : result.trace().events()) {
                boolean harmed =
                        event instanceof TraceEvent.DiskFault fault && fault.harm() == TraceEvent.Harm.ROLLED_BACK;
                putBack += harmed ? 1 : 0;
                boolean stopped = event instanceof TraceEvent.Stopped stop
                        && stop.reason().contains("older copy");
                foundOut += stopped ? 1 : 0;
            }
        }
        assertTrue(putBack >= 20, "restored from a copy: " + putBack);
        assertTrue(foundOut >= putBack / 2, foundOut + " of " + putBack + " were detected");
    }

    /** Runs each seed on demand, because the traces of all seeds together would fill the heap. */
    private static Iterable<RunResult> runs(FaultClass fault, int seeds) {
        SimulationOptions options = SimulationOptions.DEFAULT
                .withFaults(FaultPlan.only(fault))
                .withNodes(3, 5)
                .withTrace(10, 1_000_000);
        return () -> LongStream.rangeClosed(1, seeds)
                .mapToObj(seed ->
                        Simulator.of(new KeyValueWorkload(3)).with(options).run(seed))
                .iterator();
    }

    @Test
    void withoutFaultsEverythingHoldsAndEveryOperationHasAnEnd() {
        for (long seed = 1; seed <= 30; seed++) {
            RunResult result = Simulator.of(new KeyValueWorkload(4)).with(QUIET).run(seed);
            result.assertGood();
            SimulationMetrics metrics = result.metrics();
            long ended = metrics.answered() + metrics.refused() + metrics.unknown();
            assertEquals(metrics.operations(), ended, result.summary());
        }
    }

    @Test
    void halfOfTheRunsEndWithAStartOfEverybodyFromTheirDisks() {
        int again = 0;
        for (long seed = 1; seed <= 20; seed++) {
            RunResult result = Simulator.of(new KeyValueWorkload(4))
                    .with(QUIET.withNodes(3, 3).withTrace(10, 1))
                    .run(seed);
            result.assertGood();
            long ends = result.trace().count(TraceEvent.Kind.RUN_ENDED);
            long nodes = 3L + learnersOf(result);
            assertEquals(nodes * (ends - 1), result.trace().count(TraceEvent.Kind.CRASHED));
            assertEquals(nodes * ends, result.trace().count(TraceEvent.Kind.STARTED));
            again += (int) ends - 1;
        }
        assertTrue(again > 4 && again < 16, again + " of 20");
    }

    /** A run can add learners to the requested nodes. They restart from their disks too. */
    private static int learnersOf(RunResult result) {
        TraceEvent.RunBegan began =
                (TraceEvent.RunBegan) result.trace().events().get(0);
        return began.membership().learners().size();
    }

    // ---- determinism ----------------------------------------------------------------------------------------

    @Test
    void aSeedRunTwiceGivesTheSameTraceByteForByte() {
        SimulationOptions options = SimulationOptions.DEFAULT.withTrace(100, 1_000_000);
        for (long seed = 11; seed <= 14; seed++) {
            RunResult once = Simulator.of(new KeyValueWorkload(4)).with(options).run(seed);
            RunResult again =
                    Simulator.of(new KeyValueWorkload(4)).with(options).run(seed);
            assertEquals(once.trace().toText(), again.trace().toText());
            assertEquals(once.trace().fingerprint(), again.trace().fingerprint());
            assertEquals(0, once.trace().eventsLeftOut());
        }
    }

    @Test
    void anotherJvmGivesTheSameTraces() throws IOException, InterruptedException {
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-Dtest.thorough=" + Boolean.getBoolean("test.thorough"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        SimulationFingerprints.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String there = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, other.waitFor());
        assertEquals(SimulationFingerprints.of(SimulationFingerprints.SEEDS), there);
    }

    @Test
    void keepingFewerEventsChangesNothing() {
        SimulationOptions all = SimulationOptions.DEFAULT.withTrace(10, 1_000_000);
        SimulationOptions some = SimulationOptions.DEFAULT.withTrace(10, 100);
        RunResult long1 = Simulator.of(new KeyValueWorkload(4)).with(all).run(12);
        RunResult short1 = Simulator.of(new KeyValueWorkload(4)).with(some).run(12);
        assertEquals(long1.trace().fingerprint(), short1.trace().fingerprint());
        assertEquals(100, short1.trace().events().size());
        assertEquals(long1.trace().events().size() - 100, short1.trace().eventsLeftOut());
    }

    // ---- detection of bugs ----------------------------------------------------------------------------------

    /** The counter workload with faulty state machines. */
    private static final class BrokenCounter implements Workload<Long, Counter.Input, Long> {

        private final CounterWorkload whole = new CounterWorkload();
        private final StateMachine[] machines;
        private int made;

        BrokenCounter(StateMachine... machines) {
            this.machines = machines;
        }

        @Override
        public StateMachine newStateMachine() {
            return machines[made++ % machines.length];
        }

        @Override
        public Counter.Input nextInput(SplittableRandom random, long operation) {
            return whole.nextInput(random, operation);
        }

        @Override
        public byte[] encode(Counter.Input input) {
            return whole.encode(input);
        }

        @Override
        public Long decode(Counter.Input input, byte[] result) {
            return whole.decode(input, result);
        }

        @Override
        public Model<Long, Counter.Input, Long> model() {
            return whole.model();
        }
    }

    @Test
    void aStateMachineThatIsNotAFunctionOfTheLogIsFound() {
        // Each node's state machine answers with a different number.
        StateMachine[] machines = new StateMachine[3];
        for (int i = 0; i < machines.length; i++) {
            byte[] answer = ByteBuffer.allocate(Long.BYTES).putLong(i).array();
            machines[i] = entry -> answer;
        }
        RunResult result = Simulator.of(new BrokenCounter(machines))
                .with(QUIET.withNodes(3, 3))
                .run(1);
        assertFalse(result.isGood());
        assertEquals("SameResults", result.violation().property());
    }

    @Test
    void aStateMachineThatAnswersWronglyEverywhereIsFoundByTheHistory() {
        StateMachine forgetful = entry -> ByteBuffer.allocate(Long.BYTES).array();
        RunResult result = Simulator.of(new BrokenCounter(forgetful))
                .with(QUIET.withNodes(3, 3))
                .run(1);
        assertFalse(result.isGood());
        assertEquals("Linearizability", result.violation().property());
    }

    @Test
    void aStateMachineThatThrowsIsFound() {
        StateMachine throwing = entry -> {
            throw new IllegalStateException("a bug of the host application");
        };
        RunResult result = Simulator.of(new BrokenCounter(throwing))
                .with(QUIET.withNodes(1, 1))
                .run(1);
        assertFalse(result.isGood());
        assertEquals("StopsOnlyForCause", result.violation().property());
        assertTrue(result.summary().contains("a bug of the host application"), result.summary());
        assertTrue(result.summary().contains("Simulation.run(1L)"), result.summary());
    }

    /** With one key, many histories need far more steps than this limit allows. */
    @Test
    void theOrderOfTheLogDecidesAHistoryThatExceedsTheSearchLimit() {
        var simulation = Simulator.of(new KeyValueWorkload(1)).with(TestRuns.FIXED_MEMBERS.withCheckStepsMax(3_000));
        for (long seed = 1; seed <= 20; seed++) {
            simulation.run(seed).assertGood();
        }
    }

    @Test
    void aHistoryThatIsNotJudgedToTheEndIsUndecidedAndNoPass() {
        RunResult result = Simulator.of(new CounterWorkload())
                .with(QUIET.withNodes(3, 3).withCheckStepsMax(10))
                .run(1);

        assertFalse(result.isGood());
        assertTrue(result.isUndecided());
        assertNull(result.violation());
        AssertionError error = assertThrows(AssertionError.class, result::assertGood);
        String expected =
                "seed 1 is undecided: key (all): the check of the history would take more than 10 steps of the"
                        + " model, the most allowed (stepsMax)";
        assertTrue(error.getMessage().startsWith(expected), error::getMessage);
        assertTrue(
                error.getMessage()
                        .contains("to decide it: spread the workload over more keys, and name them in Model.key"),
                error::getMessage);
    }

    /**
     * These seeds are hard to check, because their additions of unknown outcome fit into many gaps between the answers.
     */
    @Test
    void manyAdditionsOfUnknownOutcomeAreDecided() {
        for (long seed : new long[] {128, 610, 1317, 1748}) {
            Simulator.of(new CounterWorkload())
                    .with(TestRuns.FIXED_MEMBERS)
                    .run(seed)
                    .assertGood();
        }
    }

    @Test
    void everySuppliedWorkloadRuns() {
        Map<String, Boolean> good = new TreeMap<>();
        good.put(
                "counter",
                Simulator.of(new CounterWorkload()).with(QUIET).run(7).isGood());
        good.put(
                "register",
                Simulator.of(new RegisterWorkload()).with(QUIET).run(7).isGood());
        good.put(
                "one key",
                Simulator.of(new KeyValueWorkload(1)).with(QUIET).run(7).isGood());
        assertEquals(Map.of("counter", true, "register", true, "one key", true), good);
    }
}
