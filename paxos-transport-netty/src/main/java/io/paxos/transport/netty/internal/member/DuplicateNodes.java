// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Remembers the node ids under which two processes run, for the node's health. The refused process keeps connecting, so
 * an id is forgotten when its refusals end. Thread-safe.
 */
public final class DuplicateNodes {
    private final long memoryNanos;
    private final LongSupplier nanoTime;
    private final Map<NodeId, Long> refusalNanosByNode = new ConcurrentSkipListMap<>();

    public DuplicateNodes(TransportLimits limits, LongSupplier nanoTime) {
        this.memoryNanos =
                TimeUnit.MILLISECONDS.toNanos(2L * limits.reconnectMillisMax() + limits.connectTimeoutMillis());
        this.nanoTime = nanoTime;
    }

    /** Records a refusal of a connection that the given node has opened. Ignores refusals with other reasons. */
    void onRefusal(NodeId refused, ControlFrame.Refusal refusal) {
        if (refusal.reason() == ControlFrame.Reason.OTHER_INCARNATION) {
            refusalNanosByNode.values().removeIf(nanos -> !isRecent(nanos));
            refusalNanosByNode.put(refused, nanoTime.getAsLong());
        }
    }

    public List<String> problems() {
        return refusalNanosByNode.entrySet().stream()
                .filter(refusal -> isRecent(refusal.getValue()))
                .map(refusal -> "two processes run as " + refusal.getKey() + ", on different directories: stop the"
                        + " one that is not ready, before the other restarts")
                .toList();
    }

    private boolean isRecent(long nanos) {
        return nanoTime.getAsLong() - nanos < memoryNanos;
    }
}
