// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.message.Message;
import io.paxos.node.NodeLoad;
import io.paxos.node.NodeTicks;
import io.paxos.node.SharedLimits;
import io.paxos.node.StateWrite;
import io.paxos.node.VolumeShare;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The limits that hold for all replicas of a host together: queued bytes, writes of states, and the volume.
 *
 * <p>Above the limit of queued bytes, a replica with more than an equal share receives no commands and no values. The
 * timer measures, so the bytes of one tick can exceed the limit.
 */
final class HostLimits {
    private final long backlogBytesMax;
    private final WritePermits permits;
    private final VolumeShare.Usage volumeUsage = new VolumeShare.Usage();

    // Guarded by this object.
    private final Map<Share, NodeLoad> loads = new LinkedHashMap<>();
    private boolean wasExceeded;

    HostLimits(long backlogBytesMax, WritePermits permits) {
        this.backlogBytesMax = backlogBytesMax;
        this.permits = permits;
    }

    /** @param ticks those of the replica, which sleeps only while it has no queued bytes */
    SharedLimits newShare(NodeTicks ticks) {
        return new Share(ticks);
    }

    synchronized void measure() {
        long total = 0;
        for (Map.Entry<Share, NodeLoad> each : loads.entrySet()) {
            if (!each.getKey().ticks.isAsleep()) {
                total += each.getValue().valueBytes() + each.getValue().commandBytes();
            }
        }
        boolean isExceeded = total > backlogBytesMax;
        if (isExceeded || wasExceeded) {
            long shareBytes = backlogBytesMax / Math.max(1, loads.size());
            loads.forEach((share, load) -> {
                long values = load.valueBytes();
                share.refusesValues = isExceeded && values > shareBytes;
                share.refusesCommands = isExceeded && values + load.commandBytes() > shareBytes;
            });
        }
        wasExceeded = isExceeded;
    }

    private final class Share implements SharedLimits {
        private final NodeTicks ticks;
        private volatile boolean refusesCommands;

        /** Waiting commands do not count here, because they end only when their values arrive. */
        private volatile boolean refusesValues;

        Share(NodeTicks ticks) {
            this.ticks = ticks;
        }

        @Override
        public void join(NodeLoad load) {
            synchronized (HostLimits.this) {
                loads.put(this, load);
            }
        }

        @Override
        public void leave() {
            synchronized (HostLimits.this) {
                loads.remove(this);
            }
        }

        @Override
        public boolean refusesCommands() {
            return refusesCommands;
        }

        @Override
        public boolean refuses(Message message) {
            if (!refusesCommands) {
                return false;
            }
            boolean hasValues = message instanceof Message.Accept
                    || message instanceof Message.CatchUpPage
                    || message instanceof Message.ChosenValues;
            return message instanceof Message.Forward || (hasValues && refusesValues);
        }

        @Override
        public WritePermit requestWrite(StateWrite kind, Runnable onTurn) {
            return permits.request(kind, onTurn);
        }

        @Override
        public VolumeShare.Usage volumeUsage() {
            return volumeUsage;
        }
    }
}
