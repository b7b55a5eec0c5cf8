// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import static io.paxos.examples.kv.ParsedCommands.parse;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.node.ExpiryTicker;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.redis.UnixTimes;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Expiry, scans and snapshots of the state machine, in virtual time. */
class KeyspaceTest {

    private static final byte[] KEY = {'k'};
    private static final long UNIX_MILLIS = 1_800_000_000_000L;

    private KvStateMachine machine = new KvStateMachine();
    private long nowMillis = 1_000;

    @Test
    void keyLivesThroughItsDeadlineAndNoLonger() throws IOException {
        run("SET k v PX 500");
        nowMillis += 200;
        assertEquals(":300", run("PTTL k"));
        restart();
        nowMillis += 300;
        assertEquals("$1 v", run("GET k"));
        nowMillis++;
        assertEquals(":0", run("DBSIZE"));
        assertEquals(0, machine.storeBytes());
    }

    @ParameterizedTest
    @CsvSource({
        "INCR k,5000",
        "APPEND k x,5000",
        "CAS k 1 2,5000",
        "SET k 2 KEEPTTL,5000",
        "SET k 2 NX,5000",
        "SET k 2,-1",
        "SET k 2 XX,-1",
        "GETSET k 2,-1",
        "MSET k 2,-1",
        "SETEX k 7 v,7000",
        "PSETEX k 7 v,7",
        "GETEX k EX 9,9000",
        "PEXPIRE k 9,9",
        "EXPIRE k 5 GT,5000",
        "EXPIRE k 4 LT,4000",
        "EXPIREAT k 1,-2"
    })
    void commandKeepsOrReplacesTheDeadline(String command, long millisLeft) {
        run("SET k 1 EX 5");
        run(command);
        assertEquals(":" + millisLeft, run("PTTL k"));
    }

    @Test
    void unixTimeBecomesALifetime() {
        run("SET k v EXAT " + (UNIX_MILLIS / 1_000 + 3_600));
        assertEquals(":3600", run("TTL k"));
    }

    @Test
    void appendStopsAtTheLimitOfValues() {
        assertEquals(":524288", run("APPEND k " + "x".repeat(512 << 10)));
        assertEquals("-ERR value is too large: 524289 bytes, the limit is 524288", run("APPEND k x"));
    }

    @Test
    void idleLeaderTicksEachSecondAndAfterTheDeadlineAndThenStops() {
        run("SET k v PX 2500");
        List<Long> ticks = new ArrayList<>();
        Supplier<CompletableFuture<?>> tick = () -> {
            ticks.add(nowMillis);
            return CompletableFuture.completedFuture(apply(KvCommand.of(Operation.TICK)));
        };
        ExpiryTicker leader = new ExpiryTicker(machine.keyspace(), () -> true, tick, nowMillis * 1_000_000);
        ExpiryTicker follower = new ExpiryTicker(machine.keyspace(), () -> false, tick, 0);
        for (; nowMillis < 10_000; nowMillis += 10) {
            follower.poll(nowMillis * 1_000_000);
            leader.poll(nowMillis * 1_000_000);
        }
        assertEquals(List.of(2_000L, 3_010L, 3_520L), ticks);
        assertEquals(0, machine.keyspace().size());
    }

    @Test
    void watchSurvivesASnapshotAndNoticesExpiry() throws IOException {
        run("SET k v PX 10");
        assertEquals(":1", apply(KvCommand.of(Operation.WATCH, KEY)));
        restart();
        assertEquals("*0", commit(1));
        assertEquals("*-1", commit(WatchedKeys.NO_TICKET));
        nowMillis += 11;
        assertEquals("*-1", commit(1));
    }

    @Test
    void fullTableOfWatchesAbortsOpenTransactions() {
        apply(KvCommand.of(Operation.WATCH, KEY));
        for (int i = 0; i <= WatchedKeys.BYTES_MAX / KvCommand.KEY_BYTES_MAX; i++) {
            apply(KvCommand.of(Operation.WATCH, Arrays.copyOf(KvCommand.bytesOf(i), KvCommand.KEY_BYTES_MAX)));
        }
        assertEquals("*-1", commit(1));
    }

    @Test
    void scanReturnsEachLastingKeyOnceDespiteWritesAndRestarts() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        Set<String> missing = new HashSet<>();
        for (int i = 0; i < 500; i++) {
            run("MSET lasting" + i + " v other" + i + " v deleted" + i + " v");
            missing.add("lasting" + i);
            run("SCAN 0"); // later keys go into an existing index
            run("DEL deleted" + i);
        }
        String cursor = "0";
        int pages = 0;
        do {
            String[] words = run("SCAN " + cursor + " MATCH [dl]* COUNT 7").split(" ", -1);
            cursor = words[2];
            for (int i = 5; i < words.length; i += 2) {
                assertTrue(missing.remove(words[i]), words[i]);
            }
            run("DEL other" + random.nextInt(500));
            run("SET other" + random.nextInt(5_000) + " v");
            if (++pages % 50 == 0) {
                restart();
            }
        } while (!cursor.equals("0"));
        assertEquals(Set.of(), missing);
        assertTrue(pages > 100, pages + " pages");
    }

    @Test
    void patternWithManyStarsEnds() {
        run("SET " + "a".repeat(5_000) + " v");
        assertEquals("*0", run("KEYS " + "a*".repeat(200) + "b"));
    }

    @Test
    void snapshotKeepsVersionOneUntilAnExtendedWrite() throws IOException {
        run("DECRBY k -7");
        assertEquals(
                ":-1\r\n",
                OptionParser.text(machine.query(KvCommand.of(Operation.TTL, KEY).encode())));
        String values = "00000001" + "000000016b" + "0000000137";
        byte[] basic = snapshot();
        assertEquals("01" + values, HexFormat.of().formatHex(basic));
        run("PEXPIRE k 24");
        apply(KvCommand.of(Operation.WATCH, KEY));
        String deadlines = "00000000000003e8" + "00000001" + "000000016b" + "000000080000000000000400";
        String watches = "0000000000000001" + "00000001" + "000000016b" + "000000080000000000000001";
        assertEquals("02" + values + deadlines + watches, HexFormat.of().formatHex(snapshot()));
        machine.restore(new DataInputStream(new ByteArrayInputStream(basic)));
        assertArrayEquals(basic, snapshot());
        assertEquals(":-1", run("TTL k"));
        assertEquals("*-1", commit(1));
    }

    @Test
    void preparedSnapshotReplacesTheWholeStateOnlyWhenItsActionRuns() throws IOException {
        run("SET old v PX 500");
        byte[] older = snapshot();
        long olderBytes = machine.storeBytes();
        run("DEL old");
        run("SET new v PX 900");
        run("SCAN 0");
        byte[] newer = snapshot();

        Runnable replace = machine.prepareRestore(new DataInputStream(new ByteArrayInputStream(older)))
                .orElseThrow();
        assertArrayEquals(newer, snapshot());
        replace.run();
        assertArrayEquals(older, snapshot());
        assertEquals(olderBytes, machine.storeBytes());
        assertTrue(run("SCAN 0").contains("old"));
        assertEquals(":-2", run("PTTL new"));
    }

    @Test
    void formatOfExtendedCommandsIsFrozen() {
        assertEquals(
                "010c0004" + "000000016b" + "0000000176" + "000000080000000000000015" + "0000000800000000000003e8",
                HexFormat.of().formatHex(parse("SET k v NX GET EX 1").encode()));
        List<Operation> byCode = new ArrayList<>();
        for (byte code = 11; code <= 30; code++) {
            byCode.add(Operation.of(new byte[] {1, code, 0, 0}));
        }
        assertEquals(
                "[TICK, SET_WITH_OPTIONS, MSET, MSETNX, APPEND, GETDEL, GETEX, EXPIRE, PERSIST, TTL, PTTL, STRLEN,"
                        + " TYPE, KEYS, SCAN, WATCH, UNCHANGED, REPLY, TRANSACTION, READ_TRANSACTION]",
                byCode.toString());
    }

    @Test
    void validationRefusesOnlyUnassignedOperations() {
        assertThrows(IllegalArgumentException.class, () -> machine.validate(new byte[] {1, 31, 0, 0}));
        machine.validate(new byte[1]);
        machine.validate(parse("GETDEL k").encode());
    }

    @Test
    void queryCannotWriteThroughATransaction() {
        byte[] query = KvCommand.of(Operation.READ_TRANSACTION, parse("SET k v").encode())
                .encode();
        assertTrue(OptionParser.text(machine.query(query)).startsWith("-EXECABORT corrupt transaction"));
        assertEquals(0, machine.keyspace().size());
    }

    @Test
    void restoredReplicaAgreesOnDamagedCommands() throws IOException {
        List<byte[]> commands = new ArrayList<>();
        for (String line : List.of(
                "SET k v PX 9", "PEXPIRE k 5 LT", "APPEND k x", "MSETNX k 1 l 2", "SCAN 0", "TTL k", "GETEX l PX 3")) {
            commands.add(parse(line).encode());
        }
        commands.add(KvCommand.of(Operation.WATCH, KEY).encode());
        commands.add(new KvCommand(Operation.TRANSACTION, commands).encode());
        KvStateMachine original = new KvStateMachine();
        SplittableRandom random = new SplittableRandom(2);
        for (int slot = 1; slot <= 10_000; slot++) {
            byte[] command = commands.get(random.nextInt(commands.size())).clone();
            command[random.nextInt(command.length)] = (byte) random.nextInt(random.nextBoolean() ? 32 : 256);
            Entry entry = new Entry(new Position(slot, 0), slot / 10, SessionId.NONE, command);
            assertArrayEquals(original.apply(entry), machine.apply(entry), "slot " + slot);
            assertEquals(original.storeBytes(), machine.storeBytes(), "slot " + slot);
            if (slot % 100 == 0) {
                restart();
            }
        }
    }

    private String commit(long ticket) {
        byte[] condition = KvCommand.of(Operation.UNCHANGED, KEY, KvCommand.bytesOf(ticket))
                .encode();
        return apply(KvCommand.of(Operation.TRANSACTION, condition));
    }

    private String run(String line) {
        return apply(UnixTimes.toLifetimes(parse(line), UNIX_MILLIS));
    }

    private String apply(KvCommand command) {
        byte[] reply = machine.apply(new Entry(new Position(1, 0), nowMillis, SessionId.NONE, command.encode()));
        return OptionParser.text(reply).replace("\r\n", " ").strip();
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(out));
        return out.toByteArray();
    }

    private void restart() throws IOException {
        byte[] snapshot = snapshot();
        machine = new KvStateMachine();
        machine.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
    }
}
