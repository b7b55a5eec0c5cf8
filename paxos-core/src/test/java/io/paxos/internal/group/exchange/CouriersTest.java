// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static io.paxos.internal.group.exchange.ScriptedGroup.commands;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.host.courier.CourierPorts;
import io.paxos.internal.host.courier.CourierSource;
import io.paxos.internal.host.courier.Couriers;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The courier of group 1, while all other groups are down. */
@Timeout(30)
class CouriersTest {

    private static final long TIMEOUT_MILLIS = 1_000;

    private record Timer(long dueMillis, Runnable action) {}

    private final ScriptedGroup one = new ScriptedGroup();
    private final Exchange exchange = new Exchange(true);
    private final Couriers couriers = new Couriers(new Host(), TIMEOUT_MILLIS);
    private final List<Timer> timers = new ArrayList<>();
    private boolean isFollower;

    private byte[] log(ExchangeCommand command) {
        byte[] result = one.log(command);
        exchange.publish(one.tables, one.slot, one.timeMillis);
        return result;
    }

    private Position begin(String own) {
        log(new Submission(List.of(new Part(1, commands(own)), new Part(2, commands("2 b"))), null, false));
        return new Position(one.slot, 0);
    }

    private void runFor(long millis) {
        for (long endMillis = one.timeMillis + millis; one.timeMillis < endMillis; one.timeMillis += 10) {
            List<Timer> due = timers.stream()
                    .filter(timer -> timer.dueMillis <= one.timeMillis)
                    .toList();
            timers.removeAll(due);
            due.forEach(timer -> timer.action.run());
            couriers.run(one.timeMillis);
        }
    }

    @Test
    void aVoteTimesOutWhileAnEarlierCommitWaitsForTheSameGroup() {
        exchange.setCourier(() -> couriers.wake(1));
        Position decided = begin("1 a");
        log(new Replies(2, List.of(new Answer(decided, Step.PREPARE, TransactionReply.of(Status.PREPARED)))));
        runFor(6 * TIMEOUT_MILLIS);

        Position later = begin("3 a");
        runFor(6 * TIMEOUT_MILLIS);

        assertEquals(List.of(), one.tables.locks.all());
        assertEquals(
                Status.UNREACHABLE, one.tables.coordinator().outcomeOf(later).status());
        assertNull(one.tables.coordinator().outcomeOf(decided));
    }

    @Test
    void aFollowerWhoseWorkEndsDuringARunStillNoticesLaterWork() throws InterruptedException {
        isFollower = true;
        AtomicBoolean isWoken = new AtomicBoolean();
        exchange.setCourier(() -> isWoken.set(true));
        begin("1 a");
        couriers.wake(1);
        Thread relay = new Thread(() -> couriers.run(0));
        synchronized (one.tables.coordinator()) {
            relay.start();
            while (relay.getState() != Thread.State.BLOCKED) { // It has read the tables with work.
                Thread.onSpinWait();
            }
            one.tables = new ExchangeTables(0, ExchangeLimits.STANDARD);
            exchange.publish(one.tables, one.slot, 0);
        }
        relay.join();
        runFor(TIMEOUT_MILLIS);
        isWoken.set(false);

        begin("1 b");

        assertTrue(isWoken.get());
    }

    private final class Host implements CourierPorts, CourierSource {

        @Override
        public void submit(int group, byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
            if (group == 1) {
                var command = new Command(Command.Kind.EXCHANGE, new SessionId(0, 1), 1, 2, 0, payload);
                timers.add(new Timer(
                        one.timeMillis,
                        () -> completion.accept(new CommandOutcome.Applied(
                                log(ExchangeCodec.decode(command)), new Position(one.slot, 0)))));
            } else {
                var refusal = new CommandOutcome.Refused(CommandOutcome.Reason.NO_LEADER, "the group is down");
                timers.add(new Timer(one.timeMillis + timeoutMillis, () -> completion.accept(refusal)));
            }
        }

        @Override
        public Placement placement() {
            return Placement.EMPTY;
        }

        @Override
        public void confirmPlacement(Consumer<Boolean> result) {
            throw new AssertionError("only messages need a confirmed placement");
        }

        @Override
        public int ownerOf(int hashSlot) {
            return 0;
        }

        @Override
        public boolean allowsVersion2() {
            return false;
        }

        @Override
        public void awaitTurn(int group, QueuedRequest request, Runnable action) {
            throw new AssertionError("version 1 queues no request");
        }

        @Override
        public boolean ensureEnabled() {
            return true;
        }

        @Override
        public CourierSource source(int group) {
            return this;
        }

        @Override
        public Exchange exchange() {
            return exchange;
        }

        @Override
        public boolean isOutdated() {
            return false;
        }

        @Override
        public boolean isStandby() {
            return isFollower;
        }

        @Override
        public int commandBytesMax() {
            return 1 << 20;
        }
    }
}
