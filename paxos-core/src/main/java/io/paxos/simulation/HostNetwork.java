// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.message.Frame;
import io.paxos.model.NodeId;
import org.jspecify.annotations.Nullable;
import java.util.SortedMap;
import java.util.NavigableMap;
import io.paxos.storage.Storage;
import io.paxos.simulation.trace.TraceEvent.Loss;
import io.paxos.placement.GroupRecord.Phase;
import io.paxos.simulation.property.Properties;

/** Connects the replicas of one group through their hosts. */
interface HostNetwork {
    /** Returns the group's number. */
    int group();

    /** Returns whether the first host has a connection to the second. */
    boolean connects(NodeId from, NodeId to);

    /** Passes a frame to a host, which routes it. Returns why it was lost, or null. */
    @Nullable
    Loss deliver(NodeId host, Frame frame, int bytes);
}
