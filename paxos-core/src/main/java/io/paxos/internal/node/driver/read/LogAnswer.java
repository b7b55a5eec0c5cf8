// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.node.apply.LogSlice;
import io.paxos.internal.node.apply.ReadFailure;

/** The driver's answer to a request of a log reader. */
public sealed interface LogAnswer {
    /** Applied slots, from the requested one. */
    record Slots(LogSlice slice, long appliedSlot) implements LogAnswer {}

    /** The requested slot was not applied within the wait. */
    record AtEnd(long appliedSlot) implements LogAnswer {}

    /** The slot before the requested one is not known to be chosen. This node lags, or the position is wrong. */
    record Ahead() implements LogAnswer {}

    /** The requested slot lies before the first readable one. */
    record Trimmed(long firstSlot) implements LogAnswer {}

    /** A request that reads no slots has succeeded. */
    record Done(long firstSlot) implements LogAnswer {}

    record Failed(ReadFailure failure) implements LogAnswer {}
}
