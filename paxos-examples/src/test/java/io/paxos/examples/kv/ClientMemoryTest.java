// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.redis.EmbeddedKv;
import io.paxos.examples.kv.redis.KvConnection;
import io.paxos.examples.kv.redis.ReadRun;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvStore;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Many Redis clients share a small memory budget. The test moves their bytes, and runs the periodic checks. */
class ClientMemoryTest {
    private static final int LIMIT = 2 << 20;
    private static final int CLIENTS = 40;

    /** The memory that docs/one-log/capacity.md tells operators to plan for. */
    private static final int PEAK_BYTES_MAX = 2 * LIMIT + CLIENTS * (16 << 10);

    private static final String VALUE = "v".repeat(200_000);
    private static final String VALUE_REPLY = "$200000\r\n" + VALUE + "\r\n";

    private final MemoryBudget memory = new MemoryBudget(LIMIT);
    private final KvStore store = new KvStore();
    private final ArrayDeque<Runnable> applyQueue = new ArrayDeque<>();
    private final KvConnection.Port port = EmbeddedKv.port(new QueuedLog(), memory);
    private final List<Client> clients = new ArrayList<>();
    private long peakBytes;
    private boolean takesRuns;

    /** What a client sends before it stalls. */
    enum Stall {
        UNREAD_READS(command("GET", "large").repeat(20)),
        UNREAD_WRITES(command("GETEX", "large").repeat(2)
                + command("GETEX", "large", "EX", "900").repeat(2)),
        UNREAD_ECHOES(command("ECHO", VALUE).repeat(2)),
        OPEN_TRANSACTION(command("MULTI") + command("SET", "a", VALUE).repeat(2)),
        WATCHED_KEYS(command("WATCH", "k".repeat(60_000)).repeat(5)),
        UNFINISHED_ARGUMENT("*2\r\n$4\r\nECHO\r\n$400001\r\n" + VALUE + VALUE),
        MISSING_ARGUMENT(command("MSET", "a", VALUE, "b", VALUE).replace("*5", "*7")),
        LONG_NAME(command("CLIENT", "SETNAME", VALUE));

        private final String requests;

        Stall(String requests) {
            this.requests = requests;
        }
    }

    @BeforeEach
    void storeALargeValue() {
        store.execute(KvCommand.of(KvCommand.Operation.SET, "large".getBytes(ISO_8859_1), VALUE.getBytes(ISO_8859_1)));
    }

    @AfterEach
    void closedClientsHoldNothing() {
        clients.forEach(client -> client.channel.finishAndReleaseAll());
        run();
        assertEquals(0, memory.bytes());
    }

    @Test
    void runsOfStalledClientsStayWithinTheBudget() {
        takesRuns = true;
        stalledClientsStayWithinTheBudgetAndOthersAreServed(Stall.UNREAD_READS);
    }

    @Test
    void runsThatExceedTheBudgetAreAnsweredInParts() {
        takesRuns = true;
        for (int i = 0; i < CLIENTS; i++) {
            new Client().send("GET large\r\nGET absent\r\n".repeat(3));
        }
        String expected = (VALUE_REPLY + "$-1\r\n").repeat(3);

        checkUntil(() -> clients.stream().allMatch(client -> client.received().equals(expected)));

        assertTrue(peakBytes > LIMIT && peakBytes <= PEAK_BYTES_MAX, "peak: " + peakBytes);
        assertEquals(0, memory.closedClients());
    }

    @ParameterizedTest
    @EnumSource
    void stalledClientsStayWithinTheBudgetAndOthersAreServed(Stall stall) {
        Client idle = new Client().send("WATCH a\r\nMULTI\r\nSET b c\r\n");
        for (int i = 0; i < CLIENTS; i++) {
            Client stalled = new Client().send(stall.requests);
            if (stall.name().startsWith("UNREAD")) {
                stalled.stopReading();
            }
        }
        run();
        assertTrue(memory.bytes() > LIMIT, "the clients hold only " + memory.bytes());

        Client small = new Client().send("INCR n\r\n".repeat(100));
        run();
        assertTrue(small.received().endsWith(":99\r\n:100\r\n"), "small requests wait for no check");

        Client large = new Client().send(command("SET", "other", VALUE) + command("GET", "other"));
        checkUntil(() -> large.received().equals("+OK\r\n" + VALUE_REPLY));
        checkUntil(() -> memory.bytes() <= LIMIT);

        assertTrue(peakBytes <= PEAK_BYTES_MAX, "peak: " + peakBytes);
        assertTrue(idle.channel.isOpen() && small.channel.isOpen() && large.channel.isOpen());
        assertEquals(clients.stream().filter(each -> !each.channel.isOpen()).count(), memory.closedClients());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void clientsThatReadGetAllRepliesInOrderHoweverMuchTheyAskFor(long seed) {
        Random random = new Random(seed);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            Client client = new Client();
            StringBuilder replies = new StringBuilder();
            for (int step = 0; step < 3; step++) {
                String value = Character.toString('a' + step).repeat(1 + random.nextInt(150_000));
                String bulk = "$" + value.length() + "\r\n" + value + "\r\n";
                String set = command("SET", "key" + i, value);
                String get = command(random.nextBoolean() ? "GET" : "GETDEL", "key" + i);
                boolean isTransaction = random.nextBoolean();
                client.send(isTransaction ? "MULTI\r\n" + set + get + "EXEC\r\n" : set + get);
                replies.append(isTransaction ? "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n" : "")
                        .append("+OK\r\n" + bulk);
            }
            expected.add(replies.toString());
        }

        while (step()) {
            memory.check();
        }
        checkUntil(() -> memory.bytes() == 0);

        for (int i = 0; i < CLIENTS; i++) {
            assertTrue(expected.get(i).equals(clients.get(i).received()), "client " + i + " of seed " + seed);
        }
        assertTrue(peakBytes > LIMIT && peakBytes <= PEAK_BYTES_MAX, "peak: " + peakBytes);
        assertEquals(0, memory.closedClients());
    }

    @Test
    void belowTheLimitAStalledClientStays() {
        Client client = new Client().send(Stall.OPEN_TRANSACTION.requests);
        for (int i = 0; i < 200; i++) {
            run();
            memory.check();
        }

        assertTrue(client.channel.isOpen());
        assertTrue(memory.bytes() >= 2L * VALUE.length());
    }

    @Test
    void aTrickleOfBytesIsNoProgress() {
        for (int i = 0; i < CLIENTS; i++) {
            new Client().send(command("ECHO", VALUE).substring(0, 150_000));
        }

        checkUntil(() -> {
            clients.forEach(client -> client.send("v"));
            return memory.closedClients() > 0;
        });
    }

    @Test
    void clientsThatWaitForASlowNodeAreNotClosed() {
        for (int i = 0; i < CLIENTS; i++) {
            new Client().send(command("SET", "key", VALUE));
        }
        for (int i = 0; i < 100; i++) {
            clients.forEach(Client::transfer);
            memory.check();
        }
        assertFalse(applyQueue.isEmpty());

        checkUntil(() -> clients.stream().allMatch(client -> client.received().equals("+OK\r\n")));
    }

    private static String command(String... words) {
        StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
        Stream.of(words).forEach(word -> text.append("$" + word.length() + "\r\n" + word + "\r\n"));
        return text.toString();
    }

    private void checkUntil(BooleanSupplier condition) {
        for (int checks = 0; !condition.getAsBoolean(); checks++) {
            assertTrue(checks < 200, "the clients hold " + memory.bytes());
            memory.check();
            run();
        }
    }

    /** Moves bytes and applies requests until nothing more can happen without a check. */
    private void run() {
        int idleSteps = 0;
        while (idleSteps < 3) {
            idleSteps = step() ? 0 : idleSteps + 1;
        }
    }

    private boolean step() {
        boolean moved = !applyQueue.isEmpty();
        while (!applyQueue.isEmpty()) {
            applyQueue.remove().run();
            peakBytes = Math.max(peakBytes, memory.bytes());
        }
        for (Client client : clients) {
            moved |= client.transfer();
            peakBytes = Math.max(peakBytes, memory.bytes());
        }
        return moved;
    }

    private final class Client {
        private static final int PACKET_BYTES = 8 << 10;

        private final EmbeddedChannel channel = new EmbeddedChannel();
        private final StringBuilder unsent = new StringBuilder();
        private final StringBuilder received = new StringBuilder();
        private int sentBytes;

        Client() {
            KvConnection.serve(channel, port);
            clients.add(this);
        }

        Client send(String requests) {
            unsent.append(requests);
            return this;
        }

        String received() {
            return received.toString();
        }

        void stopReading() {
            channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext ctx) {}
            });
        }

        /** Sends a packet if the server reads, and receives the replies. Returns whether bytes have moved. */
        boolean transfer() {
            long before = (long) sentBytes + received.length();
            channel.runPendingTasks();
            if (channel.isOpen() && channel.config().isAutoRead() && sentBytes < unsent.length()) {
                String packet = unsent.substring(sentBytes, Math.min(unsent.length(), sentBytes + PACKET_BYTES));
                sentBytes += packet.length();
                channel.writeInbound(Unpooled.buffer(packet.length()).writeBytes(packet.getBytes(ISO_8859_1)));
            }
            for (ByteBuf reply = channel.readOutbound(); reply != null; reply = channel.readOutbound()) {
                received.append(reply.toString(ISO_8859_1));
                reply.release();
            }
            return (long) sentBytes + received.length() > before;
        }
    }

    private final class QueuedLog extends StubKvLog {
        private CompletableFuture<byte[]> enqueue(Supplier<byte[]> work) {
            return CompletableFuture.supplyAsync(work, applyQueue::add);
        }

        @Override
        public CompletableFuture<byte[]> submit(KvCommand command) {
            return enqueue(() -> store.execute(command));
        }

        @Override
        public boolean takesRuns() {
            return takesRuns;
        }

        @Override
        public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
            if (gate instanceof ReadRun run) {
                return enqueue(() -> run.readAll(get -> store.keyspace().get(get.argument(0))));
            }
            return enqueue(() -> gate.read(() -> store.execute(command)));
        }
    }
}
