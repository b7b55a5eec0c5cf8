// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

/** Runs checks that call a state machine. They can hang, so they never run on the relay's thread. */
public interface CheckExecutor {

    /** What a check does with a command. */
    enum Admission {
        VALIDATE,
        /** The validation of an equal command is slow. The check drops this copy, and its sender repeats it. */
        DROP,
        /** The validation of an equal command hangs. Each further copy would block another thread. */
        REJECT
    }

    /**
     * Queues a check. The checks of one executor begin in order. They run one at a time, except that later ones may
     * overtake a check that hangs in an admitted command. Never blocks.
     *
     * @param bytes the size of the commands that the check keeps in memory
     * @return false, and the check never runs, if too many bytes wait
     */
    boolean tryExecute(long bytes, Runnable check);

    /**
     * Reserves an object for the running check, until that ends. Call it before {@link #admit}.
     *
     * @return false if an overtaken check still uses the object
     */
    default boolean tryUse(Object state) {
        return true;
    }

    /** A running check calls this before it validates a command. */
    default Admission admit(byte[] command) {
        return Admission.VALIDATE;
    }
}
