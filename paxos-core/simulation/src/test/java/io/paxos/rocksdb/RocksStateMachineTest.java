// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.store.rocksdb.RocksMemory;
import io.paxos.internal.store.rocksdb.RocksStore;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins with the committed key "tea". */
class RocksStateMachineTest {
    private static final StateMachineCheck<Visits> CHECK = StateMachineCheck.of(
                    Visits::new, Codec.STRING, random -> "guest" + random.nextInt(150))
            .strict();

    @TempDir
    Path directory;

    private final Tables machine = new Tables();
    private final RocksTable<String, Long> counts = machine.table("c", Codec.STRING, Codec.LONG);
    private final RocksTable<byte[], byte[]> files = machine.table("cf", Codec.BYTES, Codec.BYTES);

    /** A command runs the code of a test. */
    private static final class Tables extends RocksStateMachine<String, String, String, String> {
        Runnable code = () -> {};
        Entry last;
        boolean verifiesAtStart = true;

        Tables() {
            super(Codecs.of(Codec.STRING, Codec.STRING));
        }

        @Override
        protected String transact(String command, Entry entry) {
            last = entry;
            code.run();
            return "done";
        }

        @Override
        protected boolean verifiesAtStart() {
            return verifiesAtStart;
        }
    }

    @BeforeEach
    void open() throws IOException {
        machine.open(directory);
        run(() -> counts.put("tea", 5L));
        machine.commit(Map.of());
    }

    @AfterEach
    void close() throws IOException {
        machine.close();
    }

    @Test
    void survivesCrashesAndASimulatedCluster() {
        CHECK.assertRecovers();
        CHECK.withSeeds(1, 1).assertGoodInClusters();
    }

    @Test
    @Tag("thorough")
    void passesTheWholeCheck() {
        CHECK.withSeeds(1, 3).assertGood();
    }

    @Test
    void scansAreOrderedIncludeTheOpenTransactionAndStayInTheirTable() {
        run(() -> {
            List.of("team", "a", "teb", "", "\u00e9").forEach(key -> counts.put(key, 1L));
            assertTrue(counts.delete("a"));
            assertFalse(counts.delete("a"));
            files.put(new byte[] {-1, -1}, new byte[0]);
        });

        assertEquals(List.of("", "tea", "team", "teb", "\u00e9"), keysOf(counts.scan(null, null, 9)));
        assertEquals(List.of("tea", "team"), keysOf(counts.scan("b", "teb", 9)));
        assertEquals(List.of(Map.entry("tea", 5L)), counts.scan("tea", null, 1));
        assertEquals(List.of("tea", "team"), keysOf(counts.scanPrefix("tea", 9)));
        assertEquals(List.of(), counts.scan("z", "a", 9));
        assertEquals(List.of(), counts.scan(null, null, 0));
        assertEquals(1, files.scanPrefix(new byte[] {-1}, 9).size());
        assertThrows(IllegalArgumentException.class, () -> counts.scan(null, null, -1));
    }

    @Test
    void refusalWithdrawsTheEvents() {
        run(() -> machine.last.emit(new byte[] {1}));
        assertEquals(1, machine.last.events().size());

        run(() -> {
            machine.last.emit(new byte[] {1});
            machine.refuse("no");
        });
        assertEquals(List.of(), machine.last.events());
    }

    @Test
    void refusalUndoesOnlyItsCommand() throws IOException {
        run(() -> counts.put("rice", 1L));
        OptionalLong digest = machine.digest();

        assertEquals("no", run(() -> {
            counts.put("rice", 2L);
            counts.put("rice", 3L);
            counts.delete("tea");
            counts.put("new", 1L);
            machine.refuse("no");
        }));

        assertEquals(digest, machine.digest());
        machine.commit(Map.of());
        reopen();
        assertEquals(List.of(Map.entry("rice", 1L), Map.entry("tea", 5L)), counts.scan(null, null, 9));
    }

    /** Stores keep the digest, and members of different versions compare it. */
    @Test
    void digestDependsOnlyOnTheRowsAndNeverChanges() {
        assertEquals(OptionalLong.of(2794665911956251357L), machine.digest());
        run(() -> counts.put("tea", 6L));
        run(() -> counts.delete("tea"));
        assertEquals(OptionalLong.of(0), machine.digest());
    }

    @Test
    void naturalMistakesAreRefusedAndStopNothing() throws IOException {
        assertThrows(IllegalStateException.class, () -> counts.put("tea", 6L));
        assertThrows(IllegalStateException.class, () -> machine.refuse("no"));
        assertThrows(IllegalStateException.class, () -> machine.open(directory));
        assertThrows(IllegalArgumentException.class, () -> machine.table("c", Codec.LONG, Codec.LONG));
        assertThrows(IllegalArgumentException.class, () -> machine.table("", Codec.LONG, Codec.LONG));

        assertEquals("done", run(() -> counts.put("rice", 1L)));
        machine.commit(Map.of());
        assertEquals(Optional.of(5L), counts.get("tea"));
    }

    @Test
    void caughtErrorOfTheStorageFailsTheCommandAndTheCommit() throws IOException {
        byte[] noise = new byte[100_000];
        new SplittableRandom(1).nextBytes(noise);
        run(() -> files.put(new byte[0], new byte[10_000])); // ends the block of the header
        run(() -> files.put(new byte[1], noise));
        machine.commit(Map.of());
        machine.flush();
        machine.close();
        Path table = fileWithTheNoise();
        byte[] intact = Files.readAllBytes(table);
        byte[] damaged = intact.clone();
        damaged[50_000] ^= 1;
        Files.write(table, damaged);
        machine.verifiesAtStart = false;
        machine.open(directory);

        assertThrows(
                IllegalStateException.class,
                () -> run(() -> {
                    machine.table("d", Codec.LONG, Codec.LONG).put(1L, 1L);
                    assertThrows(UncheckedIOException.class, () -> files.get(new byte[1]));
                }));

        assertThrows(IllegalStateException.class, () -> machine.commit(Map.of(0L, new byte[1])));
        machine.close();
        Files.write(table, intact);
        machine.verifiesAtStart = true;
        machine.open(directory);
        assertNull(machine.metadata(0));
    }

    @Test
    void keyWithAnUnpairedSurrogateUndoesOnlyItsCommand() throws IOException {
        run(() -> counts.put("rice", 2L));
        assertThrows(
                IllegalArgumentException.class,
                () -> run(() -> {
                    counts.delete("rice");
                    counts.put("\ud800", 1L);
                }));
        machine.commit(Map.of());
        assertEquals(2, counts.get("rice").orElseThrow());
    }

    @Test
    void commandThatThrowsIsUndone() throws IOException {
        run(() -> counts.put("tea", 7L));
        long digest = machine.digest().orElseThrow();
        assertThrows(
                IllegalArgumentException.class,
                () -> run(() -> {
                    counts.delete("tea");
                    counts.scan(null, null, -1);
                }));
        machine.commit(Map.of());

        assertEquals(Optional.of(7L), counts.get("tea"));
        assertEquals(digest, machine.digest().orElseThrow());
    }

    @Test
    void commandThatMeetsAnErrorOfTheJvmIsNeverCommitted() {
        assertThrows(
                OutOfMemoryError.class,
                () -> run(() -> {
                    counts.delete("tea");
                    throw new OutOfMemoryError("planted");
                }));
        assertThrows(IllegalStateException.class, () -> machine.commit(Map.of()));
    }

    @Test
    void secondWriterIsRefused() {
        var thrown = assertThrows(IOException.class, this::writeAsAnotherProcess);
        assertTrue(thrown.getMessage().contains("LOCK"), thrown::toString);
    }

    @Test
    void rowThatChangedWhileTheNodeWasStoppedPreventsTheStart() throws IOException {
        machine.close();
        writeAsAnotherProcess();

        var thrown = assertThrows(IOException.class, () -> machine.open(directory));

        assertTrue(thrown.getMessage().contains("its rows were changed or are damaged"), thrown::toString);
    }

    @Test
    void changedRowThatTheStartHasSkippedReachesNoCopyAndStopsTheNode(@TempDir Path copy) throws IOException {
        machine.close();
        writeAsAnotherProcess();
        machine.verifiesAtStart = false;
        machine.open(directory);

        assertThrows(IOException.class, () -> machine.checkpoint(copy));

        assertThrows(IllegalStateException.class, () -> counts.get("tea"));
        assertThrows(IllegalStateException.class, () -> machine.commit(Map.of()));
        machine.close();
        assertThrows(IOException.class, () -> machine.open(directory));
    }

    @Test
    void storeOfAnotherProgramIsRefused(@TempDir Path other) throws IOException {
        new RocksStore(RocksMemory.ofOneStore(8 << 20, RocksMemory.OPEN_FILES_MAX))
                .createIfEmpty(other, new byte[] {'h'}, new byte[] {1});
        var thrown = assertThrows(IOException.class, () -> new Tables().open(other));
        assertTrue(thrown.getMessage().contains("belongs to another program"), thrown::toString);
    }

    @Test
    void missingJarIsNamed(@TempDir Path other) throws Exception {
        URL[] withoutRocks = Stream.of(Visits.class, RocksStateMachine.class, Codec.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (var loader = new URLClassLoader(withoutRocks, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.startsWith("org.rocksdb.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.findClass(name);
            }
        }) {
            var constructor = loader.loadClass(Visits.class.getName()).getDeclaredConstructor();
            constructor.setAccessible(true);
            Object visits = constructor.newInstance();
            var open = visits.getClass().getMethod("open", Path.class);

            Throwable thrown = assertThrows(ReflectiveOperationException.class, () -> open.invoke(visits, other))
                    .getCause();

            assertTrue(thrown.getMessage().contains("add org.rocksdb:rocksdbjni"), thrown::toString);
        }
    }

    private void writeAsAnotherProcess() throws IOException {
        RocksStore other = new RocksStore(RocksMemory.ofOneStore(8 << 20, RocksMemory.OPEN_FILES_MAX));
        other.open(directory);
        other.put(Codec.STRING.encode("t\1ctea"), Codec.LONG.encode(777L));
        other.commit();
        other.flush();
        other.close();
    }

    private Path fileWithTheNoise() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file ->
                            file.toString().endsWith(".sst") && file.toFile().length() > 100_000)
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void reopen() throws IOException {
        machine.flush();
        machine.close();
        machine.open(directory);
    }

    private String run(Runnable code) {
        machine.code = code;
        return Codec.STRING.decode(machine.apply(new Entry(new Position(1, 0), 0, new SessionId(1, 1), new byte[0])));
    }

    private static List<String> keysOf(List<Map.Entry<String, Long>> entries) {
        return entries.stream().map(Map.Entry::getKey).toList();
    }
}
