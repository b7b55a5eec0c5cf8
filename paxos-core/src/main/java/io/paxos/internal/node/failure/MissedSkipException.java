// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.message.Skip;

/** Thrown when a replica reaches the decision to skip a command that it has applied. Its state has diverged. */
public final class MissedSkipException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Skip skip;

    public MissedSkipException(Skip skip) {
        super("this node has applied the command at position " + skip.position() + ", which the cluster has skipped."
                + " Its state is wrong. Restart it, and it replaces that state");
        this.skip = skip;
    }

    public Skip skip() {
        return skip;
    }
}
