// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.ReadRefusal;
import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.client.RemoteReadException;
import org.jspecify.annotations.Nullable;

/** Decides which failures of a client's reads are transient. */
public final class ReadFailures {
    private ReadFailures() {}

    public static RemoteReadException failed(@Nullable ReadRefusal reason, String detail) {
        boolean isTransient =
                reason != ReadRefusal.TOO_LARGE && reason != ReadRefusal.THREW && reason != ReadRefusal.KEY_MOVED;
        return new RemoteReadException(
                reason == null ? ReadRefusal.FAILED : reason, reason + ": " + PlainText.oneLine(detail), isTransient);
    }

    /** Returns the failure of a request that no node allows, because of the login or because none serves its log. */
    public static RemoteReadException denied(String message) {
        return new RemoteReadException(ReadRefusal.FAILED, message, false);
    }
}
