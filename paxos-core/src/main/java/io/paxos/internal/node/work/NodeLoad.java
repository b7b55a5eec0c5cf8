// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

/** The work that waits in a node. Any thread may call these methods, and none blocks. */
public interface NodeLoad {
    /** Returns the bytes that wait for the core, the journal or the state machine. */
    long valueBytes();

    /** Returns the bytes of commands that wait for a slot or a result. */
    long commandBytes();

    /** Returns the size of the open votes while the node lacks chosen values, and otherwise 0. */
    default long voteBytes() {
        return 0;
    }

    /** Returns the highest slot of those votes. */
    default long highestVote() {
        return 0;
    }

    /** Returns whether a periodic check outside the driver has unfinished work. */
    default boolean needsTicks() {
        return false;
    }

    /** Returns whether an input waits for the next iteration. */
    boolean hasInputs();
}
