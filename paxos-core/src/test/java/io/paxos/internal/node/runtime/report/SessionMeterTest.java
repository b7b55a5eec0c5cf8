// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Counting and timing the commands of a remote session, in virtual time. */
class SessionMeterTest {

    private long nowNanos;
    private final TimingObservers observers = new TimingObservers("n1", new TaskHealth(System::nanoTime));
    private final CommandMeter meter = new CommandMeter(new NodeClock(() -> nowNanos), observers);
    private final SessionMeter session = new SessionMeter(meter);

    private void submit(long first, long last) {
        List<Command> commands = LongStream.rangeClosed(first, last)
                .mapToObj(
                        sequence -> new Command(Command.Kind.COMMAND, new SessionId(0, 9), 1, sequence, 1, new byte[0]))
                .toList();
        session.onSubmitted(commands, 0, commands.size(), nowNanos);
        nowNanos += 10;
    }

    private void answer(long sequence, SessionResult.Status status) {
        session.onResults(List.of(new SessionResult(sequence, status, new Position(1, 0), new byte[0])));
    }

    @Test
    void aResentCommandIsTimedFromItsFirstArrival() {
        List<String> answers = new ArrayList<>();
        observers.add((measurement, nanos, commands) -> answers.add(commands + " after " + nanos));
        submit(2, 4);
        submit(3, 6);
        answer(5, SessionResult.Status.APPLIED);
        assertEquals(List.of("3 after 20", "1 after 10"), answers);
        assertEquals(4, meter.done());
        assertEquals(1, meter.remoteWaiting());
    }

    @Test
    void commandsThatWentThroughAnotherNodeAreNotCounted() {
        answer(2, SessionResult.Status.APPLIED);
        submit(2, 2);
        assertEquals(0, meter.done() + meter.remoteWaiting());
    }

    @Test
    void expiryAndDetachmentEndAllOpenCommands() {
        submit(2, 3);
        answer(2, SessionResult.Status.EXPIRED);
        LongStream.range(4, 1_004).forEach(sequence -> submit(sequence, sequence));
        session.onDetached();
        submit(1_004, 1_004);
        assertEquals(2, meter.refused());
        assertEquals(1_000, meter.unknown());
        assertEquals(0, meter.remoteWaiting());
    }

    @Test
    void aDeclinedCommandCountsAsRefused() {
        submit(2, 4);
        answer(3, SessionResult.Status.DECLINED);
        answer(4, SessionResult.Status.APPLIED);

        assertEquals(2, meter.done());
        assertEquals(1, meter.refused());
        assertEquals(0, meter.remoteWaiting());
    }
}
