// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import io.paxos.model.SessionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mutable state of one session in the {@link SessionTable}. Its <em>owner</em> is the node or client that submits
 * its commands.
 */
final class Session {

    private static final SessionOpening NO_OPENING = new SessionOpening(0, 0, 0, 0);

    final SessionId id;

    /** The owner's boot number: a node's count of starts, or 1 for a client. It is 0 until the session begins. */
    long boot;

    /** The sequence number of the last command that took effect. */
    long last;

    /**
     * The owner's previous boot number. {@link #previousBootLastSequence} is the last sequence number that took effect
     * in that boot. Together they answer outcome queries after the owner restarts.
     */
    long previousBoot;

    long previousBootLastSequence;

    /** The parameters of a client session, whose id has the owner 0. Unused for a node's session. */
    SessionOpening opening = NO_OPENING;

    /** The log's timestamp (agreed time) at the session's last command. */
    long activeMillis;

    /**
     * Whether the client has closed the session. The table keeps the entry, so that a late duplicate of the
     * {@link SessionOpening} cannot reopen the session.
     */
    boolean closed;

    /**
     * The expiry time by which the table sorts this session. Commands do not update it, so it can be earlier than
     * {@link #expiresAfterMillis}.
     */
    long queuedExpiryMillis;

    /** Cached results, with consecutive sequence numbers that end at {@link #last}. */
    final ArrayDeque<SessionResult> results = new ArrayDeque<>(2);

    long resultBytes;

    /**
     * The last command that was refused for its keys, or null. For a client, it is the fence and follows {@link #last}.
     * A node's session continues after such a command.
     */
    @Nullable
    SessionResult refusal;

    /** The last command that was declined, or null. It outlasts its cached result. */
    @Nullable
    SessionResult declined;

    /** The deferred commands that a later command may still name as its predecessor, in ascending order. */
    final List<Long> deferred = new ArrayList<>();

    /** The {@link #lastSkippedSequence} of the previous boot. */
    long previousBootRefusedSequence;

    Session(SessionId id) {
        this.id = id;
    }

    boolean isAbsent() {
        return boot == 0;
    }

    void begin(long newBoot) {
        previousBoot = boot;
        previousBootLastSequence = last;
        previousBootRefusedSequence = lastSkippedSequence();
        declined = null;
        refusal = null;
        boot = newBoot;
        last = 1;
    }

    /** Returns the agreed time after which a client session is removed. */
    long expiresAfterMillis() {
        return closed ? opening.notAfterAgreedMillis() : activeMillis + opening.timeoutMillis();
    }

    long refusedSequence() {
        return refusal == null ? 0 : refusal.sequence();
    }

    /** Returns the highest sequence number up to {@link #last} whose command had no effect, or 0. */
    long lastSkippedSequence() {
        return Math.max(isFenced() ? 0 : refusedSequence(), declined == null ? 0 : declined.sequence());
    }

    boolean isFenced() {
        return refusal != null && id.owner() == 0;
    }
}
