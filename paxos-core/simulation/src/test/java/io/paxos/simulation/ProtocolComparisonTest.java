// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.Regions;
import io.paxos.internal.simulation.Split;
import io.paxos.internal.simulation.comparison.ComparisonResult;
import io.paxos.internal.simulation.comparison.Conflicts;
import io.paxos.internal.simulation.comparison.PaxosVariant;
import io.paxos.internal.simulation.comparison.ProtocolComparison;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ProtocolComparisonTest {

    private static final Regions LINE = Regions.parse("a:n1 b:n2 c:n3 a-b=20ms a-c=70ms b-c=50ms");
    private static final FaultPlan ALL_FAULTS =
            FaultPlan.only(ProtocolComparison.faultClasses().toArray(FaultClass[]::new));

    private static ProtocolComparison comparison(
            Regions regions, int clients, int rate, long millis, FaultPlan faults) {
        return new ProtocolComparison(
                regions,
                null,
                clients,
                rate,
                ProtocolComparison.optionsFor(regions).withLoad(1, millis).withFaults(faults));
    }

    @ParameterizedTest
    @CsvSource({"BASIC, 40", "MULTI, 20", "FLEXIBLE, 0", "FAST, 70", "EPAXOS, 20"})
    void singleClientWaitsForTheRoundTripsToItsQuorum(PaxosVariant variant, int millis) {
        ComparisonResult result = comparison(LINE, 1, 0, 200, FaultPlan.none()).run(variant, 1);

        assertNull(result.violation());
        assertEquals(millis + 3, result.regions().get(0).consensusLatencyMillisP50(), 3);
        assertEquals(0, result.overall().proposalRejectionRate());
        assertEquals(100, result.overall().availabilityPercent());
        assertEquals(0, result.regions().get(1).throughputPerSecond());
    }

    @ParameterizedTest
    @CsvSource({"BASIC, true", "MULTI, true", "FLEXIBLE, false", "FAST, true", "EPAXOS, true"})
    void otherRegionsContinueWithoutTheLeaderOnlyIfTheyHaveAPhase1Quorum(PaxosVariant variant, boolean continues) {
        Split split = new Split(0, 4_000, List.of(List.of(new NodeId(1)), List.of(new NodeId(2), new NodeId(3))));
        ComparisonResult result = comparison(
                        LINE, 3, 10, 4_000, FaultPlan.none().withSplits(List.of(split)))
                .run(variant, 1);

        assertNull(result.violation());
        assertEquals(continues, result.regions().get(2).throughputPerSecond() > 0);
        assertEquals(!continues, result.regions().get(0).throughputPerSecond() > 0);
    }

    @Test
    void allVariantsMeetTheSameCommandsAndFaults() {
        List<String> expected = schedule(PaxosVariant.MULTI);
        assertTrue(expected.toString().contains("cut") && expected.toString().contains("pause"), expected::toString);
        for (PaxosVariant variant :
                List.of(PaxosVariant.BASIC, PaxosVariant.FLEXIBLE, PaxosVariant.FAST, PaxosVariant.EPAXOS)) {
            assertEquals(expected, schedule(variant), variant::toString);
        }
    }

    /** Returns the commands, cuts and pauses of the measured time, with the time that remained. */
    private static List<String> schedule(PaxosVariant variant) {
        List<TraceEvent> events = new ArrayList<>();
        Property observer = new Property() {
            @Override
            public Set<TraceEvent.Kind> watches() {
                return EnumSet.allOf(TraceEvent.Kind.class);
            }

            @Override
            public String observe(TraceEvent event) {
                events.add(event);
                return null;
            }
        };
        assertNull(comparison(LINE, 3, 10, 4_000, ALL_FAULTS)
                .newRun(variant, Conflicts.ALL, 3, List.of(observer))
                .execute()
                .violation());
        long end = events.stream()
                .filter(TraceEvent.FaultsEnded.class::isInstance)
                .findFirst()
                .orElseThrow()
                .atMicros();
        events.removeIf(event -> event.atMicros() < end - 4_000_000 || event.atMicros() >= end);
        List<String> schedule = new ArrayList<>();
        for (TraceEvent event : events) {
            long left = end - event.atMicros();
            if (event instanceof TraceEvent.ClientInvoked invoked) {
                schedule.add(left + " command " + invoked.node());
            } else if (event instanceof TraceEvent.PartitionBegan began) {
                schedule.add(left + " cut " + began.cut());
            } else if (event instanceof TraceEvent.Paused paused) {
                schedule.add(left + " pause " + paused.node());
            }
        }
        return schedule;
    }

    @ParameterizedTest
    @EnumSource
    void everyVariantIsSafeAndRecoversUnderFaults(PaxosVariant variant) {
        FaultPlan faults = FaultPlan.none();
        for (FaultClass each : ProtocolComparison.faultClasses()) {
            faults = faults.withDrawn(each);
        }
        for (int seed = 1; seed <= Effort.of(4, 200); seed++) {
            Regions regions = seed % 4 == 0 ? LINE : Regions.local(1 + (seed + 1) % 7);
            assertNull(
                    comparison(regions, 7, 40, 2_000, faults).run(variant, seed).violation(), "seed " + seed);
        }
    }

    @Test
    void ePaxosNeedsASecondRoundTripOnlyForConflictsAndThenWaitsForDependencies() {
        ProtocolComparison busy = comparison(LINE, 3, 200, 2_000, FaultPlan.none());
        ToDoubleFunction<Conflicts> millisInC = conflicts -> {
            ComparisonResult result = busy.run(PaxosVariant.EPAXOS, 1, conflicts);
            assertNull(result.violation());
            return result.regions().get(2).consensusLatencyMillisP50();
        };

        assertEquals(54, millisInC.applyAsDouble(new Conflicts(0, true)), 3);
        double untilCommit = millisInC.applyAsDouble(new Conflicts(100, false));
        assertEquals(106, untilCommit, 4);
        assertTrue(millisInC.applyAsDouble(Conflicts.ALL) > untilCommit);
    }

    /** {@code -Dsimulation.seeds} sets the length of a longer search. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void ePaxosIsSafeAndRecoversWithAnyShareOfConflicts() {
        FaultPlan faults = ProtocolComparison.faultClasses().stream()
                .reduce(FaultPlan.none(), FaultPlan::withDrawn, (first, second) -> first);
        for (int seed = 1; seed <= Integer.getInteger("simulation.seeds", Effort.of(24, 2_000)); seed++) {
            Regions regions = seed % 4 == 0 ? LINE : Regions.local(3 + seed % 5);
            var conflicts = new Conflicts(new int[] {10, 50, 100}[seed % 3], true);
            assertNull(
                    comparison(regions, 7, 40, 2_000, faults)
                            .run(PaxosVariant.EPAXOS, seed, conflicts)
                            .violation(),
                    "seed " + seed);
        }
    }

    @Test
    void regionNamesMayContainHyphensAndRoundTripsApplyBothWays() {
        Regions regions = Regions.parse(" us-east-1-eu-west=1s  eu-west:n2 us-east-1:n3,n1 ");

        assertEquals(List.of("eu-west", "us-east-1"), regions.names());
        assertEquals(500_000, regions.toMap().oneWayMicros(new NodeId(2), new NodeId(3)));
        assertEquals(500_000, regions.toMap().oneWayMicros(new NodeId(1), new NodeId(2)));
        assertEquals(0, regions.toMap().oneWayMicros(new NodeId(1), new NodeId(3)));
    }
}
