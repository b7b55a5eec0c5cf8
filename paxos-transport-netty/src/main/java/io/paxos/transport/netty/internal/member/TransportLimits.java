// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.internal.base.AllowedRange;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.internal.connect.KeepAlive;

/**
 * The limits and timeouts of a transport. {@link NettyTransportBuilder} describes each.
 *
 * @param growsBudget whether large frames raise the budget, because the application has not set one
 */
public record TransportLimits(
        int frameBytesMax,
        long peerBudgetBytesMax,
        boolean growsBudget,
        int sendBufferBytes,
        int sendBufferBytesMax,
        int unidentifiedConnectionsMax,
        int ioThreads,
        int connectTimeoutMillis,
        int helloTimeoutMillis,
        int deadPeerMillis,
        int reconnectMillisMin,
        int reconnectMillisMax) {

    public static final TransportLimits DEFAULT =
            new TransportLimits(4 << 20, 16L << 20, true, 256 << 10, 16 << 20, 64, 1, 2_000, 3_000, 5_000, 50, 2_000);

    /** No frame above this size is {@linkplain FramePriority#URGENT urgent}. */
    static final int SMALL_FRAME_BYTES_MAX = 512;

    /** The part of {@code peerBudgetBytesMax} that only urgent frames (heartbeats, acknowledgements) may use. */
    static final int URGENT_RESERVE_BYTES = 64 << 10;

    /** How far a host's urgent frames may exceed the budget, so that the heartbeats of all groups fit. */
    static final int HOST_URGENT_EXTRA_BYTES = 1 << 20;

    /**
     * How long a node waits before it confirms received bytes to their sender. It must be well below the minimum of
     * {@link #deadPeerMillis}, or the sender would consider a healthy node dead.
     */
    static final int RECEIPT_DELAY_MILLIS = 250;

    public static final int DEAD_PEER_MILLIS_MIN = 4 * RECEIPT_DELAY_MILLIS;
    public static final int TIMEOUT_MILLIS_MIN = 10;
    public static final int HOUR_MILLIS = 3_600_000;

    private static final int KEEPALIVE_PROBES_MIN = 3;

    /** Linux allows no higher value. */
    private static final int KEEPALIVE_PROBES_MAX = 127;

    public TransportLimits {
        AllowedRange.require("frameBytesMax", frameBytesMax, 4_096, 256 << 20);
        AllowedRange.require(
                "peerBudgetBytesMax", peerBudgetBytesMax, (long) frameBytesMax + URGENT_RESERVE_BYTES, 1L << 40);
        AllowedRange.require("sendBufferBytes", sendBufferBytes, 16 << 10, 64 << 20);
        AllowedRange.require("unidentifiedConnectionsMax", unidentifiedConnectionsMax, 1, 65_536);
        AllowedRange.require("ioThreads", ioThreads, 1, 64);
        AllowedRange.require("connectTimeoutMillis", connectTimeoutMillis, TIMEOUT_MILLIS_MIN, HOUR_MILLIS);
        AllowedRange.require("helloTimeoutMillis", helloTimeoutMillis, TIMEOUT_MILLIS_MIN, HOUR_MILLIS);
        AllowedRange.require("deadPeerMillis", deadPeerMillis, DEAD_PEER_MILLIS_MIN, HOUR_MILLIS);
        AllowedRange.require("reconnectMillisMin", reconnectMillisMin, 1, HOUR_MILLIS);
        AllowedRange.require("reconnectMillisMax", reconnectMillisMax, reconnectMillisMin, HOUR_MILLIS);
    }

    /** Returns the limit of a transport without the setting. With enough heap, it fits a slot of the largest size. */
    public static int defaultCarriedBytesMax() {
        return (int) Math.max(
                DEFAULT.frameBytesMax(),
                Math.min(65L << 20, Runtime.getRuntime().maxMemory() / 8));
    }

    /** Returns the budget of a transport without the setting, before any large frame. */
    public static long defaultBudgetBytes(int frameBytesMax) {
        return Math.max(DEFAULT.peerBudgetBytesMax(), (long) frameBytesMax + URGENT_RESERVE_BYTES);
    }

    /**
     * Returns the budget of a link that has sent a frame of this size. A leader has up to eight batches in flight. The
     * budget must exceed two frames, or heartbeats would be dropped while these are sent.
     */
    long budgetBytesAfter(int frameBytes, long heapBytes) {
        if (!growsBudget || frameBytes <= DEFAULT.frameBytesMax()) {
            return peerBudgetBytesMax;
        }
        long twoFrames = 2L * (frameBytes + URGENT_RESERVE_BYTES);
        return Math.max(Math.max(peerBudgetBytesMax, twoFrames), Math.min(16L * frameBytes, heapBytes / 8));
    }

    /** Probes an idle connection each second, and closes it after about {@link #deadPeerMillis} without an answer. */
    KeepAlive keepAlive() {
        int probes = Math.max(KEEPALIVE_PROBES_MIN, Math.min(KEEPALIVE_PROBES_MAX, deadPeerMillis / 1_000));
        return new KeepAlive(1, 1, probes);
    }
}
