// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static io.paxos.simulation.CheckFindingsTest.assertFails;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.build.Effort;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.model.Entry;
import io.paxos.simulation.BankWorkload.Bank;
import io.paxos.simulation.check.Model;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Runs {@link StateMachineCheck} with models that a search alone cannot decide. */
class CheckedModelsTest {

    private static final long TERM_MILLIS = 200;

    /** The first client to ask holds a seat for a term. Input 0 asks for the holder, which is 0 if there is none. */
    private static final class Seat implements StateMachine {
        private final long termMillis;
        private byte holder;
        private long endMillis;

        Seat(long termMillis) {
            this.termMillis = termMillis;
        }

        @Override
        public byte[] apply(Entry entry) {
            if (holder == 0 || entry.agreedTimeMillis() >= endMillis) {
                holder = entry.command()[0];
                endMillis = entry.agreedTimeMillis() + termMillis;
            }
            return new byte[] {holder};
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[] {holder};
        }
    }

    private record Hold(int holder, long endMillis, long nowMillis) {}

    private static final class SeatWorkload implements Workload<Hold, Integer, Integer>, Model<Hold, Integer, Integer> {
        @Override
        public StateMachine newStateMachine() {
            return new Seat(TERM_MILLIS);
        }

        @Override
        public Integer nextInput(SplittableRandom random, long operation) {
            return random.nextInt(4);
        }

        @Override
        public byte[] encode(Integer client) {
            return new byte[] {client.byteValue()};
        }

        @Override
        public boolean isRead(Integer client) {
            return client == 0;
        }

        @Override
        public Integer decode(Integer client, byte[] result) {
            return (int) result[0];
        }

        @Override
        public Model<Hold, Integer, Integer> model() {
            return this;
        }

        @Override
        public Hold initial() {
            return new Hold(0, 0, 0);
        }

        @Override
        public Hold atTime(Hold hold, long nowMillis) {
            return new Hold(nowMillis < hold.endMillis ? hold.holder : 0, hold.endMillis, nowMillis);
        }

        @Override
        public Hold step(Hold hold, Integer client, Integer answer) {
            Hold next = hold.holder == 0 ? new Hold(client, hold.nowMillis + TERM_MILLIS, hold.nowMillis) : hold;
            return answer == null || answer == next.holder ? next : null;
        }
    }

    @Test
    void correctBankNeedsNoSearch() {
        AtomicLong steps = new AtomicLong();
        int seeds = Effort.of(4, 100);

        StateMachineCheck.of(Bank::new, bankWorkload(steps::incrementAndGet))
                .withSeeds(1, seeds)
                .assertGoodInClusters();

        assertTrue(steps.get() < 1_000L * seeds, steps::toString);
    }

    @Test
    void searchThatExceedsItsTimeIsUndecidedAndNamesTheSuspectOperation() {
        VirtualRealTime clock = new VirtualRealTime();
        Supplier<Bank> inflating = () -> new Bank() {
            @Override
            public byte[] apply(Entry entry) {
                balances[0] += entry.agreedTimeMillis() > 2_000 ? 1 : 0;
                return super.apply(entry);
            }
        };
        var check = StateMachineCheck.of(inflating, bankWorkload(() -> clock.sleepMillis(1)))
                .with(SimulationOptions.DEFAULT.withNodes(1, 1).withFaults(FaultPlan.none()))
                .withClock(clock)
                .withSearchTimeMax(Duration.ofMillis(100));

        assertFails(
                check::assertGoodInClusters,
                " is undecided",
                "in the log's order, the model rejects client",
                "Transfer[from=0",
                "cancelled after 100 ms (withSearchTimeMax)");
        assertThrows(IllegalArgumentException.class, () -> check.withSearchTimeMax(Duration.ZERO));
    }

    @Test
    void modelOfExpiringHoldsAcceptsTheCorrectMachine() {
        StateMachineCheck.of(() -> new Seat(TERM_MILLIS), new SeatWorkload())
                .withSeeds(1, Effort.of(4, 100))
                .assertGoodInClusters();
    }

    @Test
    void holdThatEndsEarlyOrNeverIsFound() {
        for (long termMillis : new long[] {TERM_MILLIS / 2, Integer.MAX_VALUE}) {
            var check = StateMachineCheck.of(() -> new Seat(termMillis), new SeatWorkload())
                    .with(SimulationOptions.DEFAULT
                            .withNodes(1, 1)
                            .withLoad(20, 800)
                            .withFaults(FaultPlan.none()));

            assertFails(check::assertGoodInClusters, "violates Linearizability", "at agreed time");
        }
    }

    private static BankWorkload bankWorkload(Runnable beforeStep) {
        return new BankWorkload() {
            @Override
            public Map<Integer, Long> step(Map<Integer, Long> balances, Transfer transfer, Long answer) {
                beforeStep.run();
                return super.step(balances, transfer, answer);
            }
        };
    }
}
