// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.runtime.SnapshotWorkerTest;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.node.runtime.ThreadSource;
import io.paxos.internal.node.runtime.report.CommandMeter;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.work.VolumeShare;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class OpenSubmissionsTest {

    private static final CommandOutcome DONE = new CommandOutcome.ResultGone(null);

    private final List<String> events = new CopyOnWriteArrayList<>();
    private CallbackExecutor callbacks;
    private OpenSubmissions submissions;

    private void create(@Nullable Executor executor) {
        var listener = new SnapshotWorkerTest.NodeListenerOfNothing();
        callbacks = new CallbackExecutor(
                "n1", executor, 100, listener, new StopSignal(), ThreadSource.OWN, new TaskHealth(System::nanoTime));
        CommandMeter meter = new NodeInstruments("n1", new NodeClock(), 20, new VolumeShare.Usage()).commands();
        submissions = new OpenSubmissions(callbacks, meter, () -> events.add("core"));
    }

    @AfterEach
    void endThreads() {
        callbacks.runRemaining();
    }

    private OpenSubmissions.Ticket open(String name) {
        return submissions.open(
                new byte[0],
                outcome -> events.add(name
                        + (outcome.equals(DONE) ? " done" : " closed")
                        + (submissions.willRunCore() ? ", defers" : "")));
    }

    private void answerInOneIteration(OpenSubmissions.Ticket... tickets) {
        submissions.beginIteration();
        for (OpenSubmissions.Ticket ticket : tickets) {
            ticket.complete(DONE);
        }
        submissions.endIteration();
    }

    @Test
    void theCallbackThreadRunsTheCoreAfterTheCallbacksOfAnIteration() {
        create(null);
        answerInOneIteration(open("a"), open("b"));
        eventually("the core runs", () -> events.contains("core"));
        assertEquals(List.of("a done, defers", "b done, defers", "core"), events);
        assertFalse(submissions.willRunCore());
    }

    @Test
    void aBlockedCallbackDoesNotKeepTheCoreFromRunning() {
        create(null);
        CountDownLatch release = new CountDownLatch(1);
        answerInOneIteration(submissions.open(new byte[0], outcome -> {
            try {
                release.await();
            } catch (InterruptedException never) {
                throw new AssertionError(never);
            }
            events.add("defers: " + submissions.willRunCore());
        }));
        eventually("another thread runs the core", () -> events.contains("core"));
        release.countDown();
        eventually("the callback ends", () -> events.size() == 2);
        assertEquals(List.of("core", "defers: false"), events);
    }

    @Test
    void theApplicationsExecutorNeverRunsTheCore() {
        create(Runnable::run);
        answerInOneIteration(open("a"));
        answerInOneIteration(open("b"));
        eventually("both end", () -> events.contains("b done"));
        assertEquals(List.of("a done", "b done"), events);
    }

    @Test
    void theShutdownCompletesEveryOpenCommandOnceAndInOrder() {
        create(CallbackDispatcher.INLINE);
        open("a");
        OpenSubmissions.Ticket middle = open("b");
        open("c");
        OpenSubmissions.Ticket last = open("d");
        answerInOneIteration(middle, last, middle);
        assertEquals(2, submissions.size());
        submissions.completeAll(command -> NodeOutcomes.CLOSED);
        middle.complete(NodeOutcomes.CLOSED);
        assertEquals(List.of("b done", "d done", "a closed", "c closed"), events);
        assertEquals(0, submissions.size());
    }

    @Test
    void theShutdownCompletesACommandThatAHangingIterationHasAnswered() throws InterruptedException {
        create(CallbackDispatcher.INLINE);
        submissions.beginIteration();
        open("a").complete(DONE);
        Thread shutdown = new Thread(() -> submissions.completeAll(command -> NodeOutcomes.CLOSED));
        shutdown.start();
        shutdown.join();
        submissions.endIteration();
        assertEquals(List.of("a closed"), events);
    }
}
