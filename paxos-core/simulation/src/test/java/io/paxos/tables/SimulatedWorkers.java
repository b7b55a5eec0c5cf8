// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.queue.LeasedItem;
import io.paxos.internal.tables.queue.NodeOrder;
import io.paxos.internal.tables.queue.QueueDispatcher;
import io.paxos.internal.tables.queue.QueueStep;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StateCapture;
import java.util.SplittableRandom;

/** The workers of one simulated process. It gives the production dispatcher virtual time, and a wrong clock. */
final class SimulatedWorkers {
    static final long SKEW_MICROS_MAX = 700_000;

    private static final long TICK_MICROS = 25_000;
    private static final long TABLE = RowKeys.tableOf(QueueRun.QUEUE.keys().prefix());

    final SimulatedTables tables;

    private final QueueRun run;
    private final QueueDispatcher dispatcher;
    private final NodeOrder order;
    private final long skewMicros;

    private long seenVersion = -1;

    SimulatedWorkers(QueueRun run, SimulatedTables tables, SplittableRandom random) {
        this.run = run;
        this.tables = tables;
        this.order = new NodeOrder(random.nextInt(3), 3);
        this.skewMicros = random.nextBoolean() ? 0 : random.nextLong(-SKEW_MICROS_MAX, SKEW_MICROS_MAX);
        this.dispatcher = new QueueDispatcher(
                QueueRun.QUEUE,
                QueueRun.POLICY,
                random.nextInt(1, 4),
                random.split(),
                () -> run.nowMicros() + skewMicros);
        tick();
    }

    void close() {
        dispatcher.close();
    }

    private void tick() {
        long version = tables.replica().changeVersionOf(TABLE);
        if (version != seenVersion) {
            seenVersion = version;
            dispatcher.onChange();
        }
        advance();
        if (!dispatcher.isDrained()) {
            tables.after(TICK_MICROS, this::tick);
        }
    }

    private void advance() {
        long nowMicros = run.nowMicros();
        for (LeasedItem next = dispatcher.take(nowMicros); next != null; next = dispatcher.take(nowMicros)) {
            LeasedItem claimed = next;
            tables.after(run.onDelivery(claimed, nowMicros + skewMicros), () -> {
                dispatcher.onHandled(claimed, run.onHandled(claimed), run.nowMicros());
                advance();
            });
        }
        if (dispatcher.nextPollMicros() <= nowMicros) {
            QueueDispatcher.ItemSearch search = dispatcher.prepare(order, nowMicros);
            if (search != null) {
                StateCapture state = tables.replica().capture();
                search.runIn(state);
                tables.replica().discard(state);
            }
            dispatcher.poll(search, nowMicros).forEach(this::submit);
        }
    }

    private void submit(QueueStep step) {
        tables.submit(step::run, 2_000, end -> {
            if (end instanceof CallEnd.Threw threw && !QueueDispatcher.isTooLarge(end)) {
                run.onStepThrew(threw.thrown());
            }
            dispatcher.onEnd(step, end, run.nowMicros());
            tables.after(1, this::advance);
        });
    }
}
