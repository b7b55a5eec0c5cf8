// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.Reduction;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReductionTest {

    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.withNodes(3, 5).withLoad(80, 800);

    @Test
    void whatDoesNotMatterIsLeftOut() {
        Simulator<?, ?, ?> simulation = failingWhen(TraceEvent.Kind.CHOSEN, 5);
        RunResult failure = simulation.with(OPTIONS).run(3);
        assertFalse(failure.isGood());

        Reduction.Reduced reduced = Reduction.of(simulation, OPTIONS, failure, 200);

        assertEquals(FaultPlan.none(), reduced.options().faults());
        assertEquals(1, reduced.options().nodesMax());
        assertTrue(reduced.options().operations() <= 10, reduced.options()::toString);
        assertEquals("Counted", violated(reduced.result()));
    }

    @Test
    void whatMattersStays() {
        Simulator<?, ?, ?> simulation = failingWhen(TraceEvent.Kind.MESSAGE_DROPPED, 5);
        SimulationOptions options = OPTIONS.withFaults(FaultPlan.drawn().withLoss(100));
        RunResult failure = firstFailure(simulation.with(options));

        Reduction.Reduced reduced = Reduction.of(simulation, options, failure, 200);

        assertTrue(reduced.options().nodesMax() >= 2, reduced.options()::toString);
        assertEquals("Counted", violated(reduced.result()));
    }

    private static RunResult firstFailure(Simulator<?, ?, ?> simulation) {
        for (long seed = 1; seed <= 100; seed++) {
            RunResult result = simulation.run(seed);
            if (!result.isGood()) {
                return result;
            }
        }
        throw new AssertionError("none of a hundred seeds fails");
    }

    @Test
    void theSameFailureIsReducedTheSameWayAndReplays() {
        Simulator<?, ?, ?> simulation = failingWhen(TraceEvent.Kind.CHOSEN, 5);
        RunResult failure = simulation.with(OPTIONS).run(4);

        Reduction.Reduced one = Reduction.of(simulation, OPTIONS, failure, 100);
        Reduction.Reduced other = Reduction.of(simulation, OPTIONS, failure, 100);

        assertEquals(one.options(), other.options());
        assertEquals(one.runs(), other.runs());
        RunResult again = simulation.with(one.options()).run(one.result().seed());
        assertEquals(one.result().trace().fingerprint(), again.trace().fingerprint());
        assertEquals(one.result().violation(), again.violation());
    }

    @Test
    void aReductionStopsWhenItsRunsAreUsedUp() {
        Simulator<?, ?, ?> simulation = failingWhen(TraceEvent.Kind.CHOSEN, 5);
        RunResult failure = simulation.with(OPTIONS).run(3);

        Reduction.Reduced reduced = Reduction.of(simulation, OPTIONS, failure, 0);

        assertEquals(0, reduced.runs());
        assertEquals(OPTIONS, reduced.options());
        assertEquals(failure, reduced.result());
    }

    @Test
    void aGoodRunCannotBeReduced() {
        Simulator<?, ?, ?> simulation = Simulator.of(new KeyValueWorkload(2));
        SimulationOptions options = OPTIONS.withFaults(FaultPlan.none());
        RunResult good = simulation.with(options).run(3);
        good.assertGood();

        assertThrows(IllegalArgumentException.class, () -> Reduction.of(simulation, options, good, 10));
    }

    private static String violated(RunResult result) {
        var violation = result.violation();
        return violation == null ? "" : violation.property();
    }

    private static Simulator<?, ?, ?> failingWhen(TraceEvent.Kind kind, int count) {
        return Simulator.of(new KeyValueWorkload(2)).alsoJudging(() -> List.of(new Counted(kind, count)));
    }

    /** Reports a violation at the n-th event of a kind. */
    private static final class Counted implements Property {
        private final TraceEvent.Kind kind;
        private final int most;
        private int seen;

        Counted(TraceEvent.Kind kind, int most) {
            this.kind = kind;
            this.most = most;
        }

        @Override
        public Set<TraceEvent.Kind> watches() {
            return EnumSet.of(kind);
        }

        @Override
        public @Nullable String observe(TraceEvent event) {
            return ++seen == most ? "number " + most : null;
        }
    }
}
