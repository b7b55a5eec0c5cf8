// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.message.Skip;

/** Thrown when a replica reaches the decision to skip a command that it has applied. Its state has diverged. */
public final class MissedSkipException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Skip skip;

    public MissedSkipException(Skip skip) {
        this(skip, "");
    }

    private MissedSkipException(Skip skip, String advice) {
        super("this node has applied the command at position " + skip.position() + ", which the cluster has skipped."
                + " Its state is wrong" + advice);
        this.skip = skip;
    }

    /** Returns a copy whose message ends with the repair for this kind of state. */
    public MissedSkipException withAdvice(boolean isOnDisk) {
        return new MissedSkipException(
                skip,
                isOnDisk
                        ? ". Move store/current away and start the node, which then replaces that state"
                        : ". Restart it, and it replaces that state");
    }

    public Skip skip() {
        return skip;
    }
}
