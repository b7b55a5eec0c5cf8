// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.paxos.internal.base.jvm.Pass;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RelayThreadTest implements RelayThread.Work {
    private final RelayThread relay = new RelayThread("n1", this);
    private final CompletableFuture<Thread> timerRun = new CompletableFuture<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private long dueMillis = Long.MAX_VALUE;

    @Override
    public long run(long nowMillis) {
        if (nowMillis >= dueMillis) {
            dueMillis = Long.MAX_VALUE;
            timerRun.complete(Thread.currentThread());
        }
        return dueMillis;
    }

    @Override
    public void close() {
        closed.complete(null);
    }

    @Override
    public void onFailure(Throwable thrown) {
        failure.complete(thrown);
    }

    @BeforeEach
    void awaitIdleThread() {
        CompletableFuture<Thread> started = new CompletableFuture<>();
        relay.execute(() -> started.complete(Thread.currentThread()));
        while (started.join().getState() != Thread.State.TIMED_WAITING) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    @AfterEach
    void closeRelay() {
        relay.close();
        closed.join();
    }

    @Test
    void aProducerRunsAnIdleRelayAtTheEndOfItsPass() {
        CompletableFuture<Thread> runner = new CompletableFuture<>();
        Pass pass = Pass.ofCurrentThread();

        pass.begin();
        relay.execute(() -> runner.complete(Thread.currentThread()));
        assertFalse(runner.isDone());
        pass.end();

        assertSame(Thread.currentThread(), runner.getNow(null));
    }

    @Test
    void theThreadKeepsATimerThatAProducerHasSet() {
        relay.executeAndRun(() -> dueMillis = RelayThread.nowMillis() + 200);

        assertEquals("paxos-n1-relay", timerRun.join().getName());
    }

    @Test
    void theThreadRunsTheInputsThatAreTooManyForAProducerInOrder() {
        List<Integer> order = new ArrayList<>();
        CompletableFuture<Thread> last = new CompletableFuture<>();

        relay.executeAndRun(() -> {
            IntStream.range(0, 1_000).forEach(number -> relay.execute(() -> order.add(number)));
            relay.execute(() -> last.complete(Thread.currentThread()));
        });

        assertNotEquals(Thread.currentThread(), last.join());
        assertEquals(IntStream.range(0, 1_000).boxed().toList(), order);
    }

    @Test
    void aFailureOnAProducersThreadEndsTheRelayAndSparesTheProducer() {
        var planted = new IllegalStateException("planted");

        relay.executeAndRun(() -> {
            throw planted;
        });

        assertSame(planted, failure.join());
        closed.join();
    }
}
