// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import static io.paxos.examples.kv.ParsedCommands.parse;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.Archives;
import io.paxos.examples.kv.LastingFailure;
import io.paxos.examples.kv.ParsedCommands;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests crashes, damage and the bounds of the store on disk. {@link DiskEquivalenceTest} covers the commands. */
class DiskKvStateMachineTest {

    @TempDir
    Path home;

    private StorePair pair;

    @BeforeEach
    void openStore() throws Exception {
        pair = new StorePair(home);
    }

    @AfterEach
    void closeStore() throws IOException {
        pair.close();
    }

    @Test
    void killKeepsTheStateAndTheMetadataOfTheFlushedCommit() throws IOException {
        pair.apply("SET a flushed");
        pair.disk.commit(Map.of(0L, new byte[] {1}, -1L, new byte[] {2}, 7L, new byte[] {3}));
        pair.disk.commit(Map.of(7L, new byte[0]));
        pair.disk.flush();
        pair.disk.apply(pair.entryOf(parse("MSET a lost b lost")));
        pair.disk.commit(Map.of(0L, new byte[] {9}));

        pair.switchTo(pair.copyFiles());

        pair.assertSameState();
        assertEquals(":1", pair.read(parse("DBSIZE")));
        assertArrayEquals(new byte[] {1}, pair.disk.metadata(0));
        assertArrayEquals(new byte[] {2}, pair.disk.metadata(-1));
        assertNull(pair.disk.metadata(7));
    }

    @Test
    void checkpointHoldsUnflushedCommitsAndSharesItsFiles() throws IOException {
        pair.apply("SET a 1");
        pair.commit();
        Path checkpoint = pair.newDirectory();
        pair.disk.checkpoint(checkpoint);

        Path table = lastFile(checkpoint, ".sst");
        assertTrue(Files.isSameFile(table, pair.directory.resolve(table.getFileName())));
        assertTrue(StorePair.filesIn(checkpoint).stream().allMatch(Files::isRegularFile));
        pair.switchTo(checkpoint);
        assertEquals("$1\r\n1", pair.read(parse("GET a")));
    }

    @Test
    void massExpiryWritesLittleAndLaterCommitsReclaimTheRows() throws IOException {
        for (int i = 0; i < 3_000; i++) {
            pair.apply("SET k" + i + " v PX 10");
        }
        pair.apply("SET stays v");
        pair.commit();
        pair.nowMillis = 11;

        assertEquals(":1", pair.apply("DBSIZE"));
        assertEquals(0, pair.rows.transactionBytes());
        pair.commit();
        long left = pair.count(RowKind.KEY);
        assertTrue(left > 2_000 && left < 3_000, left + " rows");
        pair.switchTo(pair.directory);
        assertEquals("*1\r\n$5\r\nstays", pair.read(parse("KEYS *")));
        assertEquals("*2\r\n$1\r\n0\r\n*1\r\n$5\r\nstays", pair.read(parse("SCAN 0 COUNT 1")));
        assertEquals(":1", pair.apply("INCR k999"));
        pair.assertSameState();
    }

    @Test
    void smallChangesDoNotRewriteALongValue() throws IOException {
        pair.apply("SET a " + "x".repeat(500_000));
        pair.commit();
        for (int i = 1; i <= 100; i++) {
            pair.apply("APPEND a y");
            pair.apply("EXPIRE a " + i);
            pair.apply("GET other");
        }
        assertTrue(pair.rows.transactionBytes() < 100 * KeyRecord.PIECE_BYTES);
        pair.assertSameState();
    }

    @Test
    void listingsReachTheirLimitsAtTheSameKey() {
        for (int i = 0; i < 80; i++) {
            pair.apply("SET a" + i + "x".repeat(60_000) + "y 1");
            pair.apply("SET b" + i + "x".repeat(60_000) + " 1");
        }
        // Both limits are exceeded in total, so the order of the keys decides.
        assertTrue(pair.apply("KEYS *[y]").startsWith("-ERR reply is too large"));
        assertTrue(pair.apply("KEYS *" + "x".repeat(20) + "[y]").startsWith("-ERR pattern matching"));
        assertTrue(pair.apply("SCAN 0 COUNT 1000").length() < 2 << 20);
    }

    @Test
    void fullTableOfWatchesStaysClearedAfterARestart() throws IOException {
        pair.apply("WATCH first");
        for (int i = 0; i <= WatchedKeys.BYTES_MAX / 65_000; i++) {
            pair.apply("WATCH " + i + "x".repeat(65_000));
        }
        pair.commit();
        pair.switchTo(pair.directory);

        KvCommand check = KvCommand.of(Operation.UNCHANGED, bytes("first"), KvCommand.bytesOf(1));
        assertEquals(":0", pair.apply(check));
        assertEquals(1, pair.count(RowKind.WATCH));
    }

    @ParameterizedTest
    @CsvSource({"CURRENT, delete", "CURRENT, empty", "MANIFEST, delete", "MANIFEST, empty", ".sst, delete", ".sst, cut"
    })
    void damagedStoreIsRefusedAndKeepsItsFiles(String name, String damage) throws IOException {
        pair.apply("SET a 1");
        pair.commit();
        pair.disk.close();
        Path file = lastFile(pair.directory, name);
        switch (damage) {
            case "delete" -> Files.delete(file);
            case "empty" -> Files.write(file, new byte[0]);
            default -> Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 100));
        }
        assertRefused("RocksDB: ");
    }

    @Test
    void storeWithoutAHeaderIsRefused() throws IOException {
        pair.rows.delete(RowKind.HEADER.first());
        pair.rows.commit();
        pair.disk.close();
        assertRefused("the store has no header");
    }

    @Test
    void unknownFormatIsRefused() throws IOException {
        pair.rows.put(RowKind.HEADER.first(), new byte[] {3});
        pair.rows.commit();
        pair.disk.close();
        assertRefused("store format 3 is unknown: this release reads formats 1 and 2");
    }

    private void assertRefused(String start) throws IOException {
        List<Path> files = StorePair.filesIn(pair.directory);
        IOException refusal = assertThrows(IOException.class, () -> pair.disk.open(pair.directory));
        assertTrue(refusal.getMessage().startsWith(start), refusal::toString);
        assertEquals(files, StorePair.filesIn(pair.directory));
    }

    /** Returns the earlier content of the file. */
    private byte[] corruptBlocks() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 100; i < 200; i++) {
            byte[] value = new byte[4_000];
            random.nextBytes(value);
            pair.apply(KvCommand.of(Operation.SET, bytes("k" + i), value));
        }
        pair.commit();
        pair.disk.close();
        Path table = lastFile(pair.directory, ".sst");
        byte[] intact = Files.readAllBytes(table);
        byte[] content = intact.clone();
        Arrays.fill(content, 100_000, 300_000, (byte) 0);
        Files.write(table, content);
        pair.disk.open(pair.directory);
        return intact;
    }

    @Test
    void corruptBlockIsNotCopiedAndEndsAllCommits(@TempDir Path copy) throws IOException {
        corruptBlocks();
        IOException refusal = assertThrows(IOException.class, () -> pair.disk.checkpoint(copy));
        assertTrue(refusal.getMessage().contains("checksum mismatch"), refusal.getMessage());
        assertThrows(IOException.class, () -> pair.disk.commit(Map.of()));
    }

    @Test
    void corruptBlockInAQueryEndsAllCommits() throws IOException {
        corruptBlocks();
        assertThrows(
                UncheckedIOException.class,
                () -> pair.disk.query(parse("GET k150").encode()));
        assertThrows(IOException.class, () -> pair.disk.commit(Map.of()));
    }

    @Test
    void knownDamageRefusesEachStartUntilTheBlocksAreIntact() throws IOException {
        byte[] intact = corruptBlocks();
        assertThrows(
                UncheckedIOException.class,
                () -> pair.disk.query(parse("GET k150").encode()));
        pair.disk.close();
        assertRefused("the store is damaged, so replace it");
        assertRefused("the store is damaged, so replace it");

        Files.write(lastFile(pair.directory, ".sst"), intact);
        pair.disk.open(pair.directory);
        pair.assertSameState();
    }

    @Test
    void importCommitsInSteps() throws IOException {
        for (int i = 0; i < 100; i++) {
            pair.apply("SET k" + i + " " + "x".repeat(100_000) + " PX 5000");
        }
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        pair.memory.snapshot().writeTo(new DataOutputStream(snapshot));
        pair.switchTo(pair.newDirectory());

        pair.disk.restore(new DataInputStream(new ByteArrayInputStream(snapshot.toByteArray())));

        assertTrue(pair.rows.transactionBytes() < 4 << 20, pair.rows.transactionBytes() + " bytes");
        assertNull(pair.disk.metadata(0), "a node would accept the incomplete store");
        pair.commit();
        pair.switchTo(pair.directory);
        pair.assertSameState();
    }

    @Test
    void pathThatRocksDbCannotUseIsRefusedWithItsCharacter() throws Exception {
        RocksLibrary.requireUsablePath("/data/\u65e5", "UTF-8");
        var refusal = assertThrows(
                LastingFailure.class,
                () -> RocksLibrary.requireUsablePath("/data/" + Character.toString(0x1F4BE), "UTF-8"));
        assertTrue(refusal.getMessage().contains("cannot use the character U+1F4BE"), refusal.getMessage());
    }

    @Test
    void corruptBlockIsThrownByEveryKindOfAccess() throws IOException {
        corruptBlocks();
        for (String line : List.of("GET k150", "SET k150 1", "DEL k150", "INCR k150", "KEYS *")) {
            assertThrows(UncheckedIOException.class, () -> pair.disk.apply(pair.entryOf(parse(line))), line);
        }
        KvCommand transaction = ParsedCommands.transaction(Operation.TRANSACTION, List.of("INCR a", "GET k150"));
        assertThrows(UncheckedIOException.class, () -> pair.disk.apply(pair.entryOf(transaction)));
        assertThrows(
                UncheckedIOException.class,
                () -> pair.disk.query(parse("GET k150").encode()));
    }

    @Test
    void failedFlushIsThrownAndNoCommitFollows() throws IOException {
        pair.apply("SET a 1");
        pair.commit();
        Files.move(pair.directory, home.resolve("moved"));

        assertThrows(IOException.class, pair.disk::flush);
        assertThrows(IOException.class, pair::commit);
        assertThrows(IOException.class, pair.disk::close);
        assertThrows(IllegalStateException.class, () -> pair.disk.metadata(0));
    }

    @Test
    void sampleOfFormatOneIsReadCompletely() throws IOException {
        Path sample = pair.newDirectory();
        Archives.extract(Path.of("src/test/resources/compatibility/store-1.zip"), sample);
        writeSample(pair);
        pair.switchTo(sample);

        assertEquals("*3\r\n$1\r\na\r\n$8\r\nexpiring\r\n$4\r\nlong", pair.read(parse("KEYS *")));
        assertEquals(":1", pair.apply(KvCommand.of(Operation.UNCHANGED, bytes("a"), KvCommand.bytesOf(1))));
        assertArrayEquals(new byte[] {42}, pair.disk.metadata(-1));
        pair.read(parse("SCAN 0 COUNT 2"));
        pair.assertSameState();
        pair.nowMillis = 5_000;
        assertEquals(":2", pair.apply("DBSIZE"));
    }

    /** These commands wrote {@code store-1.zip}. */
    static void writeSample(StorePair pair) throws IOException {
        List.of("SET a 1", "SET long " + "0123456789".repeat(1_000), "SET expiring v PX 1000", "WATCH a")
                .forEach(pair::apply);
        for (int i = 0; i < 2_000; i++) {
            pair.apply("SET expired" + i + " v PX 1");
        }
        pair.commit();
        pair.nowMillis = 10;
        pair.apply("DBSIZE");
        pair.disk.commit(Map.of(-1L, new byte[] {42}));
    }

    private static Path lastFile(Path directory, String part) throws IOException {
        return StorePair.filesIn(directory).stream()
                .filter(file -> file.getFileName().toString().contains(part))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
