// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

/** Keeps a series of reads at the node that has answered the last one. Only the event loop uses it. */
public final class NodeAffinity {
    int node = NodeSelector.NONE;
}
