// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.check.Register;
import io.paxos.internal.simulation.workload.RegisterWorkload;
import io.paxos.simulation.check.Model;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LastAnswerTest {

    /** Each client reads the register, and then writes the value that it read plus 1,000. */
    private static final class ReadThenWrite implements Workload<Optional<Long>, Register.Input<Long>, Optional<Long>> {
        private final RegisterWorkload register = new RegisterWorkload();
        private final Optional<Long> initial;

        ReadThenWrite(Optional<Long> initial) {
            this.initial = initial;
        }

        @Override
        public StateMachine newStateMachine() {
            return register.newStateMachine();
        }

        @Override
        public Register.Input<Long> nextInput(SplittableRandom random, long operation) {
            return new Register.Read<>();
        }

        @Override
        public Register.Input<Long> nextInput(SplittableRandom random, long operation, Optional<Long> lastAnswer) {
            return lastAnswer == null ? new Register.Read<>() : new Register.Write<>(lastAnswer.orElse(0L) + 1_000);
        }

        @Override
        public byte[] encode(Register.Input<Long> input) {
            return register.encode(input);
        }

        @Override
        public Optional<Long> decode(Register.Input<Long> input, byte[] result) {
            return input instanceof Register.Read
                    ? register.decode(input, result).or(() -> initial)
                    : null;
        }

        @Override
        public Model<Optional<Long>, Register.Input<Long>, Optional<Long>> model() {
            return new Register<>(initial);
        }
    }

    @Test
    void everyPartOfTheCheckBuildsOnEarlierAnswers() {
        ReadThenWrite workload = new ReadThenWrite(Optional.empty());
        Set<Long> written = new TreeSet<>();
        Supplier<StateMachine> observed = () -> {
            StateMachine machine = workload.newStateMachine();
            return entry -> {
                written.add(ByteBuffer.wrap(entry.command()).getLong());
                return machine.apply(entry);
            };
        };
        var check = StateMachineCheck.of(observed, workload)
                .with(SimulationOptions.DEFAULT
                        .withNodes(3, 3)
                        .withLoad(60, 3_000)
                        .withFaults(FaultPlan.none()))
                .withSeeds(1, 3)
                .withoutOtherJvms()
                .withClock(new VirtualRealTime());

        for (Runnable part : List.<Runnable>of(check::assertDeterministic, check::assertGoodInClusters)) {
            written.clear();
            part.run();
            assertTrue(written.containsAll(List.of(1_000L, 2_000L, 3_000L)), written::toString);
        }
    }

    @Test
    void initialValueOfARegisterIsNoPhantom() {
        SimulationOptions options =
                SimulationOptions.DEFAULT.withNodes(1, 1).withLoad(10, 500).withFaults(FaultPlan.none());

        Simulator.of(new ReadThenWrite(Optional.of(0L))).with(options).run(1).assertGood();
    }
}
