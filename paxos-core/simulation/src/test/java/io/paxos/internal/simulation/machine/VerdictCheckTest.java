// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.KeyedTypedStateMachine;
import io.paxos.typed.TransactionalTypedStateMachine;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class VerdictCheckTest {

    /** A command is a name, and counts a visit. The check refuses every third visit. */
    private static class Guests extends KeyedTypedStateMachine<String, Long, String, Long>
            implements TransactionalTypedStateMachine<String> {
        final TreeMap<String, Long> visits = new TreeMap<>();

        Guests() {
            super(Codecs.of(Codec.STRING, Codec.LONG));
        }

        @Override
        public Optional<String> checkTogether(List<String> names) {
            return names.stream().filter(this::isRefused).findFirst();
        }

        boolean isRefused(String name) {
            return visits.getOrDefault(name, 0L) % 3 == 2;
        }

        @Override
        protected Long execute(String name, Entry entry) {
            return visits.merge(name, 1L, Long::sum);
        }

        @Override
        protected List<byte[]> keysOf(String name) {
            return List.of(Codec.STRING.encode(name));
        }

        @Override
        protected List<byte[]> keysOfQuery(String name) {
            return keysOf(name);
        }

        @Override
        public void retain(HashSlotRange range) {
            visits.keySet().removeIf(name -> !range.containsKey(Codec.STRING.encode(name)));
        }
    }

    private static StateMachineCheck<StateMachine> checkOf(Supplier<StateMachine> machines) {
        return StateMachineCheck.of(machines, Codec.STRING, random -> "guest" + random.nextInt(20))
                .withoutOtherJvms()
                .strict();
    }

    private static void assertFinds(String finding, Supplier<StateMachine> machines) {
        String message = assertThrows(AssertionError.class, checkOf(machines)::assertTransactional)
                .getMessage();
        assertTrue(message.contains(finding), message);
    }

    @Test
    void aCheckThatReadsOnlyItsKeysPasses() {
        checkOf(Guests::new).assertTransactional();
    }

    @Test
    void aValueMachineThatHasNotOptedInHasNoCheck() {
        assertFinds(
                "has no check",
                () -> ValueMachine.of(
                        Codecs.of(Codec.STRING, Codec.LONG),
                        0L,
                        Codec.LONG,
                        (count, name) -> new Transition<>(count, count)));
    }

    @Test
    void aCheckThatChangesTheStateIsFound() {
        assertFinds("check changes the state", () -> new Guests() {
            @Override
            boolean isRefused(String name) {
                return visits.merge(name, 1L, Long::sum) > 9;
            }
        });
    }

    @Test
    void aCheckThatReadsTheClockIsFound() {
        assertFinds("the verdict of check", () -> new Guests() {
            @Override
            public Optional<String> checkTogether(List<String> names) {
                return Optional.of("closed at " + System.currentTimeMillis());
            }
        });
    }

    @Test
    void aCheckThatReadsTheAgreedTimeIsFound() {
        assertFinds("check reads the time", () -> new Guests() {
            private long nowMillis;

            @Override
            protected Long execute(String name, Entry entry) {
                nowMillis = entry.agreedTimeMillis();
                visits.put(name, nowMillis + 10_000);
                return 0L;
            }

            @Override
            boolean isRefused(String name) {
                return visits.getOrDefault(name, 0L) < nowMillis;
            }
        });
    }

    @Test
    void aCheckThatReadsAKeyOfAnotherHashSlotIsFound() {
        assertFinds("an undeclared key", () -> new Guests() {
            @Override
            boolean isRefused(String name) {
                return super.isRefused("guest7");
            }
        });
    }

    @Test
    void aMessageThatDiffersBetweenInstancesIsFound() {
        assertFinds("the list of events and messages", () -> new Guests() {
            @Override
            protected Long execute(String name, Entry entry) {
                entry.send(Codecs.of(Codec.STRING, Codec.LONG).message(name, name + System.nanoTime()));
                return 0L;
            }
        });
    }
}
