// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.client.TemporaryStores;
import io.paxos.internal.simulation.machine.CheckProgress;
import io.paxos.internal.simulation.machine.CheckSubject;
import io.paxos.internal.simulation.machine.CheckedWorkload;
import io.paxos.internal.simulation.wallclock.RealTime;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.internal.simulation.workload.RegisterWorkload;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Each test gives {@link StateMachineCheck} a counter with one deviation, and checks the finding. */
@Tag("slow")
public class CheckFindingsTest {

    private static final SimulationOptions SMALL =
            SimulationOptions.DEFAULT.withNodes(1, 3).withLoad(40, 1_500).withFaults(FaultPlan.none());

    private final List<String> warnings = new ArrayList<>();
    private final VirtualRealTime clock = new VirtualRealTime();

    private static class Adder implements StateMachine {
        long sum;

        @Override
        public byte[] apply(Entry entry) {
            sum += numberIn(entry.command());
            return bytes(sum);
        }

        @Override
        public byte[] query(byte[] query) {
            return bytes(sum);
        }

        @Override
        public Snapshot snapshot() {
            long captured = sum;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            sum = in.readLong();
        }
    }

    @Test
    void staleQueryFailsAloneAndInClusters() {
        var check = check(() -> new Adder() {
            @Override
            public byte[] query(byte[] query) {
                return bytes(sum / 2);
            }
        });

        assertFails(check::assertGood, "query and apply disagree", "seed 3");
        assertFails(check::assertGoodInClusters, "violates Linearizability");
    }

    @Test
    void queryThatAlwaysThrowsFailsTheCheckButStopsNoNode() {
        var check = check(() -> new Adder() {
            @Override
            public byte[] query(byte[] query) {
                throw new IllegalStateException("unfinished");
            }
        });

        assertFails(check::assertGood, "query threw java.lang.IllegalStateException: unfinished", "seed 3");
        check.assertGoodInClusters();
    }

    @Test
    void queryThatSometimesThrowsCausesAWarning() {
        var check = check(() -> new Adder() {
            @Override
            public byte[] query(byte[] query) {
                if (sum % 2 == 0) {
                    throw new NoSuchElementException("even");
                }
                return bytes(sum);
            }
        });

        check.assertQueriesMatch();
        assertWarns("query threw java.util.NoSuchElementException: even");
    }

    @Test
    void queryThatReturnsNullFails() {
        var check = check(() -> new Adder() {
            @Override
            public byte[] query(byte[] query) {
                return null;
            }
        });

        assertFails(check::assertGood, "query returned null for command");
    }

    @Test
    void queryThatChangesTheStateFails() {
        var check = check(() -> new Adder() {
            @Override
            public byte[] query(byte[] query) {
                return bytes(sum++);
            }
        });

        assertFails(check::assertGood, "neither may change the state");
    }

    @Test
    void clockInApplyIsNeverBlamedOnSnapshots() {
        var check = check(() -> new Adder() {
                    @Override
                    public byte[] apply(Entry entry) {
                        return bytes(System.currentTimeMillis() / 10);
                    }

                    // Lets the clock advance. A fast machine could otherwise finish the whole check within one tick.
                    @Override
                    public void restore(DataInput in) throws IOException {
                        super.restore(in);
                        long tick = System.currentTimeMillis() / 10;
                        while (System.currentTimeMillis() / 10 == tick) {
                            Thread.onSpinWait();
                        }
                    }
                })
                .withClock(RealTime.SYSTEM);

        assertFails(check::assertGood, "not deterministic", "clocks");
        assertFails(check::assertRestorable, "not deterministic", "clocks");
    }

    @Test
    void clockThatOnlyTheSnapshotShowsIsNondeterminism() {
        var check = check(() -> new Adder() {
                    @Override
                    public byte[] apply(Entry entry) {
                        sum = System.currentTimeMillis();
                        return bytes(0);
                    }

                    @Override
                    public byte[] query(byte[] query) {
                        return bytes(0);
                    }
                })
                .withClock(RealTime.SYSTEM);

        assertFails(check::assertGood, "not deterministic", "the snapshot", "clocks");
    }

    @Test
    void clockInWholeSecondsFailsEvenIfOnlyTheSnapshotShowsIt() {
        var check = check(() -> new Adder() {
            @Override
            public Snapshot snapshot() {
                long second = clock.nowMillis() / 1_000;
                return out -> out.writeLong(second);
            }
        });

        assertFails(check::assertDeterministic, "not deterministic", "the snapshot", "clocks");
    }

    @Test
    void longResultsAreShownAroundTheirFirstDifference() {
        AtomicInteger instances = new AtomicInteger();
        var check = check(() -> {
            String text = "x".repeat(5_000) + "node " + instances.incrementAndGet() + "y".repeat(100);
            return entry -> text.getBytes(StandardCharsets.UTF_8);
        });

        assertFails(check::assertDeterministic, "xxnode 2yy", "xxnode 5yy", "first at byte 5005");
    }

    @Test
    void longCheckReportsItsProgressEveryTenSeconds() {
        List<String> lines = new ArrayList<>();
        var check = check(() -> new Adder() {
                    @Override
                    public byte[] apply(Entry entry) {
                        clock.sleepMillis(1_000);
                        return super.apply(entry);
                    }
                })
                .withSeeds(7, 2)
                .progressTo(lines::add);

        check.assertGoodInClusters();

        assertEquals("10 s: 0 of 2 seeds passed, running seed 7", lines.get(0));
        assertEquals("20 s: 0 of 2 seeds passed, running seed 7", lines.get(1));
        assertTrue(lines.get(lines.size() - 1).endsWith(" s: 1 of 2 seeds passed, running seed 8"), lines::toString);
    }

    @Test
    void eachCaptureIsReleasedOnce() {
        List<AtomicInteger> releases = new ArrayList<>();
        var check = check(() -> new Adder() {
            @Override
            public Snapshot snapshot() {
                Snapshot captured = super.snapshot();
                AtomicInteger count = new AtomicInteger();
                releases.add(count);
                return new Snapshot() {
                    @Override
                    public void writeTo(DataOutput out) throws IOException {
                        assertEquals(0, count.get());
                        captured.writeTo(out);
                    }

                    @Override
                    public void releaseCapture() {
                        count.incrementAndGet();
                    }
                };
            }
        });

        check.with(SMALL.withFaults(FaultPlan.only(FaultClass.SNAPSHOTS, FaultClass.KILLS)))
                .assertGood();

        assertEquals(
                List.of(1), releases.stream().map(AtomicInteger::get).distinct().toList());
    }

    @Test
    void shortCheckReportsNoProgress() {
        List<String> lines = new ArrayList<>();

        check(Adder::new).withSeeds(1, 1).progressTo(lines::add).assertGood();

        assertEquals(List.of(), lines);
    }

    @Test
    void cacheOfQueryThatRestoreForgetsFails() {
        var check = check(() -> new Adder() {
            private byte[] cached = bytes(0);

            @Override
            public byte[] apply(Entry entry) {
                cached = super.apply(entry);
                return cached.clone();
            }

            @Override
            public byte[] query(byte[] query) {
                return cached.clone();
            }
        });

        assertFails(check::assertGood, "not restorable", "answer of query");
    }

    @Test
    void ownDigestIsCompared() {
        var check = check(() -> new Adder() {
            @Override
            public OptionalLong digest() {
                return OptionalLong.of(System.identityHashCode(this));
            }
        });

        assertFails(check::assertGood, "not deterministic", "the digest");
    }

    @Test
    void reusedResultArrayFails() {
        var check = check(() -> new Adder() {
            private final ByteBuffer buffer = ByteBuffer.allocate(Long.BYTES);

            @Override
            public byte[] apply(Entry entry) {
                return buffer.put(0, super.apply(entry)).array();
            }
        });

        assertFails(check::assertGood, "apply overwrote its previous result");
    }

    @Test
    void nullFromApplyNamesSeedAndCommand() {
        var check = check(() -> new Adder() {
            @Override
            public byte[] apply(Entry entry) {
                return numberIn(entry.command()) == 1_000 ? null : super.apply(entry);
            }
        });

        for (Executable part :
                List.<Executable>of(check::assertGood, check::assertRestorable, check::assertGoodInClusters)) {
            assertFails(part, "apply returned null", "seed 3", "1000", "00000000000003e8");
        }
    }

    @Test
    void exceptionFromApplyIsTheCauseOfTheFailure() {
        var check = check(() -> new Adder() {
            @Override
            public byte[] apply(Entry entry) {
                return bytes(1 / numberIn(entry.command()));
            }
        });

        AssertionError error = assertFails(check::assertGood, "apply threw", "seed 3", "0000000000000000");
        assertEquals(ArithmeticException.class, error.getCause().getClass());
    }

    @Test
    void exceptionFromWriteToNamesTheSeed() {
        var check = check(() -> new Adder() {
            @Override
            public Snapshot snapshot() {
                return out -> {
                    throw new IllegalStateException("unfinished");
                };
            }
        });

        assertFails(check::assertRestorable, "writeTo threw", "seed 3");
        assertFails(
                check.with(SMALL.withFaults(FaultPlan.only(FaultClass.SNAPSHOTS)))::assertGoodInClusters,
                "writeTo threw",
                "withSeeds(");
    }

    @Test
    void answerThatTheWorkloadCannotDecodeIsShown() {
        var check = check(() -> new Adder() {
            @Override
            public byte[] apply(Entry entry) {
                return new byte[] {7};
            }
        });

        assertFails(check::assertGoodInClusters, "Workload.decode threw", "07 (1 bytes)", "seed 3");
    }

    @Test
    void completeValidationPassesTheStrictCheck() {
        var check = check(() -> new Adder() {
            @Override
            public void validate(byte[] command) {
                if (command.length != Long.BYTES) {
                    throw new IllegalArgumentException("length");
                }
            }
        });

        check.strict().assertGood();
    }

    @Test
    void validationThatMissesShortCommandsFails() {
        var check = check(() -> new Adder() {
            @Override
            public void validate(byte[] command) {
                if (command.length == 0) {
                    throw new IllegalArgumentException("length");
                }
            }
        });

        assertFails(check::assertGood, "a malformed command", "the first 1 bytes of");
    }

    @Test
    void validationThatMissesValuesFails() {
        var check = check(() -> new Adder() {
            @Override
            public void validate(byte[] command) {
                if (command.length != Long.BYTES) {
                    throw new IllegalArgumentException("length");
                }
            }

            @Override
            public byte[] apply(Entry entry) {
                sum += Math.toIntExact(numberIn(entry.command()));
                return bytes(sum);
            }
        });

        assertFails(check::assertSurvivesMalformedCommands, "a malformed command", "with byte 0 changed");
    }

    @Test
    void refusedCommandsNeverReachApply() {
        var check = check(() -> new Adder() {
            @Override
            public void validate(byte[] command) {
                if (numberIn(command) == 1_000) {
                    throw new AssertionError("forbidden");
                }
            }

            @Override
            public byte[] apply(Entry entry) {
                validate(entry.command());
                return super.apply(entry);
            }
        });

        check.assertGood();
        assertWarns("forbidden");
    }

    @Test
    void validationThatRefusesEverythingFails() {
        var check = check(() -> new Adder() {
            @Override
            public void validate(byte[] command) {
                throw new IllegalArgumentException("no");
            }
        });

        assertFails(check::assertGood, "validate refuses every command");
        assertFails(check::assertGoodInClusters, "validate refused 1000 commands in a row");
    }

    @Test
    void validationThatReadsTheStateFails() {
        var check = check(() -> new Adder() {
            @Override
            public void validate(byte[] command) {
                if (sum > 5) {
                    throw new IllegalArgumentException("overdrawn");
                }
            }
        });

        assertFails(check::assertGood, "validate depends on the state");
    }

    @Test
    void validationThatChangesTheStateFails() {
        var check = check(() -> new Adder() {
            @Override
            public void validate(byte[] command) {
                sum++;
            }
        });

        assertFails(check::assertGood, "validate changes the state");
    }

    @Test
    void machineWithoutValidationPassesWithAWarning() {
        var check = check(Adder::new);

        check.assertGood();
        assertWarns("an empty command");
        assertFails(check.strict()::assertGood, "an empty command");
        assertFails(check::assertSurvivesMalformedCommands, "an empty command", "StateMachine.validate");
    }

    @Test
    void wrappersForwardEveryMethodOfTheirInterfaces() throws Exception {
        CheckSubject<Adder> subject = new CheckSubject<>(
                Adder::new,
                machine -> new byte[0],
                1,
                true,
                warnings::add,
                new CheckProgress(clock, line -> {}),
                new TemporaryStores(1, null));
        Workload<?, ?, ?> workload = new CheckedWorkload<>(subject, new CounterWorkload());

        for (Object wrapper : List.of(workload, workload.newStateMachine())) {
            assertEquals(
                    List.of(),
                    Stream.of(wrapper.getClass().getMethods())
                            .filter(Method::isDefault)
                            .toList());
        }
    }

    @Test
    void suppliedWorkloadsPassWithTheirOwnMachines() {
        for (Workload<?, ?, ?> workload :
                List.of(new KeyValueWorkload(3), new RegisterWorkload(), new CounterWorkload())) {
            StateMachineCheck.of(workload::newStateMachine, workload)
                    .with(SMALL)
                    .withSeeds(1, 2)
                    .withoutOtherJvms()
                    .withClock(clock)
                    .strict()
                    .assertGood();
        }
    }

    private StateMachineCheck<StateMachine> check(Supplier<StateMachine> machines) {
        return StateMachineCheck.of(machines, new CounterWorkload())
                .with(SMALL)
                .withSeeds(3, 6)
                .withoutOtherJvms()
                .withClock(clock)
                .warningsTo(warnings::add);
    }

    public static AssertionError assertFails(Executable check, String... parts) {
        AssertionError error = assertThrows(AssertionError.class, check);
        for (String part : parts) {
            assertTrue(error.getMessage().contains(part), error.getMessage());
        }
        return error;
    }

    private void assertWarns(String part) {
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains(part), warnings::toString);
    }

    private static long numberIn(byte[] command) {
        return ByteBuffer.wrap(command).getLong();
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
