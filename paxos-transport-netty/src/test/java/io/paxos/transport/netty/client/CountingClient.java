// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.answer;
import static io.paxos.transport.netty.client.SocketHosts.bytesOf;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps commands in flight to some groups, and checks that each takes effect once, in order and in its own group. */
final class CountingClient implements AutoCloseable {
    private static final int IN_FLIGHT = 8;

    private final AtomicLong rounds = new AtomicLong();
    private final CompletableFuture<Void> ended;
    private volatile boolean isStopping;

    /** No other client may write to the groups. */
    CountingClient(PaxosClient client, int... groups) {
        ended = CompletableFuture.runAsync(() -> count(client, groups), task -> new Thread(task, "counting").start());
    }

    private void count(PaxosClient client, int[] groups) {
        while (!isStopping) {
            List<CompletableFuture<byte[]>> results = new ArrayList<>();
            for (int i = 0; i < IN_FLIGHT * groups.length; i++) {
                results.add(client.log(groups[i % groups.length]).submit(bytesOf(1)));
            }
            for (int i = 0; i < results.size(); i++) {
                long sum = rounds.get() * IN_FLIGHT + i / groups.length + 1;
                assertEquals(
                        answer(groups[i % groups.length], sum),
                        numberOf(results.get(i).join()));
            }
            rounds.incrementAndGet();
        }
    }

    /** Waits until each group has answered commands that were submitted after this call. */
    void awaitProgress() {
        long goal = rounds.get() + 2;
        until("the groups answer", () -> rounds.get() >= goal || ended.isDone());
        if (ended.isDone()) {
            fail("the counting has ended"); // close() reports the cause
        }
    }

    @Override
    public void close() {
        isStopping = true;
        ended.join();
    }
}
