// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.runtime.report.LatencyTracker;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.work.MemorySnapshotTasks;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.TaskApplier;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests which thread calls the state machine. A borrowed thread may only apply slots, and only to a state machine that
 * declares itself fast. Every slot must be applied in order, by one thread at a time. Nothing may be applied after an
 * exception.
 */
@Timeout(60)
class ApplyWorkerTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId OWN = SessionId.ofNode(SELF);
    private static final long BOOT = 3;

    private final StopSignal stop = new StopSignal();
    private final CoreInbox inbox =
            new CoreInbox(NodeEnvironment.alone(new NodeId(1)), 1_000, false, stop, message -> {});
    private final Machine machine = new Machine();
    private ApplyWorker applyWorker;
    private Thread applyThread;
    private long gatherMillis;

    /** Records the applied commands and the last applying thread, and runs a hook for each command. */
    private static final class Machine implements Application {
        private final List<Long> sequences = new ArrayList<>();
        private final AtomicInteger inside = new AtomicInteger();
        private final AtomicBoolean met = new AtomicBoolean();
        private volatile Thread lastBy = Thread.currentThread();
        private volatile int count;
        private volatile Consumer<Entry> onApply = entry -> {};
        private boolean quick = true;

        @Override
        public byte[] apply(Entry entry) {
            met.compareAndSet(false, inside.incrementAndGet() != 1);
            onApply.accept(entry);
            sequences.add((long) entry.command().length);
            lastBy = Thread.currentThread();
            count = sequences.size();
            inside.decrementAndGet();
            return new byte[0];
        }

        @Override
        public boolean appliesQuickly() {
            return quick;
        }
    }

    private void start() throws IOException {
        var snapshots = MemorySnapshotTasks.on(SnapshotStore.open(new MemoryStorage()), inbox, write -> {});
        var clock = new NodeClock();
        var applier = new TaskApplier(
                Appliers.of(machine, OWN, BOOT),
                snapshots,
                DurableState.fresh(new MemberId(new NodeId(1), new Incarnation(1))),
                inbox,
                clock::nowMillis);
        applyWorker = new ApplyWorker(
                "n1",
                applier,
                machine.appliesQuickly(),
                gatherMillis,
                stop,
                new NodeInstruments("n1", clock, 20, new VolumeShare.Usage()));
        applyThread = new Thread(() -> DedicatedThread.run("apply", applyWorker, stop));
        applyThread.start();
        // If the apply thread started late, it would take tasks that the calling thread should run.
        eventually("the apply thread waits", () -> applyThread.getState() == Thread.State.TIMED_WAITING);
        turn(slot(1, 0));
    }

    @AfterEach
    void end() throws InterruptedException {
        stop.close();
        applyWorker.close();
        applyThread.join();
        assertFalse(machine.met.get(), "two threads applied at once");
    }

    private static ApplyTask slot(long slot, int length) {
        Command command = slot == 1
                ? new Command(Command.Kind.SESSION_OPEN, OWN, BOOT, 1, 0, new byte[0])
                : new Command(Command.Kind.COMMAND, OWN, BOOT, slot, 0, new byte[length]);
        Batch batch = new Batch(0, 0, 0, List.of(command));
        return new ApplyTask.Slots(List.of(new Proposal(slot, new Ballot(1, SELF), batch.encode())));
    }

    /** Enqueues tasks as a core iteration does, and then tries to apply them on the calling thread. */
    private void turn(ApplyTask... work) {
        applyWorker.enqueue(List.of(work), true);
        applyWorker.tryApplyHere();
    }

    /** Leaves the apply thread after slot 2, which no caller has awaited. It then gathers for longer than the test. */
    private void startGathering() throws IOException {
        machine.quick = false;
        gatherMillis = TimeUnit.HOURS.toMillis(1);
        start();
        eventually("slot 1 is applied", () -> applyWorker.sessionCount() == 1);
        awaitIdleAfter(0);
        applyWorker.enqueue(List.of(slot(2, 0)), false);
        awaitIdleAfter(1);
    }

    private void awaitIdleAfter(int commands) {
        eventually(
                "the apply thread has applied " + commands + " commands, and waits",
                () -> machine.count == commands && applyThread.getState() == Thread.State.TIMED_WAITING);
    }

    @Test
    void slotsWithoutACallerWaitForOneThatHasACaller() throws IOException {
        startGathering();

        applyWorker.enqueue(List.of(slot(3, 0)), false);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        assertEquals(1, machine.count);

        applyWorker.enqueue(List.of(slot(4, 0)), true);
        awaitIdleAfter(3);
    }

    @Test
    void otherTaskEndsTheGathering() throws IOException {
        startGathering();

        applyWorker.enqueue(List.of(slot(3, 0), new ApplyTask.StatusLookup(1, OWN, BOOT, 3)), false);

        awaitIdleAfter(2);
    }

    @Test
    void watchedNodeGathersNothing() throws IOException {
        startGathering();
        var _ = applyWorker.watchApplied(slot -> {});
        applyWorker.enqueue(List.of(slot(3, 0), new ApplyTask.StatusLookup(1, OWN, BOOT, 3)), false);
        awaitIdleAfter(2);

        applyWorker.enqueue(List.of(slot(4, 0)), false);

        awaitIdleAfter(3);
    }

    @Test
    void nodeWithARemoteClientGathersNothing() throws IOException {
        startGathering();
        var ignoring = (SessionReceiver) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SessionReceiver.class}, (proxy, method, values) -> null);
        applyWorker.enqueue(List.of(slot(3, 0), new ApplyTask.Attach(new SessionId(0, 7), 1, ignoring)), false);
        awaitIdleAfter(2);

        applyWorker.enqueue(List.of(slot(4, 0)), false);

        awaitIdleAfter(3);
    }

    @Test
    void noGatheredSlotIsLeftBehind() throws IOException {
        machine.quick = false;
        gatherMillis = 1;
        start();
        var pauses = new SplittableRandom(1);

        for (int slot = 2; slot <= 300; slot++) {
            applyWorker.enqueue(List.of(slot(slot, 0)), false);
            int commands = slot - 1;
            eventually("the slot is applied", () -> machine.count == commands);
            LockSupport.parkNanos(pauses.nextLong(1_500_000));
        }

        assertEquals(299, machine.count);
    }

    @Test
    void fastStateMachineRunsOnTheCallingThread() throws Exception {
        start();
        List<Boolean> knows = new ArrayList<>();
        machine.onApply = entry -> knows.add(applyWorker.isHeldByCurrentThread());
        turn(slot(2, 5));
        assertEquals(List.of(5L), machine.sequences);
        assertSame(Thread.currentThread(), machine.lastBy);
        assertEquals(List.of(true), knows, "a close in here must not wait for the end of applying");
        assertFalse(applyWorker.isHeldByCurrentThread());
    }

    @Test
    void stateMachineNotDeclaredFastRunsOnTheApplyThread() throws Exception {
        machine.quick = false;
        start();
        turn(slot(2, 5));
        eventually("applied", () -> machine.count == 1);
        assertSame(applyThread, machine.lastBy);
    }

    @Test
    void largeBatchRunsOnTheApplyThread() throws Exception {
        start();
        turn(slot(2, 128 << 10));
        eventually("applied", () -> machine.count == 1);
        assertSame(applyThread, machine.lastBy);
    }

    @Test
    void batchOfManySmallCommandsRunsOnTheApplyThread() throws Exception {
        start();
        List<Command> commands = LongStream.rangeClosed(2, 401)
                .mapToObj(sequence -> new Command(Command.Kind.COMMAND, OWN, BOOT, sequence, 0, new byte[0]))
                .toList();
        turn(new ApplyTask.Slots(List.of(new Proposal(2, new Ballot(1, SELF), new Batch(0, 0, 0, commands).encode()))));
        eventually("applied", () -> machine.count == 400);
        assertSame(applyThread, machine.lastBy);
    }

    /** A query can be slow, so the apply thread runs it. Later slots wait for it. */
    private static ApplyTask query(Runnable action) {
        ReadTask.Reader reader = new ReadTask.Reader() {
            @Override
            public void read() {
                action.run();
            }

            @Override
            public void answered(long slot, long ageMillis) {}

            @Override
            public void failed(ReadFailure failure) {
                throw new AssertionError(failure);
            }
        };
        var read = new ReadTask(ReadTask.Kind.LOCAL, 0, 0, 1_000, reader);
        return new ApplyTask.Reads(1, List.of(new ApplyTask.Reads.Ready(read, 0, -1, null, List.of())));
    }

    @Test
    void queryRunsOnTheApplyThreadBeforeLaterSlots() throws Exception {
        start();
        List<Thread> lookedBy = new ArrayList<>();
        CountDownLatch looks = new CountDownLatch(1);
        CountDownLatch goesOn = new CountDownLatch(1);
        applyWorker.put(query(() -> {
            lookedBy.add(Thread.currentThread());
            looks.countDown();
            try {
                assertTrue(goesOn.await(30, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }));
        assertTrue(looks.await(30, TimeUnit.SECONDS));
        turn(slot(2, 5));
        assertEquals(0, machine.count);
        goesOn.countDown();
        eventually("applied", () -> machine.count == 1);
        assertEquals(List.of(applyThread), lookedBy);
    }

    @Test
    void allSlotsAreAppliedInOrderByOneThreadAtATime() throws Exception {
        int slots = 20_000;
        int turners = 3;
        start();
        AtomicInteger next = new AtomicInteger(1);
        List<Thread> lent = new ArrayList<>();
        for (int i = 0; i < turners; i++) {
            int mine = i;
            Thread thread = new Thread(() -> {
                SplittableRandom chance = new SplittableRandom(mine);
                boolean more = true;
                while (more) {
                    synchronized (next) { // only one thread runs the core at a time
                        int slot = next.incrementAndGet();
                        more = slot <= slots;
                        if (more) {
                            applyWorker.enqueue(List.of(slot(slot, slot % 1_000)), true);
                        }
                    }
                    if (chance.nextInt(50) == 0) {
                        applyWorker.put(new ApplyTask.StatusLookup(1, OWN, BOOT, 1));
                    }
                    applyWorker.tryApplyHere();
                }
            });
            lent.add(thread);
            thread.start();
        }
        for (Thread thread : lent) {
            thread.join();
        }
        eventually("applied", () -> machine.count == slots - 1);
        end();
        assertEquals(
                LongStream.rangeClosed(2, slots)
                        .map(slot -> slot % 1_000)
                        .boxed()
                        .toList(),
                machine.sequences);
    }

    @Test
    void slowStateMachineRunsOnTheApplyThreadUntilItIsFastAgain() throws Exception {
        start();
        machine.onApply = entry -> {
            long until = System.nanoTime() + 100 * ApplyWorker.FAST_BATCH_NANOS_MAX;
            while (System.nanoTime() < until) {
                Thread.onSpinWait();
            }
        };
        turn(slot(2, 1));
        assertSame(Thread.currentThread(), machine.lastBy, "it counts as fast until it is measured");
        machine.onApply = entry -> {};
        turn(slot(3, 1));
        eventually("applied", () -> machine.count == 2);
        assertSame(applyThread, machine.lastBy);
        int slot = 4;
        while (machine.lastBy != Thread.currentThread()) {
            int before = machine.count;
            turn(slot(slot++, 1));
            eventually("applied", () -> machine.count == before + 1);
        }
        assertTrue(slot >= 4 + LatencyTracker.FAST_SCORE - 1, "after " + slot);
    }

    @Test
    void exceptionOnABorrowedThreadStopsTheNodeBeforeTheNextSlot() throws Exception {
        start();
        IllegalStateException bug = new IllegalStateException("a bug");
        machine.onApply = entry -> {
            throw bug;
        };
        turn(slot(2, 1));
        StopSignal.Stop reason = stop.reason();
        assertNotNull(reason);
        assertTrue(reason.reason().contains("slot 2 is not applied"), reason.reason());
        machine.onApply = entry -> {};
        turn(slot(3, 1));
        applyWorker.close();
        applyThread.join();
        assertEquals(0, machine.count);
    }

    /** The node must not report its end while a borrowed thread is still in the state machine. */
    @Test
    void applyThreadWaitsForABorrowedThreadBeforeItEnds() throws Exception {
        start();
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch goesOn = new CountDownLatch(1);
        machine.onApply = entry -> {
            inside.countDown();
            try {
                assertTrue(goesOn.await(30, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        };
        Thread lent = new Thread(() -> turn(slot(2, 1)));
        lent.start();
        assertTrue(inside.await(30, TimeUnit.SECONDS));
        stop.close();
        applyWorker.close();
        eventually("it waits for the borrowed thread", () -> applyThread.getState() == Thread.State.WAITING);
        assertTrue(applyThread.isAlive());
        goesOn.countDown();
        lent.join();
        applyThread.join();
        assertEquals(1, machine.count);
        turn(slot(3, 1));
        assertEquals(1, machine.count, "nothing is applied after the end");
        assertNotSame(applyThread, machine.lastBy);
    }
}
