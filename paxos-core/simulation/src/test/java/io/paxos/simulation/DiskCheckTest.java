// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.check.Counter;
import io.paxos.internal.simulation.client.TemporaryStores;
import io.paxos.internal.simulation.machine.GuardedMachine;
import io.paxos.internal.simulation.machine.ScriptedCommand;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.model.Entry;
import io.paxos.simulation.check.Model;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Each test gives {@link StateMachineCheck} a counter on disk with at most one mistake, and checks the finding. */
@Tag("slow")
class DiskCheckTest {

    private static final SimulationOptions SMALL =
            SimulationOptions.DEFAULT.withNodes(3, 3).withLoad(60, 2_000);

    private final List<Path> opened = new ArrayList<>();
    private int openStores;
    private int openStoresMax;

    /** Writes each commit at once. */
    private static class Unbuffered extends FileCounter {
        @Override
        public synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
            super.commit(metadata);
            flush();
        }

        @Override
        public synchronized void flush() throws IOException {
            super.flush();
        }
    }

    private class Tracked extends FileCounter {
        @Override
        public void open(Path directory) throws IOException {
            assertEquals(null, file, "already open");
            super.open(directory);
            opened.add(directory);
            openStoresMax = Math.max(openStoresMax, ++openStores);
        }

        @Override
        public void close() throws IOException {
            assertTrue(file != null, "not open");
            super.close();
            openStores--;
        }
    }

    private final class WithoutSpace extends Tracked {
        @Override
        public void checkpoint(Path emptyDirectory) throws IOException {
            throw new IOException("no space");
        }
    }

    // ---- correct machines -------------------------------------------------------------------------------------------

    @Test
    void correctMachinePassesAndLeavesNothingBehind() {
        check(Tracked::new).assertGood();
        StateMachineCheck<Tracked> withReads =
                StateMachineCheck.of(Tracked::new, new CounterWorkload()).strict();
        withReads.assertQueriesMatch();
        withReads.assertRestorable();

        assertNothingIsLeft();
    }

    @Test
    void failedCheckLeavesNothingBehind() {
        assertFound("checkpoint threw java.io.IOException: no space", WithoutSpace::new);
        assertNothingIsLeft();
    }

    /** The reduction reaches a run of one millisecond, whose stopped cluster refuses commands at a very high rate. */
    @Test
    @Tag("thorough")
    void failedClusterIsReducedInBoundedMemoryAndLeavesNothingBehind() {
        assertFails(check(WithoutSpace::new)::assertGoodInClusters, "checkpoint threw java.io.IOException: no space");
        assertNothingIsLeft();
    }

    @Test
    void storeWithoutADigestCausesAWarningUnlessTheCheckHasAnother() {
        StateMachineCheck<FileCounter> check = check(() -> new FileCounter() {
            @Override
            public OptionalLong digest() {
                return OptionalLong.empty();
            }
        });

        assertFails(check.strict()::assertRecovers, "the store has no digest");
        check.withDigest(machine -> new byte[1]).strict().assertRecovers();
    }

    @Test
    void machineInMemoryPassesTheCheckOfRecovery() {
        CounterWorkload workload = new CounterWorkload();
        StateMachineCheck.of(workload::newStateMachine, workload).strict().assertRecovers();
    }

    @Test
    void simulationOnDiskRepeatsAndInstallsCheckpoints() {
        FaultPlan faults = FaultPlan.none()
                .with(FaultClass.SNAPSHOTS)
                .with(FaultClass.KILLS)
                .with(FaultClass.PARTITIONS);
        var simulation = Simulator.of(new DiskCounters()).with(SMALL.withFaults(faults));
        long installed = 0;
        for (long seed = 1; seed <= 50 && installed == 0; seed++) {
            RunResult result = simulation.run(seed);
            result.assertGood();
            installed += result.metrics().snapshotsInstalled();
        }

        assertEquals(
                simulation.run(1).trace().fingerprint(),
                simulation.run(1).trace().fingerprint());
        assertTrue(installed > 0);
        assertNothingIsLeft();
    }

    @Test
    void abandonedMachinesAreClosedAndResumeWithTheirState() {
        try (TemporaryStores stores = new TemporaryStores(1, null)) {
            List<GuardedMachine> machines = Stream.generate(
                            () -> new GuardedMachine(stores.adapt(new Tracked()), () -> new byte[0], () -> {}))
                    .limit(2 * TemporaryStores.ACTIVE_MACHINES_MAX)
                    .toList();
            for (int round = 1; round <= 2; round++) {
                ScriptedCommand add = new ScriptedCommand(round, "add", Codec.LONG.encode(5L), true, false);
                for (GuardedMachine machine : machines) {
                    assertEquals(5L * round, Codec.LONG.decode(machine.apply(add)));
                }
            }
        }

        assertEquals(TemporaryStores.ACTIVE_MACHINES_MAX, openStoresMax);
        assertNothingIsLeft();
    }

    @Test
    void checkpointAndFlushMayWaitForTheCommit() {
        check(() -> new Unbuffered() {
                    private final Semaphore transaction = new Semaphore(1, true);
                    private boolean inTransaction;

                    @Override
                    protected Long execute(Long amount, Entry entry) {
                        if (!inTransaction) {
                            transaction.acquireUninterruptibly();
                            inTransaction = true;
                        }
                        return super.execute(amount, entry);
                    }

                    @Override
                    public synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
                        super.commit(metadata);
                        if (inTransaction) {
                            inTransaction = false;
                            transaction.release();
                        }
                    }

                    @Override
                    public void checkpoint(Path emptyDirectory) throws IOException {
                        transaction.acquireUninterruptibly();
                        committed.withSum(sum).write(emptyDirectory.resolve(FILE));
                        transaction.release();
                    }

                    @Override
                    public void close() {
                        transaction.release(inTransaction ? 1 : 0);
                        inTransaction = false;
                    }
                })
                .assertRestorable();
    }

    /** Like a compaction, a thread moves the data to a new name after each flush. A plain copy could miss it. */
    @Test
    void backgroundThreadThatMovesFilesCausesNoAlarm() {
        StateMachineCheck.of(Compacting::new, Codec.LONG, random -> random.nextLong(1, 100))
                .strict()
                .assertRecovers();
    }

    private static final class Compacting extends FileCounter {
        private Thread compaction = new Thread(() -> {});

        @Override
        public void open(Path directory) throws IOException {
            super.open(directory);
            try (Stream<Path> files = Files.list(directory)) {
                file = files.filter(each -> !each.getFileName().toString().contains("."))
                        .findAny()
                        .orElse(file);
            }
            committed = Image.read(file);
            sum = committed.sum();
        }

        @Override
        public void flush() throws IOException {
            awaitCompaction();
            super.flush();
            compaction = new Thread(() -> {
                for (int i = 0; i < 100; i++) {
                    try {
                        file = Files.move(file, file.resolveSibling("table" + System.nanoTime()));
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                    LockSupport.parkNanos(1);
                }
            });
            compaction.start();
        }

        @Override
        public void close() {
            awaitCompaction();
        }

        private void awaitCompaction() {
            try {
                compaction.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    // ---- transactions -----------------------------------------------------------------------------------------------

    @Test
    void autocommitIsFound() {
        assertFound(
                "writes of the open transaction survive a crash: in the files of a kill after apply,",
                () -> new Unbuffered() {
                    @Override
                    protected Long execute(Long amount, Entry entry) {
                        committed = committed.withSum(super.execute(amount, entry));
                        try {
                            flush();
                        } catch (IOException failed) {
                            throw new UncheckedIOException(failed);
                        }
                        return sum;
                    }
                });
    }

    @Test
    void autocommitIntoABufferIsFound() {
        assertFound("after apply and flush", () -> new FileCounter() {
            @Override
            protected Long execute(Long amount, Entry entry) {
                committed = committed.withSum(super.execute(amount, entry));
                return sum;
            }
        });
    }

    @Test
    void emptyFlushIsFoundEvenIfCloseWrites() {
        assertFound("flush does not make commits durable: in the files of a kill", () -> new FileCounter() {
            @Override
            public void flush() {}

            @Override
            public void close() throws IOException {
                super.flush();
            }
        });
    }

    @Test
    void metadataThatIsWrittenAfterTheStateIsFound() {
        assertFound(
                "state and metadata are not committed atomically: in the files of a kill during commit",
                () -> new Unbuffered() {
                    @Override
                    public synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
                        super.commit(Map.of());
                        super.commit(metadata);
                    }
                });
    }

    @Test
    void metadataThatIsWrittenWhileTheStateIsBufferedIsFound() {
        assertFound(
                "state and metadata are not committed atomically: in the files of a kill after commit",
                () -> new FileCounter() {
                    @Override
                    public synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
                        super.commit(metadata);
                        committed.withSum(Image.read(file).sum()).write(file);
                    }
                });
    }

    @Test
    void metadataThatIsCommittedKeyByKeyIsFound() {
        assertFound("not committed atomically", () -> new Unbuffered() {
            @Override
            public synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
                for (Map.Entry<Long, byte[]> each : metadata.entrySet()) {
                    super.commit(Map.ofEntries(each));
                }
            }
        });
    }

    @Test
    void closeThatCommitsIsFound() {
        assertFound("close commits the open transaction", () -> new FileCounter() {
            @Override
            public void close() throws IOException {
                commit(Map.of());
                flush();
            }
        });
    }

    @Test
    void flushThatDiscardsTheOpenTransactionIsFound() {
        assertFound("flush or checkpoint changes the state", () -> new FileCounter() {
            @Override
            public void flush() throws IOException {
                super.flush();
                sum = committed.sum();
            }
        });
    }

    @Test
    void resultThatIgnoresTheOpenTransactionIsFound() {
        var check = check(() -> new FileCounter() {
            @Override
            protected Long execute(Long amount, Entry entry) {
                sum = committed.sum();
                return super.execute(amount, entry);
            }
        });

        assertFails(check::assertGood, "outputs depend on batch boundaries");
        assertFails(check::assertRecovers, "outputs depend on batch boundaries");
    }

    @Test
    void digestThatIgnoresTheOpenTransactionIsFound() {
        var check = check(() -> new FileCounter() {
            @Override
            public OptionalLong digest() {
                return OptionalLong.of(committed.sum());
            }
        });

        assertFails(check::assertDeterministic, "outputs depend on batch boundaries");
    }

    @Test
    void randomnessIsNotBlamedOnBatches() {
        SplittableRandom random = new SplittableRandom(1);
        var check = check(() -> new FileCounter() {
            @Override
            protected Long execute(Long amount, Entry entry) {
                return random.nextLong();
            }
        });

        assertFails(check::assertRecovers, "not deterministic: two fresh instances");
    }

    // ---- open -------------------------------------------------------------------------------------------------------

    @Test
    void fieldThatOpenDoesNotReloadIsFoundWithoutADigest() {
        assertFound("open does not reload the state", () -> new FileCounter() {
            private long commands;

            @Override
            protected Long execute(Long amount, Entry entry) {
                return super.execute(amount, entry) + ++commands;
            }

            @Override
            public OptionalLong digest() {
                return OptionalLong.empty();
            }
        });
    }

    @Test
    void fieldThatSurvivesAnotherStoreIsFound() {
        assertFound("open keeps state of the previous store: in another store", () -> new FileCounter() {
            @Override
            public void open(Path directory) throws IOException {
                long before = sum;
                super.open(directory);
                sum = Math.max(sum, before);
            }
        });
    }

    @Test
    void fieldThatSurvivesAnEmptyStoreIsFound() {
        assertFound("open keeps state of the previous store: in an empty store", () -> new FileCounter() {
            @Override
            public void open(Path directory) throws IOException {
                long before = sum;
                super.open(directory);
                sum = Files.exists(file) ? sum : before;
            }
        });
    }

    // ---- metadata ---------------------------------------------------------------------------------------------------

    @Test
    void mistakesInMetadataAreFound() {
        assertFound("wrong metadata after its deletion", changing((next, each) -> {
            if (each.getValue().length > 0) {
                next.put(each.getKey(), each.getValue());
            }
        }));
        assertFound("negative keys", changing((next, each) -> next.put(Math.abs(each.getKey()), each.getValue())));
        assertFound(
                "large keys",
                changing((next, each) ->
                        next.put(each.getKey() > 0 ? each.getKey().intValue() : each.getKey(), each.getValue())));
        assertFound(
                "a large value",
                changing((next, each) ->
                        next.put(each.getKey(), each.getValue().length > 1 << 20 ? new byte[1] : each.getValue())));
    }

    private static Supplier<FileCounter> changing(BiConsumer<Map<Long, byte[]>, Map.Entry<Long, byte[]>> put) {
        return () -> new FileCounter() {
            @Override
            public void commit(Map<Long, byte[]> metadata) throws IOException {
                Map<Long, byte[]> changed = new TreeMap<>();
                metadata.entrySet().forEach(each -> put.accept(changed, each));
                super.commit(changed);
            }
        };
    }

    // ---- checkpoints ------------------------------------------------------------------------------------------------

    @Test
    void checkpointWithTheOpenTransactionIsFound() {
        assertFound("checkpoint includes the open transaction", () -> new FileCounter() {
            @Override
            public void checkpoint(Path emptyDirectory) throws IOException {
                committed.withSum(sum).write(emptyDirectory.resolve(FILE));
            }
        });
    }

    @Test
    void checkpointWithoutBufferedCommitsIsFound() {
        var check = check(() -> new FileCounter() {
            @Override
            public void checkpoint(Path emptyDirectory) throws IOException {
                Files.copy(file, emptyDirectory.resolve(FILE));
            }
        });

        assertFails(check::assertGood, "checkpoint misses commits");
        assertFails(check::assertRestorable, "checkpoint misses commits");
    }

    @Test
    void checkpointThatSpansTwoCommitsIsFound() {
        assertFound("checkpoint is inconsistent while commits continue", () -> new FileCounter() {
            @Override
            public void checkpoint(Path emptyDirectory) throws IOException {
                Image before = committed;
                long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20);
                while (committed.sum() == before.sum() && System.nanoTime() - endNanos < 0) {
                    LockSupport.parkNanos(100_000);
                }
                committed.withSum(before.sum()).write(emptyDirectory.resolve(FILE));
            }
        });
    }

    @Test
    void checkpointThatLinksToAChangingFileIsFound() {
        assertFound("checkpoint shares files with the store: a later commit", () -> new FileCounter() {
            @Override
            public void flush() throws IOException {
                Path next = file.resolveSibling("next");
                committed.write(next);
                Files.write(file, Files.readAllBytes(next));
            }

            @Override
            public void checkpoint(Path emptyDirectory) throws IOException {
                flush();
                Files.createLink(emptyDirectory.resolve(FILE), file);
            }
        });
    }

    private void assertNothingIsLeft() {
        assertEquals(0, openStores);
        assertFalse(opened.isEmpty());
        assertEquals(
                List.of(),
                opened.stream().map(Path::getParent).filter(Files::exists).toList());
    }

    private static void assertFound(String finding, Supplier<FileCounter> machines) {
        assertFails(check(machines)::assertRecovers, finding);
    }

    private static void assertFails(Executable check, String finding) {
        String message = assertThrows(AssertionError.class, check).getMessage();
        assertTrue(message.contains(finding), message);
    }

    private static StateMachineCheck<FileCounter> check(Supplier<FileCounter> machines) {
        return StateMachineCheck.of(machines, Codec.LONG, random -> random.nextLong(1, 100))
                .with(SMALL)
                .withSeeds(1, 3)
                .withoutOtherJvms()
                .withClock(new VirtualRealTime())
                .strict();
    }

    private final class DiskCounters implements Workload<Long, Counter.Input, Long> {
        private final CounterWorkload counters = new CounterWorkload();

        @Override
        public StateMachine newStateMachine() {
            return new Tracked();
        }

        @Override
        public Counter.Input nextInput(SplittableRandom random, long operation) {
            return counters.nextInput(random, operation);
        }

        @Override
        public byte[] encode(Counter.Input input) {
            return counters.encode(input);
        }

        @Override
        public boolean isRead(Counter.Input input) {
            return counters.isRead(input);
        }

        @Override
        public Long decode(Counter.Input input, byte[] result) {
            return counters.decode(input, result);
        }

        @Override
        public Model<Long, Counter.Input, Long> model() {
            return counters.model();
        }
    }
}
