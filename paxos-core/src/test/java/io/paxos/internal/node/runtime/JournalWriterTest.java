// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.runtime.report.LatencyTracker;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.JournalWrite;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.ScriptedJournal;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests which thread appends to the journal. A calling thread may append only if recent appends were fast, which
 * depends on the machine's load. Tests that need such an append retry until it happens.
 */
@Timeout(60)
class JournalWriterTest {

    private static final DriverInput SOMETHING = Driver::endIteration; // only compared, never run
    private static final Ballot BALLOT = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1)));

    /** One value of each size, because the journal keeps all records. */
    private static final Map<Integer, Value> VALUES = new ConcurrentHashMap<>();

    private final Map<Thread, ThrowingRunnable<IOException>> nextAppends = new ConcurrentHashMap<>();
    private final StopSignal stop = new StopSignal();
    private final CoreInbox inbox =
            new CoreInbox(NodeEnvironment.alone(new NodeId(1)), 1_000, true, stop, message -> {});
    private final ScriptedJournal journal = new ScriptedJournal();
    private final NodeClock clock = new NodeClock();
    private final JournalWriter writer = new JournalWriter(
            new JournalTasks(journal, new EventLog(new MemoryStorage()), inbox, clock::nowMillis),
            inbox,
            stop,
            new NodeInstruments("n1", clock, 20, new VolumeShare.Usage()),
            Journal.OWNERSHIP_CHECK_MILLIS);
    private final Thread thread = new Thread(() -> DedicatedThread.run("journal", writer, stop));
    private final CountDownLatch hangs = new CountDownLatch(1);
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private long sequence;

    @BeforeEach
    void scriptAppends() {
        journal.beforeAppend = () -> Objects.requireNonNullElse(nextAppends.remove(Thread.currentThread()), () -> {})
                .run();
    }

    /** The next append by that thread hangs until {@link #resumed}. */
    private void hangFor(Thread appender) {
        nextAppends.put(appender, () -> {
            hangs.countDown();
            resumed.orTimeout(30, TimeUnit.SECONDS).join();
        });
    }

    private void throwFor(Thread appender, Error thrown) {
        nextAppends.put(appender, () -> {
            throw thrown;
        });
    }

    @AfterEach
    void end() throws InterruptedException {
        resumed.complete(null);
        stop.close();
        writer.close();
        thread.join();
        assertFalse(journal.threadsMet(), "two threads were in the journal at once");
    }

    private static List<JournalWrite> write(long sequence, int bytes) {
        Proposal proposal =
                new Proposal(sequence, BALLOT, VALUES.computeIfAbsent(bytes, size -> Value.of(new byte[size])));
        return List.of(new JournalWrite(sequence, List.of(new DurableRecord.Accepted(proposal))));
    }

    /** Writes as one core iteration does, waits for the append, and returns the appending thread. */
    private Thread turn(int bytes, boolean mayWait) throws IOException {
        long mine = ++sequence;
        writer.append(write(mine, bytes), mayWait);
        writer.appendReserved();
        Thread by = journal.whoAppended(mine);
        while (by == null) {
            assertFalse(Thread.interrupted(), "no thread appended write " + mine); // set by the test's timeout
            Thread.onSpinWait();
            by = journal.whoAppended(mine);
        }
        return by;
    }

    private void turnUntilOneAppendsItself() throws IOException {
        while (turn(1, true) != Thread.currentThread()) {
            Thread.onSpinWait();
        }
    }

    /** Returns a borrowed thread that is blocked in an append. The thread ends after that append. */
    private Thread lentThatHangs() throws InterruptedException {
        Thread lent = new Thread(() -> {
            hangFor(Thread.currentThread());
            try {
                turnUntilOneAppendsItself();
            } catch (IOException thrown) {
                throw new AssertionError(thrown);
            }
        });
        lent.start();
        assertTrue(hangs.await(30, TimeUnit.SECONDS));
        return lent;
    }

    private static List<Long> upTo(long last) {
        return LongStream.rangeClosed(1, last).boxed().toList();
    }

    @Test
    void callingThreadAppendsOnlyAfterManyFastForces() throws Exception {
        thread.start();
        for (int i = 0; i < LatencyTracker.FAST_SCORE; i++) {
            assertSame(thread, turn(1, true));
        }
        turnUntilOneAppendsItself();
        assertSame(thread, turn(1, false), "not if it may not wait");
        assertEquals(upTo(sequence), journal.appended());
    }

    @Test
    void largeWriteGoesToTheJournalThread() throws Exception {
        thread.start();
        turnUntilOneAppendsItself();
        assertSame(thread, turn((128 << 10) + 1, true));
        while (turn(128 << 10, true) != Thread.currentThread()) {
            Thread.onSpinWait();
        }
    }

    @Test
    void oneHangingForceMovesAppendsToTheJournalThread() throws Exception {
        thread.start();
        Thread lent = lentThatHangs();
        // Block long enough to use up even the highest latency score.
        assertFalse(stop.requestedLatch.await(LatencyTracker.SCORE_MAX, TimeUnit.MILLISECONDS));
        resumed.complete(null);
        lent.join();
        assertSame(thread, turn(1, true));
    }

    @Test
    void nothingOvertakesAWriteThatWaits() throws Exception {
        CountDownLatch turning = new CountDownLatch(1);
        CountDownLatch goesOn = new CountDownLatch(1);
        AtomicLong hangsBehind = new AtomicLong();
        inbox.setCoreLock(new CoreLock(
                inbox,
                stop,
                mayWait -> {
                    inbox.poll();
                    // Do not block in an iteration that reports an earlier append late.
                    if (hangsBehind.get() > 0
                            && journal.whoAppended(hangsBehind.get()) != null
                            && Thread.currentThread() == thread) {
                        turning.countDown();
                        assertTrue(goesOn.await(30, TimeUnit.SECONDS));
                    }
                },
                () -> {}));
        thread.start();
        turnUntilOneAppendsItself();
        hangsBehind.set(sequence + 1);
        assertSame(thread, turn(1, false));
        assertTrue(turning.await(30, TimeUnit.SECONDS)); // the journal thread is blocked in the core
        long last = sequence;
        writer.append(write(++sequence, 1), false);
        writer.append(write(++sequence, 1), true);
        writer.appendReserved();
        assertEquals(upTo(last), journal.appended());
        goesOn.countDown();
        eventually("all are appended", () -> journal.appended().equals(upTo(last + 2)));
    }

    @Test
    void writesDuringAnAppendOnABorrowedThreadFollowIt() throws Exception {
        thread.start();
        Thread lent = lentThatHangs();
        long last = sequence;
        writer.append(write(last + 1, 1), true);
        writer.appendReserved();
        writer.append(write(last + 2, 1), false);
        writer.append(write(last + 3, 1), true);
        writer.appendReserved();
        assertEquals(upTo(last - 1), journal.appended());
        resumed.complete(null);
        lent.join();
        eventually("all are appended", () -> journal.appended().equals(upTo(last + 3)));
    }

    @Test
    void cleanShutdownMarksTheLastBatch() throws Exception {
        thread.start();
        turn(1, false);
        long marks = journal.times("mark");
        turn(1, false); // an idle mark may precede or follow this write
        stop.close();
        writer.close();
        thread.join();
        assertTrue(journal.times("mark") > marks);
        assertEquals("mark", journal.steps().get(journal.steps().size() - 1).what());
    }

    @Test
    void anEndByFailureWritesNothingMore() throws Exception {
        writer.append(write(++sequence, 1), false);
        hangFor(thread);
        thread.start();
        assertTrue(hangs.await(30, TimeUnit.SECONDS));
        stop.fail("the host's apply threw");
        resumed.complete(null);
        thread.join();
        assertEquals(0, journal.times("mark"));
    }

    @Test
    void journalThreadRunsAfterManyBytesOnBorrowedThreads() throws Exception {
        thread.start();
        turnUntilOneAppendsItself();
        long prepared = journal.times("prepare");
        for (int i = 0; i < 128; i++) {
            turn(8 << 10, true);
        }
        long inARow = 0;
        for (ScriptedJournal.Step step : journal.steps()) {
            inARow = step.by() == thread ? 0 : inARow + step.bytes();
            assertTrue(inARow <= (256 << 10) + (16 << 10), () -> "in a row, before " + step);
        }
        eventually("the journal prepares space", () -> journal.times("prepare") > prepared);
    }

    @Test
    void idleMarkFollowsAnAppendOnABorrowedThread() throws Exception {
        thread.start();
        for (int i = 0; i < 5; i++) {
            turnUntilOneAppendsItself();
            eventually("it is marked", () -> {
                List<ScriptedJournal.Step> steps = journal.steps().stream()
                        .filter(step -> !step.what().equals("prepare"))
                        .toList();
                return steps.get(steps.size() - 1).what().equals("mark");
            });
        }
    }

    /** A force can take long, so the appending thread must wake the core thread for pending inputs. */
    @Test
    void appendingThreadWakesTheCoreThreadForPendingInputs() throws Exception {
        inbox.setCoreLock(new CoreLock(inbox, stop, mayWait -> {}, () -> {}));
        thread.start();
        turnUntilOneAppendsItself();
        Thread core = new Thread(() -> {
            do { // completed forces also wake this thread
                inbox.queue().await(Long.MAX_VALUE);
            } while (!inbox.poll().contains(SOMETHING));
        });
        core.start();
        eventually("the core's thread waits", () -> core.getState() == Thread.State.TIMED_WAITING);
        inbox.putWithoutWakeup(SOMETHING); // as from a thread that found the core busy
        Thread lent = lentThatHangs();
        core.join(TimeUnit.SECONDS.toMillis(30));
        assertFalse(core.isAlive(), "the core's thread was not woken");
        resumed.complete(null);
        lent.join();
    }

    /** Recovery would treat a write after a gap as proof that the missing write was forced. */
    @Test
    void failedAppendOnABorrowedThreadStopsTheNodeBeforeTheNextAppend() throws Exception {
        thread.start();
        turnUntilOneAppendsItself();
        OutOfMemoryError planted = new OutOfMemoryError("planted");
        throwFor(Thread.currentThread(), planted);
        assertSame(planted, assertThrows(OutOfMemoryError.class, this::turnUntilOneAppendsItself));
        assertNotNull(stop.reason());
        assertSame(planted, stop.reason().cause());
        long last = sequence;
        writer.append(write(last + 1, 1), false);
        thread.join(); // shows that the lock was released
        assertEquals(upTo(last - 1), journal.appended());
    }

    @Test
    void failedAppendOnTheJournalThreadStopsTheNodeBeforeTheNextAppend() throws Exception {
        thread.start();
        turnUntilOneAppendsItself();
        long last = sequence;
        OutOfMemoryError planted = new OutOfMemoryError("planted");
        throwFor(thread, planted);
        writer.append(write(last + 1, 1), false);
        thread.join();
        assertSame(planted, stop.reason().cause());
        assertSame(planted, stop.reason().cause());
        writer.append(write(last + 2, 1), true);
        writer.appendReserved();
        assertEquals(upTo(last), journal.appended());
    }

    @Test
    void shutdownWaitsForTheCurrentAppendAndPreventsLaterOnes() throws Exception {
        thread.start();
        Thread lent = lentThatHangs();
        long last = sequence;
        stop.close();
        writer.close();
        thread.join(20);
        assertTrue(thread.isAlive(), "an append is in progress");
        resumed.complete(null);
        lent.join();
        thread.join();
        for (boolean mayWait : new boolean[] {true, false}) {
            writer.append(write(++sequence, 1), mayWait);
            writer.appendReserved();
        }
        assertEquals(upTo(last), journal.appended());
    }

    /** Three borrowed threads compete with the core thread and the journal thread. */
    @Test
    @SuppressWarnings("ReferenceEquality") // The marker is one instance.
    void concurrentWritesAreAppendedOnceAndInSequence() throws Exception {
        int threads = 3;
        int each = 10_000;
        thread.start();
        turnUntilOneAppendsItself();
        int before = (int) sequence;
        AtomicInteger taken = new AtomicInteger(before);
        CoreLock coreLock = new CoreLock(
                inbox,
                stop,
                mayWait -> {
                    List<JournalWrite> writes = new ArrayList<>();
                    for (DriverInput input : inbox.poll()) {
                        if (input == SOMETHING) {
                            writes.addAll(write(taken.incrementAndGet(), 1));
                        }
                    }
                    if (!writes.isEmpty()) {
                        writer.append(writes, mayWait);
                    }
                },
                writer::appendReserved);
        inbox.setCoreLock(coreLock);
        Thread core = new Thread(() -> {
            while (!stop.isRequested()) {
                inbox.queue().await(TimeUnit.MILLISECONDS.toNanos(2));
                coreLock.runWhenFree();
            }
        });
        core.start();
        List<Thread> lent = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Thread bringer = new Thread(() -> {
                for (int k = 0; k < each; k++) {
                    inbox.putWithoutWakeup(SOMETHING);
                    coreLock.tryRun(true);
                }
            });
            lent.add(bringer);
            bringer.start();
        }
        for (Thread bringer : lent) {
            bringer.join();
        }
        eventually("all are appended", () -> journal.appended().size() >= before + threads * each);
        stop.close();
        writer.close();
        core.join();
        assertEquals(upTo(taken.get()), journal.appended());
        assertEquals(before + threads * each, taken.get());
    }

    @Test
    void writeThatLacksSpaceIsNeitherReportedNorPassed() throws Exception {
        journal.slotMax = 1;
        writer.append(write(1, 1), false);
        writer.append(write(2, 1), false);
        thread.start();
        eventually("the writer retries", () -> journal.times("prepare") > 0);
        writer.append(List.of(new JournalWrite(3, List.of(new DurableRecord.KnownChosen(3)))), true);
        writer.appendReserved();
        long retries = journal.times("prepare");
        eventually("the writer has seen the third write", () -> journal.times("prepare") > retries + 1);
        assertEquals(upTo(1), journal.appended());
        assertEquals(1, inbox.poll().size(), "the driver learns only of the shortage");

        journal.slotMax = Long.MAX_VALUE;
        eventually("the driver learns of the force", () -> !inbox.isEmpty());
        assertEquals(upTo(3), journal.appended());
    }

    @Test
    void sharedWriteDoesNotOvertakeAQueuedOne() {
        writer.append(write(1, 1), false);
        journal.hasHostLog = true;
        writer.append(write(2, 1), false);
        assertEquals(List.of(), journal.shared);
    }

    @Test
    void failedSharedForceWakesTheJournalThread() {
        journal.hasHostLog = true;
        writer.append(write(1, 1), false);
        journal.shared.get(0).onFailed();
        assertFalse(writer.queue().park());
    }

    @Test
    void failedSharedForceIsReportedOnlyAfterAnOwnForce() throws IOException {
        journal.hasHostLog = true;
        writer.append(write(1, 1), false);
        journal.shared.get(0).onFailed();
        assertTrue(inbox.isEmpty());
        writer.runOnce();
        assertTrue(journal.calls.contains("append"));
        assertEquals(1, inbox.poll().size());
    }
}
