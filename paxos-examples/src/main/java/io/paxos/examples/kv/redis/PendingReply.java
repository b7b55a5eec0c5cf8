// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static io.paxos.internal.base.Checks.checkPresent;

import io.netty.buffer.ByteBuf;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a connection's reply queue: one request, and its reply once that is known. It charges the reply to the
 * connection's {@link ReplyBudget}, and to its share of the memory for all clients.
 *
 * <p>The event loop owns the fields without a modifier. Any thread may call the methods.
 */
sealed class PendingReply implements KvLog.ReadGate permits ReadRun {

    /** Marks a request that did not run because memory was short. The connection repeats the request later. */
    static final byte[] DEFERRED = {};

    /** The number of replies that are not written yet. Only a {@link ReadRun} has several. */
    int unwritten;

    /** The size of the request for the limit of its connection. */
    int requestBytes;

    /** The estimated memory of the request and of this entry. */
    int memoryBytes;

    boolean resp3;

    /** False if the client suppressed this reply with {@code CLIENT REPLY}. */
    boolean wanted;

    Runnable request = () -> {};

    /** See {@link Action.Merged}. */
    UnaryOperator<byte[]> merge = UnaryOperator.identity();

    final ReplyBudget budget;
    final MemoryAccount memory;

    // Guarded by this.
    private boolean ignoresBudget;
    private int budgetBytes;
    private int accountBytes;

    private volatile boolean deferred;
    private volatile byte @Nullable [] reply;

    PendingReply(ReplyBudget budget, MemoryAccount memory) {
        this.budget = budget;
        this.memory = memory;
    }

    /** Runs on the apply thread. The node may call it again, or after the read has timed out. */
    @Override
    public byte[] read(Supplier<byte[]> storeRead) {
        if (!mayRead(true)) {
            return DEFERRED;
        }
        byte[] result = storeRead.get();
        synchronized (this) {
            if (reply != null || !tryReserve(result.length)) {
                return DEFERRED;
            }
            chargeBudget(result.length);
        }
        return result;
    }

    /**
     * Returns whether the budget admits a read. A read that already timed out must not close the budget.
     *
     * @param isFirst whether it is the first read of an attempt; only that one may exceed the budget
     */
    synchronized boolean mayRead(boolean isFirst) {
        return reply == null && ((ignoresBudget && isFirst) || budget.admitOrClose());
    }

    @Override
    public Object client() {
        return budget;
    }

    /** Reserves memory for the reply. If there is none, no later request starts until this one is repeated. */
    synchronized boolean tryReserve(int bytes) {
        memory.release(accountBytes);
        boolean fits = tryAdd(bytes);
        accountBytes = fits ? bytes : 0;
        return fits;
    }

    /** Like {@link #tryReserve}, but the caller releases the bytes. */
    boolean tryAdd(int bytes) {
        boolean fits = memory.tryAdd(bytes);
        if (!fits) {
            budget.close();
        }
        return fits;
    }

    /** Records the outcome of a request to the node: a reply, a failure, or a deferred read. */
    @SuppressWarnings("ReferenceEquality") // The marker is one instance.
    void complete(byte @Nullable [] bytes, @Nullable Throwable failure) {
        if (bytes == DEFERRED) {
            defer();
        } else {
            answer(bytes != null ? bytes : LogErrors.replyToWrite(failure));
        }
    }

    /** Sets the reply. */
    synchronized void answer(byte[] bytes) {
        charge(bytes.length);
        reply = bytes;
    }

    synchronized void defer() {
        charge(0);
        deferred = true;
    }

    /**
     * Prepares a deferred request for its repetition. Returns false if the request is not deferred.
     *
     * @param ignoringBudget whether the read runs even if the connection's budget is used up
     */
    synchronized boolean undefer(boolean ignoringBudget) {
        if (!deferred) {
            return false;
        }
        deferred = false;
        ignoresBudget = ignoringBudget;
        return true;
    }

    boolean isReady() {
        return reply != null;
    }

    /** Appends the next reply to the output, and releases its memory. */
    synchronized void writeNext(ByteBuf out, Refusals refusals) {
        charge(0);
        write(merge.apply(checkPresent(reply, "the reply is not ready")), out, refusals);
    }

    void write(byte[] bytes, ByteBuf out, Refusals refusals) {
        if (bytes[0] == '-') {
            refusals.onError(bytes);
        }
        if (wanted) {
            out.writeBytes(resp3 ? RespReply.toResp3(bytes) : bytes);
        }
    }

    private void charge(int bytes) {
        chargeBudget(bytes);
        if (bytes != accountBytes) {
            memory.release(accountBytes);
            memory.add(bytes);
            accountBytes = bytes;
        }
    }

    private void chargeBudget(int bytes) {
        if (bytes != budgetBytes) {
            budget.charge(bytes - budgetBytes);
            budgetBytes = bytes;
        }
    }
}
