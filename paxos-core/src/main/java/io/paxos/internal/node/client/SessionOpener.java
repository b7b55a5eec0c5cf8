// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.SessionId;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the id of one session and its <em>opening</em>: the command that opens it. Resending the opening keeps an idle
 * session alive.
 *
 * <p>The opening contains a deadline, after which it can no longer open the session. The opening is created only once.
 * A second one with a later deadline could reopen an expired session. Delayed copies of that session's commands would
 * then take effect twice.
 */
final class SessionOpener {

    /** The sequence of the opening. */
    static final long SEQUENCE = 1;

    private final LongSupplier random;
    private final long timeoutMillis;
    final SessionId id;
    private @Nullable Command opening;
    private boolean opened;
    private boolean sendDue;
    private boolean inFlight;

    SessionOpener(LongSupplier random, long timeoutMillis) {
        this.random = random;
        this.timeoutMillis = timeoutMillis;
        long tag = random.getAsLong();
        while (tag == 0) {
            tag = random.getAsLong();
        }
        SessionId drawn = new SessionId(0, tag);
        this.id = SessionUser.isReserved(drawn) ? new SessionId(0, tag ^ (1L << 56)) : drawn;
    }

    /** Returns whether a node has confirmed that the session was opened. The session may have expired since then. */
    boolean wasOpened() {
        return opened;
    }

    boolean isInFlight() {
        return inFlight;
    }

    /**
     * Schedules the opening command if the node reports that the session is not open. The session may be new, it may
     * have expired, or the node may lag. The result of the opening shows whether the session can be used.
     */
    void onAttached(boolean openAtNode, long agreedTimeMillis) {
        if (opening == null) {
            byte[] payload = SessionOpening.at(agreedTimeMillis, random.getAsLong(), random.getAsLong(), timeoutMillis)
                    .encode();
            opening = new Command(Command.Kind.SESSION_OPEN, id, ClientSession.BOOT, SEQUENCE, SEQUENCE, payload);
        }
        opened |= openAtNode;
        sendDue = !openAtNode;
        inFlight = false;
    }

    void onOpened() {
        opened = true;
        inFlight = false;
    }

    void keepAlive() {
        sendDue = true;
    }

    /**
     * Returns a command that only frees the stored results. It has the sequence of the opening, so every release skips
     * it as a duplicate, and closes nothing. It gets no answer. If it is lost, the next command does the same.
     */
    Command acknowledgementBelow(long sequence) {
        return new Command(Command.Kind.SESSION_CLOSE, id, ClientSession.BOOT, SEQUENCE, sequence, new byte[0]);
    }

    void resendIfInFlight() {
        sendDue |= inFlight;
    }

    /** Returns the opening if it must be sent, and null otherwise. */
    @Nullable
    Command takeOpening() {
        if (!sendDue) {
            return null;
        }
        sendDue = false;
        inFlight = true;
        return opening;
    }
}
