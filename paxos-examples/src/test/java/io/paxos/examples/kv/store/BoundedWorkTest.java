// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import static io.paxos.examples.kv.ParsedCommands.parse;
import static io.paxos.examples.kv.ParsedCommands.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No permitted command or transaction keeps the apply thread busy for long. */
class BoundedWorkTest {

    private static final String EXHAUSTED = OptionParser.text(MatchBudget.EXHAUSTED);
    private static final String SLOW_PATTERN = "*" + "?".repeat(900) + "y*";

    private final KvStore store = new KvStore();

    @Test
    void listingsOfATransactionShareOneBudgetAndItsWritesStillRun() {
        store.execute(parse("SET " + "x".repeat(20_000) + " v"));
        String keys = "KEYS " + SLOW_PATTERN;
        KvCommand transaction =
                transaction(Operation.TRANSACTION, List.of("INCR n", keys, keys, "SCAN 0", "INCR n", "GET n"));
        assertEquals("*6\r\n:1\r\n*0\r\n" + EXHAUSTED.repeat(2) + ":2\r\n$1\r\n2\r\n", execute(transaction));
        assertEquals("*1\r\n$1\r\nn\r\n", execute(parse("KEYS n")), "the next command has a new budget");
    }

    @Test
    void readsAreBoundedToo() {
        store.execute(parse("SET " + "x".repeat(60_000) + " v"));
        assertEquals(EXHAUSTED, read(parse("KEYS " + SLOW_PATTERN)));
        assertEquals(EXHAUSTED, read(parse("SCAN 0 MATCH *[" + "z".repeat(1_000) + "]")));
        String reply = read(transaction(Operation.READ_TRANSACTION, repeat(1_000, "KEYS *y*")));
        assertTrue(reply.startsWith("*1000\r\n*0\r\n") && reply.endsWith(EXHAUSTED));
    }

    @Test
    void plainEndOfAPatternIsComparedOnlyWithTheEndOfAKey() {
        store.execute(parse("SET " + "x".repeat(60_000) + " v"));
        List<String> listings = repeat(KvStore.LISTINGS_MAX, "KEYS *" + "x".repeat(1_000) + "y");
        assertEquals("*16\r\n" + "*0\r\n".repeat(16), execute(transaction(Operation.TRANSACTION, listings)));
    }

    @Test
    void copyingAMatchingKeyCountsAsWork() {
        MatchBudget budget = new MatchBudget();
        byte[] key = new byte[64_000];
        for (int i = 0; i < MatchBudget.STEPS_MAX / key.length; i++) {
            KeyPattern.matches(new byte[] {'*'}, key, budget);
        }
        assertTrue(budget.isExhausted());
    }

    @Test
    void patternsAgreeWithRegularExpressions() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++) {
            String pattern = randomText(random, "a", "b", "*", "*", "?", "[ab]", "[^a]");
            String key = randomText(random, "a", "b", "c");
            assertEquals(
                    key.matches(pattern.replace("?", ".").replace("*", ".*")),
                    KeyPattern.matches(
                            pattern.getBytes(StandardCharsets.US_ASCII),
                            key.getBytes(StandardCharsets.US_ASCII),
                            new MatchBudget()),
                    () -> pattern + " on " + key);
        }
    }

    private static String randomText(SplittableRandom random, String... parts) {
        return random.ints(random.nextInt(7), 0, parts.length)
                .mapToObj(index -> parts[index])
                .collect(Collectors.joining());
    }

    @Test
    void readMayPassOverAStoreOfAnySize() {
        String prefix = "x".repeat(60_000);
        for (int i = 0; i <= MatchBudget.STEPS_MAX / prefix.length(); i++) {
            store.execute(parse("SET " + i + prefix + " v"));
        }
        assertEquals("*0\r\n", read(parse("KEYS *y*")));
        assertEquals(EXHAUSTED, execute(parse("KEYS *y*")), "a logged command has a fixed budget");
    }

    /** Allocation stands for the work here, because it does not depend on the machine's load. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "APPEND k x",
                "GETEX k PERSIST",
                "SET k v NX GET",
                "INCR k",
                "STRLEN k",
                "CAS k a b",
                "EXPIRE k 9",
                "MSETNX k v",
                "GET k",
                "MGET k k k k k k k k k k k k"
            })
    void transactionDoesNotCopyALargeValueForEachCommand(String command) {
        store.execute(parse("SET k " + "1".repeat(400_000)));
        KvCommand transaction = transaction(Operation.TRANSACTION, repeat(1_000, "APPEND k x", command));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        store.execute(transaction);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < 8L * KvStore.REPLY_BYTES_MAX, allocated + " bytes");
        assertEquals(command.startsWith("APPEND") ? ":402000\r\n" : ":401000\r\n", read(parse("STRLEN k")));
    }

    @Test
    void deferredAppendsGiveTheRepliesAndTheStateOfSingleCommands() throws IOException {
        List<String> templates = List.of(("APPEND @ 1,APPEND @ 2,APPEND @ 1,GET @,STRLEN @,INCR @,DEL @,GETDEL @,"
                        + "GETSET @ 1,SET @ 1,CAS @ 11 2,GETEX @ EX 5,EXPIRE @ 0,MGET a b,WATCH @")
                .split(",", -1));
        SplittableRandom random = new SplittableRandom(1);
        KvStore single = new KvStore();
        single.keyspace().markExtended();
        store.keyspace().markExtended();
        for (int round = 0; round < 300; round++) {
            List<String> lines = Stream.generate(() -> templates
                            .get(random.nextInt(templates.size()))
                            .replace("@", random.nextBoolean() ? "a" : "b"))
                    .limit(8)
                    .toList();
            StringBuilder expected = new StringBuilder("*8\r\n");
            lines.forEach(line -> expected.append(OptionParser.text(single.execute(parse(line)))));
            assertEquals(expected.toString(), execute(transaction(Operation.TRANSACTION, lines)), lines::toString);
            assertEquals(snapshotOf(single), snapshotOf(store), lines::toString);
            assertEquals(single.storeBytes(), store.storeBytes(), lines::toString);
        }
    }

    private static String snapshotOf(KvStore store) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        store.keyspace().capture().writeTo(new DataOutputStream(out));
        return out.toString(StandardCharsets.ISO_8859_1);
    }

    private static List<String> repeat(int times, String... lines) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            all.addAll(List.of(lines));
        }
        return all;
    }

    private String execute(KvCommand command) {
        return OptionParser.text(store.execute(command));
    }

    private String read(KvCommand command) {
        return OptionParser.text(store.read(command, 0));
    }
}
