// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.time.ReadTime;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Which state a read at a time may use. Slot 1 has the time 100, and slot 2 the time 200. */
public class TimedReadsTest {

    public static class Historic implements Application {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public long historyMicros() {
            return 1_000;
        }

        @Override
        public Consumer<Runnable> keep() {
            return Runnable::run;
        }
    }

    public static final class Outcome implements ReadTask.Reader {
        public String text = "";

        public ReadTask taskAt(ReadTask.Kind kind, long micros) {
            return new ReadTask(kind, 0, 0, 1_000, this, new ReadTime(micros, false));
        }

        @Override
        public void read() {}

        @Override
        public void answered(long slot, long ageMillis) {
            text = "slot " + slot;
        }

        @Override
        public void failed(ReadFailure failure) {
            text = failure.kind().name();
        }
    }

    private final GroupTables tables = new GroupTables();
    private final LogApplier log = Appliers.of(new Historic(), new SessionId(1, 1), 1);
    private final TimedReads reads = new TimedReads(new Historic(), tables, new Exchange(false).reads());

    private void skip(long slot) {
        Appliers.skipTo(log, slot, 100 * slot);
    }

    private void apply(long slot) {
        skip(slot);
        reads.onApplied(log);
    }

    private String read(ReadTask.Kind kind, long micros, long stateSlot) {
        Outcome outcome = new Outcome();
        reads.run(outcome.taskAt(kind, micros), log, stateSlot);
        return outcome.text;
    }

    @Test
    void aLinearizableReadUsesNoHistoryBecauseThatCouldLackAnAcknowledgedWrite() {
        apply(1);
        apply(2);

        assertEquals("slot 1", read(ReadTask.Kind.AT_LEAST, 150, 2));
        assertEquals("TIME_PASSED", read(ReadTask.Kind.LINEARIZABLE, 150, 2));
    }

    @Test
    void aStoreThatIsAheadOfItsReplayHasPassedTheTime() {
        skip(2);

        assertEquals("slot 2", read(ReadTask.Kind.AT_LEAST, 200, 2));
        assertEquals("TIME_PASSED", read(ReadTask.Kind.AT_LEAST, 200, 3));
    }

    @Test
    void aSplitEndsTheHistoryAndLocksTheWholeGroup() {
        apply(1);
        tables.range = new GroupRange(1, new HashSlotRange(0, 10), 5, false);
        apply(2);

        assertEquals("TIME_PASSED", read(ReadTask.Kind.AT_LEAST, 150, 2));
        assertEquals("LOCKED_AT_TIME", read(ReadTask.Kind.AT_LEAST, 200, 2));
    }

    @Test
    void aChildCannotBeReadAtATimeBeforeItsFork() throws IOException {
        apply(2);

        byte[] sections = tables.encodeForChild(GroupRange.settled(1, new HashSlotRange(5, 5)));
        LogApplier child = Appliers.of(new Historic(), new SessionId(2, 1), 1);
        child.snapshots().beginOldCluster(log.state().tables().encodeForNewLog(sections), 0);
        Outcome outcome = new Outcome();
        reads.run(
                outcome.taskAt(ReadTask.Kind.AT_LEAST, 150),
                child,
                child.state().stateSlot());

        assertEquals("TIME_PASSED", outcome.text);
    }

    @Test
    void aPartOfAJointReadFailsOnlyAfterTheSplitHasEnded() {
        tables.range = new GroupRange(1, new HashSlotRange(0, 10), 5, false);
        apply(1);
        Outcome outcome = new Outcome();

        var delayed = reads.run(outcome.taskAt(ReadTask.Kind.LINEARIZABLE, 100), log, 1);
        assertEquals("", outcome.text);
        apply(2);
        delayed = delayed.retry();
        assertEquals("", outcome.text);

        tables.range = GroupRange.settled(2, new HashSlotRange(0, 5));
        assertNull(delayed.retry());
        assertEquals("LOCKED_AT_TIME", outcome.text);
    }
}
