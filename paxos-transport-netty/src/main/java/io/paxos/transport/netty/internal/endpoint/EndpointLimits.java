// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.base.AllowedRange;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.FramePacker;
import org.jspecify.annotations.Nullable;

/** The checked limits and timeouts of an endpoint. {@code NettyClientEndpointBuilder} documents them. */
public record EndpointLimits(
        int connectionsMax,
        int sessionsMax,
        int commandsMax,
        int commandBytesMax,
        int readsMax,
        int frameBytesMax,
        int answerBytesMax,
        int helloTimeoutMillis,
        int ioThreads,
        long bufferBytesMax) {

    public static final EndpointLimits DEFAULT =
            new EndpointLimits(1_024, 16, 4_096, 16 << 20, 1_024, 4 << 20, 64 << 20, 3_000, 1, 0);

    /** The endpoint closes a connection whose client has unread answers, and reads nothing for this long. */
    static final int STALL_SECONDS_MAX = 60;

    /** How often the endpoint checks for clients that have stopped reading. */
    public static final int STALL_CHECK_SECONDS = 10;

    /** The first pause before commands are offered again to an overloaded node. */
    static final int RETRY_MILLIS_MIN = 1;

    static final int RETRY_MILLIS_MAX = 16;

    /** How long a read may wait at the node. This limits how long the reads of a disconnected client remain there. */
    static final int READ_MILLIS_MAX = 10_000;

    /** How often an overloaded node, which reads no pings, sends a pong to show that it is alive. */
    public static final int BUSY_PONG_INTERVAL_MILLIS = 250;

    public EndpointLimits {
        AllowedRange.require("connectionsMax", connectionsMax, 1, 1_000_000);
        AllowedRange.require("sessionsMax", sessionsMax, 1, 65_536);
        AllowedRange.require("commandsMax", commandsMax, 1, 1_000_000);
        AllowedRange.require("commandBytesMax", commandBytesMax, 1, 1 << 30);
        AllowedRange.require("readsMax", readsMax, 1, 1_000_000);
        AllowedRange.require("frameBytesMax", frameBytesMax, ClientCodec.HELLO_BYTES_MAX, 256 << 20);
        AllowedRange.require("answerBytesMax", answerBytesMax, frameBytesMax, 1 << 30);
        AllowedRange.require("helloTimeoutMillis", helloTimeoutMillis, 10, 3_600_000);
        AllowedRange.require("ioThreads", ioThreads, 1, 64);
        if (bufferBytesMax != 0 && (bufferBytesMax < 1 << 20 || bufferBytesMax > 1L << 40)) {
            throw new IllegalArgumentException("bufferBytesMax: " + bufferBytesMax
                    + " is neither 0 nor within the allowed range " + (1 << 20) + ".." + (1L << 40));
        }
    }

    /**
     * Returns the maximum number of connections that have not sent their first message yet. It is high, because all
     * clients reconnect at once after an outage.
     */
    int unidentifiedMax() {
        return Math.max(256, Math.min(connectionsMax, 4_096));
    }

    /**
     * Returns a limit that fits a command of this size.
     *
     * @param answerBytesMax the application's setting, which no frame may exceed; or null
     */
    public static int defaultFrameBytesMax(int commandBytes, @Nullable Integer answerBytesMax) {
        int needed = FramePacker.frameBytesOfCommand(commandBytes);
        return Math.max(DEFAULT.frameBytesMax(), answerBytesMax == null ? needed : Math.min(needed, answerBytesMax));
    }

    public static int defaultCommandBytesMax(int commandBytes) {
        return Math.max(DEFAULT.commandBytesMax(), 2 * commandBytes);
    }

    /** Unread answers wait in direct memory, whose default limit is the size of the heap. */
    public static int defaultAnswerBytesMax(int frameBytesMax) {
        return (int) Math.max(
                frameBytesMax,
                Math.min(DEFAULT.answerBytesMax(), Runtime.getRuntime().maxMemory() / 2));
    }
}
