// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import io.paxos.internal.base.AllowedRange;

/**
 * The limits of one request. Exceeding {@code inlineBytesMax} closes the connection. A request that exceeds another
 * limit is refused, and the connection stays open.
 *
 * @param argumentsMax maximum number of arguments, including the command's name
 * @param argumentBytesMax maximum length of one argument, in bytes
 * @param requestBytesMax maximum length of all arguments together, in bytes
 * @param inlineBytesMax maximum length of an inline command, in bytes
 */
public record RespLimits(int argumentsMax, int argumentBytesMax, int requestBytesMax, int inlineBytesMax) {

    /**
     * Allows arguments of at most 512 KiB each, and inline commands of 64 KiB. A whole request is limited to 1,023 KiB,
     * which leaves 1 KiB for the log's headers. The count only bounds the memory: that many arguments of one byte
     * already exceed 1 MiB on the wire.
     */
    public static final RespLimits DEFAULT = new RespLimits(150_000, 512 << 10, (1 << 20) - 1_024, 64 << 10);

    /** As in Redis, a larger announced count or length is a protocol error. */
    static final int ANNOUNCED_ARGUMENTS_MAX = 1 << 20;

    static final int ANNOUNCED_BYTES_MAX = 512 << 20;

    public RespLimits {
        AllowedRange.require("argumentsMax", argumentsMax, 1, ANNOUNCED_ARGUMENTS_MAX);
        AllowedRange.require("argumentBytesMax", argumentBytesMax, 1, ANNOUNCED_BYTES_MAX);
        AllowedRange.require("requestBytesMax", requestBytesMax, 1, ANNOUNCED_BYTES_MAX);
        AllowedRange.require("inlineBytesMax", inlineBytesMax, 1, 1 << 20);
    }

    /** Returns these limits with another maximum length of one argument. */
    public RespLimits withArgumentBytesMax(int argumentBytesMax) {
        return new RespLimits(argumentsMax, argumentBytesMax, requestBytesMax, inlineBytesMax);
    }
}
