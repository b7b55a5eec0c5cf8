// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome.Reason;
import io.paxos.internal.node.client.CommandOutcome.Refused;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a remote client sends, so that its commands take effect at most once and in order. The session talks to
 * one node at a time, its <em>home</em>, which the caller selects. To <em>attach</em> is to subscribe to the session's
 * results at the home.
 * <pre>
 * DISCONNECTED ── home connected ──▶ IDLE ── work to do ──▶ ATTACHING ── confirmed ──▶ ATTACHED
 *
 * any state ── home lost, silent or without a leader ──▶ DISCONNECTED
 * ATTACHED  ── session expired, refused or fenced ─────▶ IDLE, with a new session id
 * ATTACHED  ── command rejected as invalid ────────────▶ ATTACHING
 * </pre>
 *
 * <p>A command gets its sequence number when it is first sent. It keeps that number while any sent copy can take
 * effect. The home reports all results of the session, whichever node forwarded the command. To change its home, the
 * session attaches to another node, and resends from the sequence number that the new home expects.
 *
 * <p>Not thread-safe. The caller passes the time in milliseconds, which must never decrease.
 */
public final class ClientSession {

    /**
     * Connects the session to its home. Messages must arrive in order. The session calls the port synchronously, on the
     * caller's thread.
     */
    public interface Port {
        /** Subscribes to the results of the session. Replaces an earlier attachment. */
        void attach(SessionId session, long boot);

        /** Ends the subscription. */
        void detach(SessionId session);

        /** Sends a command. */
        void send(Command command);

        /** Requests another home. The session is disconnected until {@link ClientSession#onHomeConnected}. */
        void leaveHome(String reason);

        /** Explains why there is no home, for the callers of commands that time out. */
        String describeMissingHome();
    }

    /**
     * The boot number (count of starts) of every client session. A client that restarts uses a new session id instead.
     */
    public static final long BOOT = 1;

    private static final String LIMIT_OF_HOME = "the node's batchBytesMax, or the frameBytesMax of its client endpoint";

    private static final long NEVER = Long.MAX_VALUE;

    /** The session leaves its home after this many consecutive answer timeouts. */
    private static final int TIMEOUTS_MAX = 2;

    /** After this many consecutive refusals, the session leaves its home if the home knows no leader. */
    private static final int REFUSALS_MAX = 3;

    /** An idle session acknowledges this many bytes of results at once. All replicas keep them until then. */
    static final int IDLE_RESULT_BYTES_MAX = 64 << 10;

    private enum State {
        DISCONNECTED,
        IDLE,
        ATTACHING,
        ATTACHED
    }

    private final Port port;
    private final SessionSettings settings;
    private final RetryBackoff backoff;
    private final LongSupplier random;
    private final OpenCommands commands = new OpenCommands();
    private final SendCursor cursor;

    private SessionOpener opener;
    private State state = State.DISCONNECTED;
    private NodeLimits limits = NodeLimits.NONE;

    /**
     * The first sequence number assigned since the session last attached. Only the current home has received the
     * commands from this number on, so no other node can have forwarded them.
     */
    private long exclusiveFrom;

    /**
     * The first sequence number for which the home is certain to report a result if the command takes effect. When the
     * session expires, unanswered commands from this number on had no effect and can be submitted again.
     */
    private long observedFrom;

    /** The last command that the group has declined, or 0. An earlier one without a result may be declined too. */
    private long lastDeclined;

    /** Whether the home has rejected a command as invalid, and drops later ones until the session attaches again. */
    private boolean fenced;

    /** Whether the session takes no new commands, and is replaced once no command is in flight. */
    private boolean retiring;

    /**
     * Maximum number of commands in flight. It drops to 1 after an invalid command, and grows with each result. All
     * commands sent after an invalid one must be sent again, so a small limit wastes less.
     */
    private int windowSizeMax;

    /** Since when the session waits without any answer, or {@link #NEVER} if it expects none. */
    private long awaitingSinceMillis = NEVER;

    private long pausedUntilMillis = Long.MIN_VALUE;
    private long lastSentMillis;
    private int consecutiveTimeouts;
    private int refusals;

    /** The latest refusal by the home or the session table. Null if the session has made progress afterwards. */
    private @Nullable Refused lastRefusal;

    /** The size of the results since the last new command, which has acknowledged the earlier ones. */
    private long unacknowledgedBytes;

    private boolean expiresWhenIdle;
    private boolean closing;
    private boolean closeSent;

    /**
     * Creates a disconnected session.
     *
     * @param backoff the pauses after refusals
     * @param random supplies the random bits of session ids and nonces
     */
    public ClientSession(
            Port port, SessionSettings settings, RetryBudget budget, RetryBackoff backoff, LongSupplier random) {
        this.port = port;
        this.settings = settings;
        this.backoff = backoff;
        this.random = random;
        this.cursor = new SendCursor(commands, budget);
        this.opener = new SessionOpener(random, settings.sessionTimeoutMillis());
        this.windowSizeMax = settings.commandsMax();
    }

    /** Lets an idle session expire instead of renewing it. The next command then opens a new one. */
    public void letExpireWhenIdle() {
        expiresWhenIdle = true;
    }

    /** Queues a command for the next {@link #flush}. */
    public void submit(PendingCommand command) {
        if (closing) {
            command.complete(ClientRefusals.CLOSED);
        } else {
            commands.enqueue(command);
        }
    }

    /** Reports the outcome of an earlier command, as soon as it is known. */
    public void query(OutcomeQuery query) {
        commands.query(query, id());
    }

    /** Refuses the commands that wait to be sent. Commands in flight stay. */
    public void refuseQueued(Refused refusal) {
        commands.refuseQueued(refusal);
    }

    // ---- sending -------------------------------------------------------------------------------------------------

    /** Sends everything that the limits allow. Call it after each batch of other calls. */
    public void flush(long nowMillis) {
        if (state == State.ATTACHED && commands.window().isEmpty()) {
            if (retiring) {
                openNewSession();
            } else if (fenced) {
                attach(nowMillis);
            }
        }
        if (state == State.IDLE && (opener.wasOpened() || !commands.isEmpty())) {
            attach(nowMillis);
        }
        if (state != State.ATTACHED || nowMillis < pausedUntilMillis) {
            return;
        }
        Command opening = opener.takeOpening();
        if (opening != null) {
            send(opening, nowMillis);
        }
        for (Command next = cursor.takeResend(nowMillis); next != null; next = cursor.takeResend(nowMillis)) {
            send(next, nowMillis);
        }
        if (opener.wasOpened() && cursor.isAtEnd() && !fenced && !retiring) {
            sendQueued(nowMillis);
        }
    }

    private void sendQueued(long nowMillis) {
        commands.releaseDeferred(nowMillis);
        PendingCommand next = commands.peekQueued();
        while (next != null && fitsWindow(next)) {
            commands.removeQueued();
            if (next.bytes() > limits.commandBytesMax()) {
                next.complete(ClientRefusals.tooLarge(next.bytes(), limits.commandBytesMax(), LIMIT_OF_HOME));
            } else {
                send(commands.assignSequence(next, id()), nowMillis);
                unacknowledgedBytes = 0;
            }
            next = commands.peekQueued();
        }
        if (unacknowledgedBytes >= IDLE_RESULT_BYTES_MAX && commands.isEmpty() && !closing) {
            unacknowledgedBytes = 0;
            port.send(opener.acknowledgementBelow(commands.window().next()));
        }
        // Closing deletes the stored results. A new home could not report those that have not arrived yet.
        if (closing && commands.isEmpty() && !closeSent) {
            closeSent = true;
            send(commands.assignSequence(PendingCommand.sessionClose(), id()), nowMillis);
        }
        cursor.moveToEnd();
    }

    private boolean fitsWindow(PendingCommand next) {
        SequenceWindow window = commands.window();
        return window.isEmpty()
                || (window.size() < Math.min(windowSizeMax, limits.commandsMax())
                        && window.bytes() + next.bytes() <= Math.min(settings.bytesMax(), limits.bytesMax()));
    }

    private void send(Command command, long nowMillis) {
        lastSentMillis = nowMillis;
        if (awaitingSinceMillis == NEVER) {
            awaitingSinceMillis = nowMillis;
        }
        port.send(command);
    }

    private void resendAll() {
        opener.resendIfInFlight();
        cursor.rewind();
    }

    private void attach(long nowMillis) {
        state = State.ATTACHING;
        exclusiveFrom = commands.window().next();
        observedFrom = commands.window().next();
        fenced = false;
        consecutiveTimeouts = 0;
        refusals = 0;
        awaitingSinceMillis = nowMillis;
        port.attach(id(), BOOT);
    }

    // ---- events of the home --------------------------------------------------------------------------------------

    /** Makes a connected node the home. */
    public void onHomeConnected(NodeLimits nodeLimits, long nowMillis) {
        limits = nodeLimits;
        state = State.IDLE;
        pausedUntilMillis = nowMillis;
    }

    /** Stops sending until there is a new home. */
    public void onHomeLost() {
        state = State.DISCONNECTED;
        awaitingSinceMillis = NEVER;
    }

    /**
     * Handles the home's confirmation that the session is attached. The home sends the session's stored results first.
     * After it installs a snapshot, it sends the results and the confirmation again.
     *
     * @param nextSequence the next sequence that the home expects; 1 if the session is not open there
     */
    public void onAttached(SessionId session, long nextSequence, long agreedTimeMillis, long nowMillis) {
        if (!isCurrent(session)) {
            return;
        }
        completeAsGoneBelow(nextSequence);
        SequenceWindow window = commands.window();
        boolean openAtHome = nextSequence > SessionOpener.SEQUENCE;
        // If the session is not open at the home, it may have expired, and its results were deleted with it. A missing
        // result then does not prove that a command already sent had no effect.
        observedFrom = openAtHome ? window.first() : window.next();
        opener.onAttached(openAtHome, agreedTimeMillis);
        cursor.rewind();
        state = State.ATTACHED;
        restartAnswerTimeout(nowMillis);
    }

    /** Handles results, which are in log order. */
    public void onResults(SessionId session, List<SessionResult> results, long nowMillis) {
        for (SessionResult result : results) {
            if (!isCurrent(session)) {
                return;
            }
            switch (result.status()) {
                case APPLIED, RESULT_GONE -> onApplied(result, nowMillis);
                case DECLINED -> {
                    lastDeclined = Math.max(lastDeclined, result.sequence());
                    onApplied(result, nowMillis);
                }
                case EXPIRED -> openNewSession();
                case KEY_MOVED -> onFenced(result);
                case COLLISION, REFUSED_TOO_MANY_SESSIONS, REFUSED_OUT_OF_RANGE -> onOpeningRefused(result, nowMillis);
            }
        }
        restartAnswerTimeout(nowMillis);
    }

    private void onApplied(SessionResult result, long nowMillis) {
        if (result.sequence() == SessionOpener.SEQUENCE) {
            opener.onOpened();
            if (result.result().length > 0) {
                commands.deferred.onOffered();
            }
        } else if (commands.onResult(result, nowMillis)) {
            cursor.onResult();
            unacknowledgedBytes += result.result().length;
            windowSizeMax = Math.min(windowSizeMax + 1, settings.commandsMax());
        } else {
            return;
        }
        backoff.reset();
        refusals = 0;
        lastRefusal = null;
    }

    /** Refuses the fenced command and all later ones, in their order. The caller may send them again. */
    private void onFenced(SessionResult fence) {
        completeAsGoneBelow(fence.sequence());
        port.detach(id());
        commands.refuseFrom(fence.sequence(), GroupRange.decode(fence.result()));
        resetSession();
    }

    private void completeAsGoneBelow(long sequence) {
        SequenceWindow window = commands.window();
        while (!window.isEmpty() && window.first() < sequence) {
            long first = window.first();
            commands.complete(
                    first,
                    first > lastDeclined
                            ? new CommandOutcome.ResultGone(null)
                            : new CommandOutcome.Unknown(id(), BOOT, first, "its group may have declined it", false));
        }
    }

    private void onOpeningRefused(SessionResult result, long nowMillis) {
        if (opener.wasOpened()) {
            return; // a lagging home reports the refusal of an early attempt to open; a retry has succeeded
        }
        openNewSession();
        if (result.status() != SessionResult.Status.COLLISION) {
            lastRefusal = ClientRefusals.bySessionTable(result.status());
            pausedUntilMillis = nowMillis + backoff.nextMillis();
        }
    }

    /**
     * Replaces a session in which no further command can take effect. Commands that certainly were not applied are
     * queued again for the new session.
     */
    private void openNewSession() {
        port.detach(id());
        commands.endSession(observedFrom);
        resetSession();
    }

    /**
     * Starts a new session, because another cluster has replaced the previous one. The new cluster may have applied any
     * number of the old session's commands, so commands in flight end as unknown. The session needs a new home
     * afterwards.
     */
    public void onClusterReplaced(String detail) {
        commands.discardWindow(detail);
        resetSession();
        lastRefusal = null;
        onHomeLost();
    }

    private void resetSession() {
        opener = new SessionOpener(random, settings.sessionTimeoutMillis());
        lastDeclined = 0;
        retiring = false;
        closeSent = false;
        unacknowledgedBytes = 0;
        state = State.IDLE;
        awaitingSinceMillis = NEVER;
    }

    /**
     * Handles a gap: the command with the sequence number {@code due} is missing from the log. The nodes have skipped
     * all later commands, so the session resends from that number on.
     */
    public void onGap(SessionId session, long due, long nowMillis) {
        if (isCurrent(session)) {
            cursor.onGap(due, nowMillis);
        }
    }

    /** Resends from {@code firstSequence} on after a pause, because no leader could accept the commands. */
    public void onRefused(SessionId session, long firstSequence, SessionReceiver.Refusal reason, long nowMillis) {
        if (!isCurrent(session)) {
            return;
        }
        lastRefusal = ClientRefusals.byNode(reason);
        cursor.rewindTo(firstSequence);
        if (firstSequence == SessionOpener.SEQUENCE) {
            opener.resendIfInFlight();
        }
        restartAnswerTimeout(nowMillis);
        if (nowMillis >= pausedUntilMillis) {
            pausedUntilMillis = nowMillis + backoff.nextMillis();
            refusals++;
        }
        if (refusals >= REFUSALS_MAX && reason == SessionReceiver.Refusal.NO_LEADER) {
            leave("it knows no leader");
        }
    }

    /**
     * Handles a command that the home's state machine rejects as invalid. See {@link SessionAdmission}.
     *
     * <p>If no copy can reach the log, the command is refused, and later commands get new sequence numbers. Otherwise
     * its outcome is unknown: node A may have forwarded it, before node B with stricter validation rejected it. Later
     * commands cannot take effect while its sequence number is unused. So the session sends a command that closes the
     * session, with the same number. Only the first of the two to reach the log takes effect.
     *
     * @param neverForwarded whether the home has forwarded neither the command nor a later one since the session
     *     attached
     */
    public void onRejected(SessionId session, long sequence, boolean neverForwarded, String detail, long nowMillis) {
        if (!isCurrent(session) || state != State.ATTACHED) {
            return;
        }
        if (commands.window().get(sequence) == null) {
            attach(nowMillis);
        } else if (neverForwarded && sequence >= exclusiveFrom) {
            // The sequence numbers from here on would be given to other commands. But a caller that timed out may still
            // query its outcome by one of these numbers. In that case, continue in a new session instead.
            retiring |= commands.hasReportedUnknownFrom(sequence);
            commands.refuse(sequence, detail);
            windowSizeMax = 1;
            fenced = true;
        } else {
            commands.replaceBySessionClose(sequence, id(), detail + "; an earlier copy may have been accepted");
            attach(nowMillis);
        }
    }

    /** Resends everything in flight, because the home may have forwarded it to the previous leader. */
    public void onLeaderChanged(long nowMillis) {
        if (state == State.ATTACHED) {
            pausedUntilMillis = nowMillis;
            refusals = 0;
            resendAll();
        }
    }

    /** Leaves the home, which has ended the attachment. */
    public void onEnded(SessionId session, String reason) {
        if (isCurrent(session)) {
            leave(reason);
        }
    }

    private void leave(String reason) {
        onHomeLost();
        port.leaveHome(reason);
    }

    /** Returns false for a delayed message about an earlier session or home. */
    private boolean isCurrent(SessionId session) {
        return id().equals(session) && (state == State.ATTACHING || state == State.ATTACHED);
    }

    // ---- time ----------------------------------------------------------------------------------------------------

    /** Checks deadlines and timeouts. Call it regularly, and every few milliseconds while {@link #isBusy}. */
    public void tick(long nowMillis) {
        commands.completeOverdue(this::refusalForQueued, nowMillis);
        if (awaitingSinceMillis == NEVER) {
            if (state == State.ATTACHED && nowMillis - lastSentMillis >= settings.keepAliveMillis()) {
                onIdle();
            }
        } else if (nowMillis - awaitingSinceMillis >= settings.answerMillis()) {
            consecutiveTimeouts++;
            awaitingSinceMillis = nowMillis;
            if (state == State.ATTACHING || consecutiveTimeouts >= TIMEOUTS_MAX) {
                leave("no answer for " + (long) consecutiveTimeouts * settings.answerMillis() + " ms");
            } else {
                resendAll();
            }
        }
    }

    private void onIdle() {
        if (expiresWhenIdle && opener.wasOpened() && commands.isEmpty()) {
            retiring = true;
        } else {
            opener.keepAlive();
        }
    }

    private Refused refusalForQueued() {
        if (state == State.DISCONNECTED) {
            return new Refused(Reason.NO_LEADER, port.describeMissingHome());
        }
        if (lastRefusal != null) {
            return lastRefusal;
        }
        return opener.wasOpened() ? ClientRefusals.QUEUED : ClientRefusals.NOT_OPENED;
    }

    private void restartAnswerTimeout(long nowMillis) {
        boolean awaiting = state == State.ATTACHING
                || (state == State.ATTACHED && (opener.isInFlight() || cursor.isAwaitingResult()));
        awaitingSinceMillis = awaiting ? nowMillis : NEVER;
        consecutiveTimeouts = 0;
    }

    // ---- closing -------------------------------------------------------------------------------------------------

    /** Refuses further commands, and closes the session once the submitted ones have their results. */
    public void close() {
        closing = true;
    }

    /** Returns whether {@link #close} has finished. */
    public boolean isClosed() {
        return closing && commands.isEmpty() && (closeSent || !opener.wasOpened());
    }

    /** Stops at once. Queued commands are refused, and commands in flight are reported as unknown. */
    public void abandon() {
        closing = true;
        commands.abandon();
        onHomeLost();
    }

    /** Returns whether a command is queued or in flight. */
    public boolean isBusy() {
        return !commands.isEmpty() || opener.isInFlight();
    }

    /** Returns the lowest sequence number without a result. The log has applied all lower ones. */
    public long firstOpenSequence() {
        return commands.window().first();
    }

    /** Returns the id of the current session. */
    public SessionId id() {
        return opener.id;
    }
}
