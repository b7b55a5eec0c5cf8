// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.buffer.ByteBuf;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive reads of one connection. They are one request to the node, and one entry of the reply queue.
 * <pre>
 *   0 ── written ──▶ sent ── ready ──▶ confirmed ── in this attempt ──▶ results.size()
 * </pre>
 *
 * <p>Each read passes the budgets on its own. If one is deferred, the earlier replies can leave, and the connection
 * repeats the remainder. If an attempt fails, each of its reads gets the error.
 *
 * <p>The result of a {@code GET} is the stored array, which never changes. So the value is copied only into the output.
 */
public final class ReadRun extends PendingReply {

    /** Maximum number of reads in a run. */
    static final int READS_MAX = 64;

    /** The outcome of an attempt whose results count. */
    private static final byte[] EXECUTED = {'+'};

    /** The event loop adds reads until the run starts. */
    final List<KvCommand> commands = new ArrayList<>();

    // Guarded by this.
    private final List<byte @Nullable []> results = new ArrayList<>();
    private int confirmed;
    private int sent;

    ReadRun(ReplyBudget budget, MemoryAccount memory) {
        super(budget, memory);
    }

    /**
     * Executes the unanswered reads in order, until one is deferred. Runs on the apply thread. The node may call it
     * again, or after the attempt has timed out.
     *
     * @param store returns the value or null for a {@code GET}, and the reply for any other read
     * @return the outcome for the future of the request
     */
    public byte[] readAll(Function<KvCommand, byte @Nullable []> store) {
        int first = dropUnconfirmed();
        int next = first;
        while (next < commands.size() && mayRead(next == first) && tryKeep(store.apply(commands.get(next)))) {
            next++;
        }
        return EXECUTED;
    }

    @Override
    public synchronized int count() {
        return commands.size() - confirmed;
    }

    /** Returns the number of reads that the attempt in flight has executed. */
    public synchronized int executed() {
        return results.size() - confirmed;
    }

    private synchronized boolean tryKeep(byte @Nullable [] result) {
        if (super.isReady() || !tryAdd(lengthOf(result))) {
            return false;
        }
        budget.charge(lengthOf(result));
        return results.add(result);
    }

    /** Returns the index of the first unanswered read. */
    private synchronized int dropUnconfirmed() {
        while (results.size() > confirmed) {
            release(results.remove(results.size() - 1));
        }
        return confirmed;
    }

    private void release(byte @Nullable [] result) {
        memory.release(lengthOf(result));
        budget.charge(-lengthOf(result));
    }

    private static int lengthOf(byte @Nullable [] result) {
        return result == null ? 0 : result.length;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The marker is one instance.
    synchronized void complete(byte @Nullable [] bytes, @Nullable Throwable failure) {
        confirmed = bytes == EXECUTED ? results.size() : dropUnconfirmed();
        if (confirmed < commands.size()) {
            super.complete(bytes == EXECUTED ? DEFERRED : bytes, failure);
        }
    }

    @Override
    synchronized boolean isReady() {
        return sent < confirmed || super.isReady();
    }

    @Override
    synchronized void writeNext(ByteBuf out, Refusals refusals) {
        if (sent == confirmed) {
            super.writeNext(out, refusals); // the error
            return;
        }
        byte[] result = results.set(sent, null);
        release(result);
        if (commands.get(sent++).operation() == Operation.GET && result != null) {
            RespReply.writeBulk(result, out);
        } else {
            write(result == null ? RespReply.bulk(result) : result, out, refusals);
        }
    }
}
