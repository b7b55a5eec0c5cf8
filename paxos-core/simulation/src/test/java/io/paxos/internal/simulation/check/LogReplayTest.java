// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Position;
import io.paxos.simulation.check.Model;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogReplayTest {

    /** Lists its inputs. Input 0 only reads. The output is the number of items. */
    private static class Items implements Model<List<Integer>, Integer, Integer> {
        @Override
        public List<Integer> initial() {
            return List.of();
        }

        @Override
        public List<Integer> step(List<Integer> items, Integer input, Integer output) {
            List<Integer> next = new ArrayList<>(items);
            if (input != 0) {
                next.add(input);
            }
            return output == null || output == next.size() ? next : null;
        }
    }

    /** Drops each item at the agreed time that equals it. */
    private static final class ExpiringItems extends Items {
        @Override
        public List<Integer> atTime(List<Integer> items, long agreedTimeMillis) {
            return items.stream().filter(item -> item > agreedTimeMillis).toList();
        }
    }

    private final History.Builder<Integer, Integer> history = History.builder(100);

    @Test
    void logOrderTakesOneStepPerOperation() {
        for (int item = 1; item <= 40; item++) {
            int operation = history.invoke(1, item, 0);
            if (item % 2 == 0) {
                history.markApplied(operation, new Position(1, 40 - item), 0);
            }
        }
        query(20, 1);

        assertTrue(LinearizabilityChecker.of(new Items())
                .stepsMax(21)
                .check(history.build())
                .isLinearizable());
    }

    @Test
    void staleReadIsAViolationAlthoughItFitsItsSlot() {
        apply(7, 1, 1, 0);
        query(0, 0);

        assertInstanceOf(Verdict.NotLinearizable.class, check(new Items()));
    }

    @Test
    void staleReadInTheMiddleOfTheLogIsAViolation() {
        apply(7, 1, 1, 0);
        apply(8, 2, 2, 0);
        query(1, 1);

        assertInstanceOf(Verdict.NotLinearizable.class, check(new Items()));
    }

    @Test
    void wrongAnswerWithoutAMarkIsAViolation() {
        apply(7, 1, 1, 0);
        history.respond(history.invoke(1, 0, 0), 5, 0);

        assertInstanceOf(Verdict.NotLinearizable.class, check(new Items()));
    }

    @Test
    void searchCorrectsWrongMarks() {
        apply(7, 1, 2, 0);
        apply(8, 2, 1, 0);

        assertTrue(check(new Items()).isLinearizable());
    }

    @Test
    void querySeesTheTimeOfTheLastCommandOfAnyKey() {
        History.Builder<KeyValue.At<String, Integer>, Integer> keyed = History.builder(3);
        keyed.markApplied(keyed.invoke(1, new KeyValue.At<>("a", 50), 0), new Position(1, 0), 10);
        keyed.markApplied(keyed.invoke(1, new KeyValue.At<>("b", 99), 0), new Position(2, 0), 50);
        int read = keyed.invoke(1, new KeyValue.At<>("a", 0), 0);
        keyed.respond(read, 1, 0);
        keyed.markQueried(read, 2);

        Model<List<Integer>, KeyValue.At<String, Integer>, Integer> model = new KeyValue<>(new ExpiringItems());
        String explanation =
                LinearizabilityChecker.of(model).check(keyed.build()).explanation();

        assertTrue(explanation.contains("leaves the state [] at agreed time 50 ms"), explanation);
    }

    @Test
    void modelWithTimeIsUndecidedIfTheLogContradictsRealTime() {
        apply(70, 1, 2, 20);
        apply(15, 1, 1, 10);

        assertTrue(check(new ExpiringItems()).explanation().startsWith("undecided: key (all): needs agreed time"));
    }

    @Test
    void searchWithLargeStatesEndsAtItsMemoryLimit() {
        for (int item = 1; item <= 20; item++) {
            history.invoke(1, item, 0);
        }
        history.respond(history.invoke(1, 0, 0), -1, 0);
        List<Integer> created = new ArrayList<>();
        Model<List<Integer>, Integer, Integer> large = new Items() {
            @Override
            public List<Integer> initial() {
                return Collections.nCopies(10_000, 0);
            }

            @Override
            public List<Integer> step(List<Integer> items, Integer input, Integer output) {
                created.add(input);
                return super.step(items, input, output);
            }
        };
        var checker = LinearizabilityChecker.of(large);

        Verdict<Integer, Integer> verdict = checker.memoryBytesMax(1_000_000).check(history.build());

        assertTrue(verdict.explanation().contains("more than 1000000 bytes of memory"), verdict::explanation);
        assertEquals(2 * 13, created.size()); // two steps per state, and each state counts as 80 kB
        assertThrows(IllegalArgumentException.class, () -> checker.memoryBytesMax(0));
    }

    private void apply(int item, int output, long slot, long agreedTimeMillis) {
        int operation = history.invoke(1, item, 0);
        history.markApplied(operation, new Position(slot, 0), agreedTimeMillis);
        history.respond(operation, output, 0);
    }

    private void query(int output, long slot) {
        int operation = history.invoke(1, 0, 0);
        history.respond(operation, output, 0);
        history.markQueried(operation, slot);
    }

    private Verdict<Integer, Integer> check(Items model) {
        return LinearizabilityChecker.of(model).check(history.build());
    }
}
