// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.concurrent.CompletableFuture;

/** One period in which a node leads. See {@link PaxosNode#whileLeading}. Thread-safe. */
public interface Leadership {

    /**
     * Returns a number above that of every earlier leader, also across membership changes and restores. A leader that
     * resumes after a stall, or after a failed transfer, may have the same number again.
     *
     * <p>A paused leader may continue its work after another node has taken over. Send the token with each write to
     * another system. That system must store the highest token, and refuse writes with a lower one.
     */
    long fencingToken();

    /** Returns false once this node knows that the period has ended. The result then stays false. */
    boolean isActive();

    /**
     * Returns a future that completes with the end of the period. A task that blocks can use it to wake itself, for
     * example with {@code ended().thenRun(Thread.currentThread()::interrupt)}.
     */
    CompletableFuture<Void> ended();
}
