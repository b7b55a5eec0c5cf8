// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.build.Effort;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs random sequences of all operations in memory and on disk, with commits, restarts, checkpoints and imports. */
class DiskEquivalenceTest {

    private static final int STEPS = 2_000;
    private static final List<String> PATTERNS = List.of("*", "*", "k*", "k?", "*1", "[^k]*", "", "\377*");
    private static final List<String> ODD_KEYS = List.of("", "\0", "\377", "\377\377", "k", "k\0", "x".repeat(5_000));

    @TempDir
    Path home;

    private SplittableRandom random;
    private int keys;
    private long lastTicket;

    @Test
    void bothStoresGiveTheSameRepliesAndFigures() throws Exception {
        long first = Long.getLong("store.seed", 1);
        for (long seed = first; seed < first + Integer.getInteger("store.seeds", Effort.of(8, 100)); seed++) {
            random = new SplittableRandom(seed);
            keys = 1 << random.nextInt(1, 8);
            try (StorePair pair = new StorePair(home)) {
                run(pair);
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError("replay with -Dstore.seed=" + seed + " -Dstore.seeds=1", failed);
            }
        }
    }

    private void run(StorePair pair) throws IOException {
        for (int i = random.nextInt(50); i > 0; i--) {
            pair.apply(command(operation -> !operation.isExtended()));
        }
        pair.importFromMemory(); // snapshot version 1
        int stepsPerCommit = 1 << random.nextInt(8);
        for (int step = 0; step < STEPS; step++) {
            pair.nowMillis += oneIn(100) ? random.nextInt(3_000) : random.nextInt(3);
            lastTicket = pair.memory.keyspace().watchedKeys().lastTicket();
            pair.apply(command(any -> true));
            if (oneIn(stepsPerCommit)) {
                pair.commit();
                pair.read(command(Operation::isRead));
            }
            if (oneIn(500)) {
                replaceStore(pair);
            }
        }
        pair.assertSameState();
    }

    private void replaceStore(StorePair pair) throws IOException {
        pair.commit();
        pair.disk.apply(pair.entryOf(command(any -> true))); // an open transaction, which must be lost
        switch (random.nextInt(3)) {
            case 0 -> {
                pair.disk.flush();
                pair.switchTo(pair.directory);
            }
            case 1 -> {
                Path checkpoint = pair.newDirectory();
                pair.disk.checkpoint(checkpoint);
                pair.switchTo(checkpoint);
            }
            default -> pair.importFromMemory();
        }
    }

    private KvCommand command(Predicate<Operation> allowed) {
        Operation operation = pick(Stream.of(Operation.values()).filter(allowed).toList());
        return switch (operation) {
            case GET, GETDEL, PERSIST, TTL, PTTL, STRLEN, TYPE -> KvCommand.of(operation, key());
            case SET, SET_NX, SET_XX -> KvCommand.of(operation, key(), value());
            case DEL, EXISTS, MGET, WATCH -> KvCommand.of(operation, key(), key());
            case MSET, MSETNX -> KvCommand.of(operation, key(), value(), key(), value());
            case ADD -> KvCommand.add(key(), pick(List.of(1L, -10L, 1_000L, Long.MAX_VALUE)));
            case DBSIZE, TICK -> KvCommand.of(operation);
            case CAS -> KvCommand.of(operation, key(), value(), value());
            case SET_WITH_OPTIONS -> KvCommand.of(operation, key(), value(), options(), lifetime());
            case APPEND -> KvCommand.of(operation, key(), value(), KvCommand.bytesOf(30_000));
            case GETEX, EXPIRE -> KvCommand.of(operation, key(), options(), lifetime());
            case KEYS -> KvCommand.of(operation, bytes(pick(PATTERNS)));
            case SCAN -> KvCommand.of(operation, cursor(), number(-1, 20), bytes(pick(PATTERNS)));
            case UNCHANGED -> KvCommand.of(operation, key(), number(lastTicket - 3, lastTicket + 1));
            case REPLY -> KvCommand.of(operation, value());
            case TRANSACTION, READ_TRANSACTION -> transaction(operation);
        };
    }

    private KvCommand transaction(Operation kind) {
        List<byte[]> parts = new ArrayList<>();
        for (int left = random.nextInt(1, 12); left > 0; left--) {
            parts.add(command(part -> !part.isTransaction() && (part.isRead() || !kind.isRead()))
                    .encode());
        }
        return new KvCommand(kind, parts);
    }

    private byte[] key() {
        return bytes(oneIn(10) ? pick(ODD_KEYS) : "k" + random.nextInt(keys));
    }

    /** Long values end near the border of a piece. */
    private byte[] value() {
        if (!oneIn(4)) {
            return bytes(pick(List.of("", "0", "1", "99", "text")));
        }
        byte[] value = new byte[random.nextInt(1, 4) * KeyRecord.PIECE_BYTES + random.nextInt(-2, 3)];
        random.nextBytes(value);
        return value;
    }

    private byte[] options() {
        return KvCommand.bytesOf((oneIn(2) ? random.nextLong(128) : 0) | (oneIn(2) ? WriteOption.EXPIRES.bit() : 0));
    }

    private byte[] lifetime() {
        return oneIn(20) ? KvCommand.bytesOf(Long.MAX_VALUE) : number(-1, pick(List.of(5, 50, 500, 5_000)));
    }

    private byte[] cursor() {
        return KvCommand.bytesOf(oneIn(5) ? pick(List.of(0L, -1L, Long.MAX_VALUE)) : ScanPage.hash(key()));
    }

    private byte[] number(long first, long end) {
        return KvCommand.bytesOf(random.nextLong(first, end));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
