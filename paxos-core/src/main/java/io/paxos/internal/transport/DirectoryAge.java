// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import static io.paxos.internal.base.Checks.checkArgument;

import java.nio.ByteBuffer;

/**
 * A point in the life of a data directory. See {@link AgeLedger}.
 *
 * @param boot counts the starts on the directory, from 1. A copy repeats these numbers
 * @param process a random number of that start, which no copy repeats
 * @param step how often that process has raised the age, from 1
 */
public record DirectoryAge(long boot, long process, long step) {
    /** The length of an encoded age. */
    public static final int BYTES = 3 * Long.BYTES;

    public DirectoryAge {
        checkArgument(boot >= 1 && step >= 1, "age: boot " + boot + " or step " + step + " is below 1");
    }

    public static DirectoryAge readFrom(ByteBuffer in) {
        return new DirectoryAge(in.getLong(), in.getLong(), in.getLong());
    }

    public void writeTo(ByteBuffer out) {
        out.putLong(boot).putLong(process).putLong(step);
    }

    /** Returns whether the directory reached this age after the other one. Both must belong to one history. */
    boolean isAfter(DirectoryAge other) {
        return process == other.process ? step > other.step : boot >= other.boot;
    }
}
