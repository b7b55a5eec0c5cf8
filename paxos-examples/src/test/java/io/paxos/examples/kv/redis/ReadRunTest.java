// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.StubKvLog;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStore;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One connection over a log that takes runs. The test decides when a request runs, and when it ends. */
class ReadRunTest {

    private static final String LARGE = "x".repeat(500_000);
    private static final String LARGE_REPLY = "$500000\r\n" + LARGE + "\r\n";

    /** This number of large values reaches the budget of a connection. */
    private static final int LARGE_IN_BUDGET = 9;

    private static final byte[] TIMEOUT = RespReply.error("TRYAGAIN late");

    private record Request(Supplier<byte[]> work, CompletableFuture<byte[]> result) {}

    private final KvStore store = new KvStore();
    private final MemoryBudget memory = new MemoryBudget(1L << 30);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ArrayDeque<Request> inFlight = new ArrayDeque<>();
    private final List<String> asked = new ArrayList<>();
    private final KvConnection.Port port = EmbeddedKv.port(new ManualLog(), memory);
    private int executedReads;
    private Runnable duringRead = () -> {};

    private final class ManualLog extends StubKvLog {
        private CompletableFuture<byte[]> enqueue(String description, Supplier<byte[]> work) {
            asked.add(description);
            inFlight.add(new Request(work, new CompletableFuture<>()));
            return inFlight.getLast().result;
        }

        @Override
        public boolean takesRuns() {
            return true;
        }

        @Override
        public CompletableFuture<byte[]> submit(KvCommand command) {
            return enqueue("write", () -> store.execute(command));
        }

        @Override
        public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
            if (!(gate instanceof ReadRun run)) {
                return enqueue("single", () -> gate.read(() -> store.execute(command)));
            }
            return enqueue(
                    (level.equals(ReadLevel.LOCAL) ? "local " : "run ") + run.count(),
                    () -> run.readAll(each -> {
                        executedReads++;
                        duringRead.run();
                        return each.operation() == Operation.GET
                                ? store.keyspace().get(each.argument(0))
                                : store.execute(each);
                    }));
        }
    }

    @BeforeEach
    void connect() {
        store.execute(KvCommand.of(Operation.SET, "large".getBytes(ISO_8859_1), LARGE.getBytes(ISO_8859_1)));
        store.execute(KvCommand.of(Operation.SET, "k".getBytes(ISO_8859_1), "v".getBytes(ISO_8859_1)));
        KvConnection.serve(channel, port);
    }

    /** A charge that is never released would close the budget early, or keep the memory of all clients. */
    @AfterEach
    void theWholeBudgetIsFreeAgain() {
        assertTrue(inFlight.isEmpty());
        assertTrue(memory.bytes() < 1_000, "the client holds " + memory.bytes());
        executedReads = 0;
        send("GET large\n".repeat(LARGE_IN_BUDGET + 1));
        var _ = inFlight.element().work.get();
        assertEquals(LARGE_IN_BUDGET, executedReads);
        channel.finishAndReleaseAll();
    }

    private void send(String requests) {
        channel.writeInbound(Unpooled.copiedBuffer(requests, ISO_8859_1));
    }

    /** Returns the replies that the end of the oldest request releases. */
    private String end(byte[] outcome) {
        inFlight.remove().result.complete(outcome);
        return received();
    }

    private String runNext() {
        return end(inFlight.element().work.get());
    }

    private String runAll() {
        StringBuilder replies = new StringBuilder();
        while (!inFlight.isEmpty()) {
            replies.append(runNext());
        }
        return replies.toString();
    }

    private String received() {
        channel.runPendingTasks();
        StringBuilder replies = new StringBuilder();
        for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
            assertTrue(out.readableBytes() < 1 << 20, "a buffer of " + out.readableBytes() + " bytes");
            replies.append(out.toString(ISO_8859_1));
            out.release();
        }
        return replies.toString();
    }

    /** Keeps the messages of failed assertions short. */
    private static String shortened(String replies) {
        return replies.replace(LARGE_REPLY, "L");
    }

    @Test
    void aRunSeesTheEarlierWritesOfItsPipelineAndNoLaterOne() {
        send("GET k\nSTRLEN k\nSET k ab\nGET k\nGET absent\nMGET k k\nSET k c\nGET k\n");
        assertEquals(List.of("run 2"), asked);

        assertEquals("$1\r\nv\r\n:1\r\n", runNext());
        assertEquals("+OK\r\n", runNext());
        assertEquals(List.of("run 2", "write", "run 3"), asked);
        assertEquals("$2\r\nab\r\n$-1\r\n*2\r\n$2\r\nab\r\n$2\r\nab\r\n+OK\r\n$1\r\nc\r\n", runAll());
    }

    /** Otherwise the read could miss a write that completed after the run had begun. */
    @Test
    void aReadJoinsARunOnlyUntilThatStarts() {
        send("GET k\n");
        send("GET k\nDEL k\nGET k\n");
        send("GET k\n");

        assertEquals("$1\r\nv\r\n$1\r\nv\r\n:1\r\n$-1\r\n$-1\r\n", runAll());
        assertEquals(List.of("run 1", "run 1", "write", "run 2"), asked);
    }

    @Test
    void eachReadKeepsItsLevelAndItsReplyMode() {
        send("GET k\nREADONLY\nCLIENT REPLY SKIP\nSTRLEN k\nGET k\nMULTI\nGET k\nEXEC\nGET k\n");

        assertEquals("$1\r\nv\r\n+OK\r\n$1\r\nv\r\n+OK\r\n+QUEUED\r\n*1\r\n$1\r\nv\r\n$1\r\nv\r\n", runAll());
        assertEquals(List.of("run 1", "single", "local 1", "local 2"), asked);
    }

    @Test
    void nullsFollowTheProtocolOfEachRead() {
        send("GET absent\nHELLO 3\nGET absent\nMGET absent\n");

        String replies = runAll();
        assertTrue(replies.startsWith("$-1\r\n%7") && replies.endsWith("\r\n_\r\n*1\r\n_\r\n"), replies);
    }

    @Test
    void aValueIsNeverTakenForAReply() {
        send("SET empty ''\nSET minus '-OOM 67890'\nGET empty\nGET minus\n");

        assertEquals("+OK\r\n+OK\r\n$0\r\n\r\n$10\r\n-OOM 67890\r\n", runAll());
        assertEquals(0, port.refusals().count(Refusals.Limit.STORE));
    }

    @Test
    void aReadThatExceedsTheReplySizeFailsAlone() {
        send("GET k\nMGET" + " large".repeat(9) + "\nGET k\n");

        assertEquals(
                "$1\r\nv\r\n-ERR reply is too large: above 4194304 bytes, ask for fewer keys\r\n$1\r\nv\r\n", runAll());
        assertEquals(List.of("run 3"), asked);
    }

    @Test
    void eachReadOfARunCountsAsAWaitingCommand() {
        send("GET k\n".repeat(KvConnection.WAITING_MAX + 1));

        assertFalse(channel.config().isAutoRead());
        assertEquals(KvConnection.WAITING_MAX / ReadRun.READS_MAX, inFlight.size());
        assertEquals("$1\r\nv\r\n".repeat(KvConnection.WAITING_MAX + 1), runAll());
    }

    @Test
    void readsBeyondTheBudgetAreRepeatedBeforeALaterWrite() {
        send("GET large\n".repeat(2 * LARGE_IN_BUDGET + 1) + "GET k\nDEL large k\nGET k\n");

        assertEquals("L".repeat(LARGE_IN_BUDGET), shortened(runNext()));
        assertEquals("L".repeat(LARGE_IN_BUDGET), shortened(runNext()));
        assertEquals("L$1\r\nv\r\n:2\r\n$-1\r\n", shortened(runAll()));
        assertEquals(List.of("run 20", "run 11", "run 2", "write", "run 1"), asked);
        assertEquals(21, executedReads, "no read runs twice");
        store.execute(KvCommand.of(Operation.SET, "large".getBytes(ISO_8859_1), LARGE.getBytes(ISO_8859_1)));
    }

    @Test
    void onlyTheFirstReadOfARunThatAllOthersWaitForExceedsTheBudget() {
        send("GET large\nGET large\nPING\n" + "GET large\n".repeat(LARGE_IN_BUDGET));
        Request later = inFlight.removeLast();
        later.result.complete(later.work.get());

        assertEquals("", runNext());
        assertEquals("L", shortened(runNext()));
        assertEquals("L+PONG\r\n" + "L".repeat(LARGE_IN_BUDGET), shortened(runAll()));
    }

    @Test
    void eachReadOfAFailedRunGetsTheErrorAndIsCounted() {
        send("GET large\nGET k\nSTRLEN k\nPING\n");
        var _ = inFlight.element().work.get();

        assertEquals("-OVERLOADED x\r\n".repeat(3) + "+PONG\r\n", end(Refusals.Limit.IN_FLIGHT.refusal("x")));
        assertEquals(3, port.refusals().count(Refusals.Limit.IN_FLIGHT));
    }

    @Test
    void anExceptionFailsEachReadOfTheRun() {
        send("GET k\nGET k\n");
        inFlight.remove().result.completeExceptionally(new IllegalStateException("planted"));

        assertEquals(
                2,
                received()
                        .lines()
                        .filter(line -> line.matches("-.*IllegalStateException"))
                        .count());
    }

    @Test
    void aFailedRepetitionKeepsTheEarlierReplies() {
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        send("GET large\n".repeat(LARGE_IN_BUDGET + 2));
        assertEquals("", runNext());
        assertTrue(inFlight.isEmpty(), "the remainder waits until the client reads");

        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        assertEquals("L".repeat(LARGE_IN_BUDGET), shortened(received()));
        assertEquals("-TRYAGAIN late\r\n".repeat(2), end(TIMEOUT));
    }

    /** A local read runs again after a command in flight. */
    @Test
    void onlyTheLastExecutionOfARunCounts() {
        send("GET large\nGET k\n");
        var _ = inFlight.element().work.get();
        store.execute(KvCommand.of(Operation.DEL, "k".getBytes(ISO_8859_1)));

        assertEquals("L$-1\r\n", shortened(runNext()));
    }

    @Test
    void aRunThatTimesOutDuringAReadKeepsNoResult() {
        send("GET large\n");
        duringRead = () -> assertEquals("-TRYAGAIN late\r\n", end(TIMEOUT));

        var _ = inFlight.element().work.get();

        duringRead = () -> {};
    }

    @Test
    void aRunThatHasTimedOutReadsNothing() {
        send("GET large\nGET large\n");
        Request late = inFlight.element();
        assertEquals("-TRYAGAIN late\r\n".repeat(2), end(TIMEOUT));

        var _ = late.work.get();
        assertEquals(0, executedReads);
    }
}
