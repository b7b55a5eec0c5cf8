// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import io.paxos.Outcome;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.PendingBatch;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.batch.UpdateBatcher;
import io.paxos.internal.tables.batch.UpdateCall;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** A queue on a real replica, whose updates commit at once. */
final class QueueFixture {
    final TableReplica replica = new TableReplica(1 << 30);
    final QueueRows queue = new QueueRows("mails", null);

    private long lastSerial;

    CallEnd update(Function<UpdateAttempt, Object> function) {
        return update(1, function, List.of(() -> {}));
    }

    /** Runs the function once for each rival, which commits between that run and its command. */
    CallEnd update(int node, Function<UpdateAttempt, Object> function, List<Runnable> rivals) {
        var batcher = new UpdateBatcher(1 << 20);
        var call = new UpdateCall(1_000, false) {
            @Override
            protected Object run(UpdateAttempt rows) {
                return function.apply(rows);
            }
        };
        batcher.add(call);
        rivals.forEach(rival -> runOnce(batcher, node, rival));
        return call.end();
    }

    private void runOnce(UpdateBatcher batcher, int node, Runnable rival) {
        batcher.prepare();
        batcher.open(replica.capture(), 0);
        UpdateAttempt attempt = batcher.next(0);
        attempt.run();
        batcher.finish(attempt);
        PendingBatch batch = batcher.close();
        rival.run();
        if (batch != null) {
            var position = new Position(1, 0);
            byte[] command = batch.encode(new BatchSender(node, 1 << 28, 1_000));
            batcher.onOutcome(
                    batch, new Outcome.Done(replica.apply(new Entry(position, 0, SessionId.NONE, command)), position));
        }
    }

    void enqueue(ItemPlace.Section section, long micros, String id, byte[] value) {
        var item = StoredItem.of(new ItemPlace(section, micros, id), new UUID(0, ++lastSerial), value);
        update(rows -> {
            queue.enqueue(rows, item);
            return true;
        });
    }

    QueueCounts countsAt(long dayMicros) {
        return QueueCounts.of(replica.capture(), queue.keys(), dayMicros, (_, _) -> {});
    }
}
