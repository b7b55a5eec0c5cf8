// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Half of the runs have learners, which receive chosen values without delay. */
@Tag("simulation")
class LearnersInRunsTest {

    /** Counts events and never reports a violation. */
    private static final class Counting implements Property {
        private final TreeMap<Long, Long> firstAppliedMicros = new TreeMap<>();
        private List<NodeId> learners = List.of();
        private long runsWithLearners;
        private long pushes;
        private long pages;
        private long submittedByLearners;
        private long slots;
        private long lateSlots;
        private boolean ended;

        @Override
        public Set<TraceEvent.Kind> watches() {
            return EnumSet.of(
                    TraceEvent.Kind.RUN_BEGAN,
                    TraceEvent.Kind.APPLIED,
                    TraceEvent.Kind.MESSAGE_SENT,
                    TraceEvent.Kind.CLIENT_INVOKED,
                    TraceEvent.Kind.RUN_ENDED);
        }

        @Override
        public @Nullable String observe(TraceEvent event) {
            if (event instanceof TraceEvent.RunBegan began) {
                learners = began.membership().learners();
                runsWithLearners += learners.isEmpty() ? 0 : 1;
                ended = false;
                firstAppliedMicros.clear();
            } else if (event instanceof TraceEvent.MessageSent sent) {
                pushes += sent.message() instanceof Message.ChosenValues ? 1 : 0;
                pages += sent.message() instanceof Message.CatchUpPage && learners.contains(sent.to()) ? 1 : 0;
            } else if (event instanceof TraceEvent.ClientInvoked invoked) {
                submittedByLearners += learners.contains(invoked.node()) ? 1 : 0;
            } else if (event instanceof TraceEvent.RunEnded) {
                ended = true; // later Applied events are replays
            } else if (event instanceof TraceEvent.Applied done && !ended) {
                long slot = done.proposal().slot();
                Long first = firstAppliedMicros.putIfAbsent(slot, done.atMicros());
                if (learners.contains(done.node()) && first != null) {
                    slots++;
                    lateSlots += done.atMicros() - first > 50_000 ? 1 : 0;
                }
            }
            return null;
        }
    }

    @Test
    void learnersAreDrawnInHalfOfTheRunsAndUsed() {
        Counting counting = new Counting();
        Simulator<?, ?, ?> simulation = Simulator.of(new KeyValueWorkload(4))
                .with(TestRuns.FIXED_MEMBERS)
                .alsoJudging(() -> List.of(counting));
        for (long seed = 1; seed <= 60; seed++) {
            simulation.run(seed).assertGood();
        }
        assertTrue(counting.runsWithLearners >= 20 && counting.runsWithLearners <= 40, "" + counting.runsWithLearners);
        assertTrue(counting.pushes > 1_000, counting.pushes + " pushes");
        assertTrue(counting.pages > 100, counting.pages + " pages to learners");
        assertTrue(counting.submittedByLearners > 100, counting.submittedByLearners + " commands of learners");
    }

    /**
     * Without faults, a learner lags by one network delay and its own force. It does not wait for a catch-up request.
     */
    @Test
    void aLearnerIsToldAtOnceWhenNothingGoesWrong() {
        Counting counting = new Counting();
        Simulator<?, ?, ?> simulation = Simulator.of(new KeyValueWorkload(4))
                .with(SimulationOptions.DEFAULT.withNodes(3, 5).withFaults(FaultPlan.none()))
                .alsoJudging(() -> List.of(counting));
        for (long seed = 1; seed <= 20; seed++) {
            simulation.run(seed).assertGood();
        }
        assertTrue(counting.slots > 500, counting.slots + " slots applied by learners");
        // A few slots are late, because some runs limit pages to one kilobyte.
        assertTrue(counting.lateSlots * 20 < counting.slots, counting.lateSlots + " of " + counting.slots);
    }
}
