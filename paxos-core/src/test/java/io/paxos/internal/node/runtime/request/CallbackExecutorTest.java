// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.driver.RecordLog;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.runtime.FaultyParts;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.node.runtime.ThreadSource;
import io.paxos.internal.node.runtime.report.CommandMeter;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.TimingObservers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallbackExecutorTest {

    private final List<String> completed = new ArrayList<>();

    private static CallbackExecutor callbacks(int backlogMax) {
        return new CallbackExecutor(
                "n1",
                CallbackDispatcher.INLINE,
                backlogMax,
                new FaultyParts(1, new RecordLog(), 1),
                new StopSignal(),
                ThreadSource.OWN,
                new TaskHealth(System::nanoTime));
    }

    @Test
    void aFullBacklogRefusesOnlyReadsThatCompleteAFuture() {
        assertNotNull(new OpenReads(10, callbacks(1)).open(new UnusedReader(), true));
        OpenReads full = new OpenReads(10, callbacks(0));
        assertNull(full.open(new UnusedReader(), true));
        assertNotNull(full.open(new UnusedReader(), false));
    }

    @Test
    void aLookupReturnsItsShareOfTheHeap() {
        OpenReads reads = new OpenReads(10, callbacks(1));

        for (long bytes = 0; bytes <= HeapBudget.BYTES_MAX; bytes += HeapBudget.CALL_BYTES) {
            var lookup = reads.tryCount(outcome -> {});
            assertNotNull(lookup);
            lookup.complete(NodeOutcomes.CLOSED);
        }
    }

    @Test
    void everySubmissionCompletesOnce() {
        OpenSubmissions open = new OpenSubmissions(
                callbacks(2),
                new CommandMeter(new NodeClock(), new TimingObservers("n1", new TaskHealth(System::nanoTime))),
                () -> {});
        open.open(new byte[0], outcome -> completed.add("a")).complete(NodeOutcomes.NO_LEADER);
        OpenSubmissions.Ticket late = open.open(new byte[0], outcome -> completed.add("b"));
        open.completeAll(command -> NodeOutcomes.CLOSED);
        late.complete(NodeOutcomes.NO_LEADER);
        assertEquals(List.of("a", "b"), completed);
    }

    @Test
    void aResultThatWaitsForTheStatusIsDeliveredWhenTheNodeStops() {
        CallbackExecutor callbacks = callbacks(2);
        callbacks.runAfterStatus(() -> completed.add("a"));
        assertEquals(List.of(), completed);
        callbacks.runRemaining();
        assertEquals(List.of("a"), completed);
    }

    private static final class UnusedReader implements ReadTask.Reader {
        @Override
        public void read() {}

        @Override
        public void answered(long slot, long ageMillis) {}

        @Override
        public void failed(ReadFailure failure) {}
    }
}
