// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

/** Keeps a series of reads at the node that has answered the last one. Only the event loop changes it. */
public final class NodeAffinity {
    volatile int node = NodeSelector.NONE;

    /** Returns the index of that node, or {@link NodeSelector#NONE}. */
    public int node() {
        return node;
    }
}
