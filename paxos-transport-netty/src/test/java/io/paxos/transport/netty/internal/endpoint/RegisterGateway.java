// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.internal.facade.ReadReceiver;
import io.paxos.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;

/** A node whose state is one text. It answers every query with that text, on the calling thread. */
public final class RegisterGateway extends SilentGateway {
    public final List<LongConsumer> observers = new CopyOnWriteArrayList<>();
    public final List<ReadLevel> reads = new CopyOnWriteArrayList<>();
    public volatile boolean reportsSlots = true;
    public volatile ReadRefusal refusal;

    private long slot = 1;
    private String text = "first";

    public synchronized void set(long newSlot, String newText) {
        slot = newSlot;
        text = newText;
        observers.forEach(observer -> observer.accept(newSlot));
    }

    @Override
    public synchronized void read(ReadLevel level, List<byte[]> queries, long timeoutMillis, ReadReceiver receiver) {
        reads.add(level);
        for (int i = 0; i < queries.size(); i++) {
            ReadRefusal reason = refusal;
            if (reason == null) {
                receiver.answered(i, text.getBytes(StandardCharsets.US_ASCII), slot, 0);
            } else {
                receiver.refused(i, reason, "planted");
            }
        }
    }

    @Override
    public Optional<Runnable> watchApplied(LongConsumer watcher) {
        if (!reportsSlots) {
            return Optional.empty();
        }
        observers.add(watcher);
        return Optional.of(() -> observers.remove(watcher));
    }

    @Override
    public Optional<NodeId> leader() {
        return Optional.of(node());
    }
}
