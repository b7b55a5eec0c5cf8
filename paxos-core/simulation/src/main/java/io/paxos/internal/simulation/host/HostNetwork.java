// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.simulation.trace.TraceEvent.Loss;
import io.paxos.model.NodeId;
import org.jspecify.annotations.Nullable;

/** Connects the replicas of one group through their hosts. */
public interface HostNetwork {

    /** Returns whether the first host has a connection to the second. */
    boolean connects(NodeId from, NodeId to);

    /** Passes a frame to a host, which routes it. Returns why it was lost, or null. */
    @Nullable
    Loss deliver(NodeId host, MessageFrame frame, int bytes);
}
