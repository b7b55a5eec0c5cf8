// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.examples.kv.node.LogErrors;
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
final class PendingReply implements KvLog.ReadGate {

    /** Marks a request that did not run because memory was short. The connection repeats the request later. */
    private static final byte[] DEFERRED = {};

    /** The size of the request for the limit of its connection. */
    int requestBytes;

    /** The estimated memory of the request and of this entry. */
    int memoryBytes = MemoryAccount.REQUEST_BYTES;

    boolean resp3;

    /** False if the client suppressed this reply with {@code CLIENT REPLY}. */
    boolean wanted;

    Runnable request = () -> {};

    /** See {@link Action.Merged}. */
    UnaryOperator<byte[]> merge = UnaryOperator.identity();

    private final ReplyBudget budget;
    private final MemoryAccount memory;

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
        synchronized (this) { // a read that already timed out must not close the budget
            if (reply != null || !(ignoresBudget || budget.admitOrClose())) {
                return DEFERRED;
            }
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

    @Override
    public Object client() {
        return budget;
    }

    /** Reserves memory for the reply. If there is none, no later request starts until this one is repeated. */
    synchronized boolean tryReserve(int bytes) {
        memory.release(accountBytes);
        boolean fits = memory.tryAdd(bytes);
        accountBytes = fits ? bytes : 0;
        if (!fits) {
            budget.close();
        }
        return fits;
    }

    /** Records the outcome of a request to the node: a reply, a failure, or a deferred read. */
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

    /** Returns the reply for sending, and releases its memory. */
    synchronized byte[] take() {
        byte[] bytes = checkPresent(reply, "the reply is not ready");
        charge(0);
        return merge.apply(bytes);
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
