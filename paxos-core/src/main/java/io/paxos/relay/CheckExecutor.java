// SPDX-License-Identifier: Apache-2.0
package io.paxos.relay;

/** Runs checks that call a state machine. They can hang, so they never run on the relay's thread. */
public interface CheckExecutor {
    /**
     * Queues a check. The checks of one executor run in order, one at a time. Never blocks.
     *
     * @param bytes the size of the commands that the check keeps in memory
     * @return false, and the check never runs, if too many bytes wait
     */
    boolean tryExecute(long bytes, Runnable check);
}
