// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.Outcome;
import org.jspecify.annotations.Nullable;

/** How an {@link UpdateCall} has ended. */
public sealed interface CallEnd {
    /** The update has committed. */
    record Returned(@Nullable Object value) implements CallEnd {}

    /** The function has thrown, and the log has confirmed its reads. */
    record Threw(Throwable thrown) implements CallEnd {}

    /** The update had no effect, for a reason that any command can have. */
    record Refused(Outcome.Reason reason, String detail) implements CallEnd {}

    /** The update may have committed, or may still do so. */
    record Unknown(String detail) implements CallEnd {}

    /**
     * The update had no effect, and its time is over.
     *
     * @param contendedKey the key that has caused its last loss or wait, or null
     */
    @SuppressWarnings("ArrayRecordComponent") // Ends are not compared.
    record TimedOut(String detail, byte @Nullable [] contendedKey) implements CallEnd {}

    /** The update had no effect, because it would exceed the quota. */
    record Full(boolean concernsRequests) implements CallEnd {}
}
