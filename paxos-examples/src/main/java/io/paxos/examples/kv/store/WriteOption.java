// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

/** Options of {@code SET}, {@code GETEX} and {@code EXPIRE}. Their bits are part of the log format. */
public enum WriteOption {
    /** The key must not exist. For {@code EXPIRE}, it must not have a deadline. */
    NX(1),
    /** The key must exist. For {@code EXPIRE}, it must have a deadline. */
    XX(2),
    /** The reply is the previous value. */
    GET(4),
    /** The key keeps its deadline. */
    KEEPTTL(8),
    /** The key expires after the lifetime that the command contains. */
    EXPIRES(16),
    /** The new deadline must be later than the current one. */
    GT(32),
    /** The new deadline must be earlier than the current one. */
    LT(64),
    /** The command contains a Unix time in place of the lifetime. {@code UnixTimes} replaces it before the log. */
    UNIX_TIME(128);

    private final long bit;

    WriteOption(long bit) {
        this.bit = bit;
    }

    public long bit() {
        return bit;
    }

    public boolean isIn(long bits) {
        return (bits & bit) != 0;
    }
}
