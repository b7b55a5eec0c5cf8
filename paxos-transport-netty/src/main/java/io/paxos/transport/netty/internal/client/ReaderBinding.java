// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.OtherLogException;
import org.jspecify.annotations.Nullable;

/** Ties the calls of one {@link RemoteLogReader} to one log. Only the event loop changes it. */
public final class ReaderBinding {
    /** The time during which a {@link RemoteLog} reads one log. */
    static final class Period {
        /** The failure of all further calls, once a newer reader has moved to another log. */
        @Nullable
        OtherLogException end;
    }

    /** Null before the reader's first call. */
    @Nullable
    Period period;

    /** The group of the reader's first call, or 0. A position would skip entries in the child of a split. */
    volatile int group;

    /** Whether a call has reported another log. Only then may a new reader replace this one. */
    volatile boolean hasMetOtherLog;

    /** Returns the reader's group. The owner of the key becomes that group at the first call. */
    public int bindTo(int owner) {
        int bound = group == 0 ? owner : group;
        group = bound;
        return bound;
    }
}
