// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.kv.resp.RespReply;

/**
 * Bounds the pattern matching of one command or transaction. A step is one byte of a pattern that {@link KeyPattern}
 * reads, or one byte of a key that matches. The count depends only on the keys and the pattern, so all nodes stop at
 * the same point.
 */
public final class MatchBudget {

    /** The steps of one logged command. They take a fraction of a second. Replies depend on this number. */
    static final long STEPS_MAX = 32_000_000;

    /** The steps for visiting a key, besides those for matching it. */
    static final int STEPS_PER_KEY = 8;

    /** The reply to a command that has exhausted the budget. */
    public static final byte[] EXHAUSTED = RespReply.error("ERR pattern matching takes too many steps:"
            + " use a simpler pattern, or SCAN with a small COUNT outside a transaction");

    private long stepsLeft = STEPS_MAX;

    /** Begins a logged command. Its budget is fixed, because it runs on every node and in every replay. */
    void resetForLog() {
        stepsLeft = STEPS_MAX;
    }

    /** Begins a read. It may also pass over all keys twice, so that ordinary patterns work in any store. */
    void resetForRead(long keys, long keyBytes) {
        stepsLeft = STEPS_MAX + 2 * (keys * STEPS_PER_KEY + keyBytes);
    }

    /** Takes steps from the budget. Returns false if it is exhausted. */
    boolean spend(int steps) {
        stepsLeft -= steps;
        return stepsLeft >= 0;
    }

    public boolean isExhausted() {
        return stepsLeft < 0;
    }
}
