// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicated session table, which makes each command take effect at most once. Holds each session's last sequence
 * number and recent results. The table depends only on the log, so all replicas decide alike.
 *
 * <p>A session's <em>owner</em> is a node or a remote client. Its first command is the <em>opening</em>; for a client,
 * see {@link SessionOpening}. The <em>boot</em> is a node's count of starts, and always 1 for a client.
 * <em>Agreed time</em> is the highest timestamp in the log. The id of a client session has the owner 0.
 * <pre>
 *   absent ── open(boot b, sequence 1) ──▶ open(b, last 1) ── sequence n + 1 ──▶ open(b, last n + 1)
 *
 *   node     open(b) ── open(boot above b) ──▶ open(that boot, last 1); never expires
 *   client   open ── inactive for longer than its timeout ──▶ absent
 *            open ── close ──▶ closed ── agreed time passes the opening's deadline ──▶ absent
 *            closed, or absent after the opening's deadline ── open ──▶ refused
 * </pre>
 *
 * <p>Only sequence last + 1 is accepted, because commands can reach the log out of order. Suppose a leader proposes
 * command 5 in slot 10 and command 6 in slot 11. It crashes, and slot 10 becomes a no-op. If 6 were accepted, the retry
 * of 5 would look like a duplicate and be lost. So 6 is skipped with {@link Verdict#GAP}, and the owner resends from 5.
 *
 * <p>Results are cached until their owner acknowledges them. When a limit is exceeded, the oldest are evicted. The
 * limits are part of the format, because replicas with different limits would answer differently.
 *
 * <p>Used only by the applying thread.
 */
public final class SessionTable {

    /** A gap at this sequence announces that the next one follows a lock. Clients of 0.4.0 ignore it as outdated. */
    public static final long LOCK_ENDED_GAP = 1;

    /** Maximum number of a session's deferred commands that are unacknowledged, and have no deferred successor. */
    static final int DEFERRED_MAX = 64;

    /** Maximum number of client sessions, including closed ones that are still in the table. */
    public static final int CLIENT_SESSIONS_MAX = 65_536;

    /** Maximum number of cached results per session. */
    public static final int SESSION_RESULTS_MAX = 16_384;

    /** Maximum size of one session's cached results, including {@link #RESULT_OVERHEAD_BYTES} for each. */
    public static final int SESSION_RESULT_BYTES_MAX = 4 << 20;

    /** Maximum size of all cached results. When it is exceeded, the cache shrinks to seven eighths of it. */
    public static final int RESULT_BYTES_MAX = 32 << 20;

    /** Bytes counted for each cached result in addition to its length. */
    public static final int RESULT_OVERHEAD_BYTES = 48;

    /** The table's decision about a command. */
    public enum Verdict {
        /** The command is next in its session. The table has advanced and expects the result. */
        APPLY(1),
        /** The command has already taken effect. */
        DUPLICATE(2),
        /** An earlier command of the session is missing. See {@link SessionTable#nextSequence}. */
        GAP(3),
        /** The command belongs to an earlier boot of the session and can no longer take effect. */
        CLOSED(4),
        /** The session is not yet open at the command's boot, or a client session has expired or closed. */
        NOT_OPEN(5),
        /** The opening arrived after its deadline, or after the session was closed. */
        TOO_LATE(6),
        /** The opening would exceed the limit of client sessions. */
        TOO_MANY(7),
        /** The opening uses the session id of another client. */
        COLLISION(8),
        /** The opening is malformed, or its parameters are out of range. */
        OUT_OF_RANGE(9),
        /** The command follows one that was refused for its keys. See {@link SessionTable#refused}. */
        FENCED(10);

        private final byte code;

        Verdict(int code) {
            this.code = (byte) code;
        }

        /** Returns the code used in state hashes. It never changes. */
        public byte code() {
            return code;
        }
    }

    /** The status of an earlier command. */
    public enum Fate {
        /** It took effect. */
        TOOK_EFFECT,
        /** It has not taken effect, but still may. */
        NOT_YET,
        /** It did not take effect, and never will. */
        NEVER,
        /** The table no longer knows the outcome. */
        FORGOTTEN
    }

    private static final byte[] NO_RESULT = new byte[0];
    private static final Comparator<Session> BY_DEADLINE = Comparator.<Session>comparingLong(
                    session -> session.queuedExpiryMillis)
            .thenComparing(session -> session.id);
    private static final Comparator<Session> BY_OLDEST_RESULT =
            Comparator.comparing(session -> SessionCodec.positionOf(session.results.getFirst()));

    private final Map<SessionId, Session> sessions = new HashMap<>();

    /**
     * Client sessions, ordered by the expiry time that they had when they were queued. A command postpones the expiry
     * without reordering this set. When the queued time passes, {@link #timeIs} removes the session or queues it again.
     */
    private final TreeSet<Session> byDeadline = new TreeSet<>(BY_DEADLINE);

    private final SessionCensus census = new SessionCensus();

    private int clients;
    private long resultBytes;

    /**
     * The session of the last lookup, cached because consecutive commands often belong to one session. For an unknown
     * id, this is a placeholder that is not in the table.
     */
    private Session currentSession = new Session(SessionId.NONE);

    /** An empty table. */
    public SessionTable() {}

    // ---- commands ---------------------------------------------------------------------------------------------

    /**
     * Decides whether a session's command takes effect. After {@link Verdict#APPLY}, the caller must call
     * {@link #applied}, {@link #refused} or {@link #closed} before it judges another command.
     *
     * @param agreedMillis agreed time of the command's slot, already passed to {@link #timeIs}
     */
    public Verdict judge(Command command, long agreedMillis) {
        Session session = find(command.session());
        if (command.kind() == Command.Kind.SESSION_OPEN) {
            return command.session().owner() == 0
                    ? openClient(session, command, agreedMillis)
                    : openNode(session, command);
        }
        if (session.isAbsent() || session.closed || command.boot() > session.boot) {
            return Verdict.NOT_OPEN;
        }
        if (session.isFenced()) {
            return Verdict.FENCED;
        }
        if (command.boot() < session.boot) {
            return Verdict.CLOSED;
        }
        session.activeMillis = agreedMillis;
        acknowledge(session, command.acknowledgedBelow());
        if (command.sequence() <= session.last) {
            return Verdict.DUPLICATE;
        }
        if (command.sequence() > session.last + 1) {
            return Verdict.GAP;
        }
        session.last++;
        if (!session.deferred.isEmpty()) {
            // Only an accepted command may do this. The commands in a gap can still name these predecessors.
            session.deferred.removeIf(sequence -> sequence < command.acknowledgedBelow());
        }
        return Verdict.APPLY;
    }

    /** Caches and returns the result of the command that was just accepted. */
    public SessionResult applied(Position position, byte[] result) {
        SessionResult fullResult = new SessionResult(currentSession.last, Status.APPLIED, position, result);
        if (result.length + RESULT_OVERHEAD_BYTES > SESSION_RESULT_BYTES_MAX) {
            appliedWithoutResult(position);
        } else {
            cacheAndEvict(fullResult);
        }
        return fullResult;
    }

    /** Like {@link #applied}, for a command whose result is no longer known. */
    public SessionResult appliedWithoutResult(Position position) {
        return appliedWithoutResult(position, NO_RESULT);
    }

    /** Like {@link #appliedWithoutResult(Position)}, with the cause that {@link Status#RESULT_GONE} describes. */
    public SessionResult appliedWithoutResult(Position position, byte[] cause) {
        SessionResult gone = new SessionResult(currentSession.last, Status.RESULT_GONE, position, cause);
        cacheAndEvict(gone);
        return gone;
    }

    /**
     * Refuses the command that was just accepted, because its group does not serve one of its keys.
     *
     * <p>This <em>fences</em> a client's session. Suppose command 5 is refused, the split is cancelled, and command 6
     * has the same key. Without the fence, 6 would take effect before the client has sent 5 again. A node's session
     * continues, because it never sends a refused command again.
     *
     * @param cause the bytes of {@link Status#KEY_MOVED}
     */
    public SessionResult refused(Position position, byte[] cause) {
        Session session = currentSession;
        SessionResult refusal = new SessionResult(session.last, Status.KEY_MOVED, position, cause);
        session.refusal = refusal;
        if (session.isFenced()) {
            session.last--;
        } else {
            cacheAndEvict(refusal);
        }
        return refusal;
    }

    /** Declines the command that was just accepted. Its sequence number is used up, and the session continues. */
    public SessionResult declined(Position position, Decline cause) {
        return declined(position, cause.encode());
    }

    /** Like {@link #declined(Position, Decline)}, with the encoded cause. */
    public SessionResult declined(Position position, byte[] cause) {
        var declined = new SessionResult(currentSession.last, Status.DECLINED, position, cause);
        currentSession.declined = declined;
        cacheAndEvict(declined);
        return declined;
    }

    /** Returns whether the command that was just accepted would overtake its deferred predecessor. */
    public boolean followsDeferred(Command command) {
        return !currentSession.deferred.isEmpty() && currentSession.deferred.contains(command.predecessor());
    }

    /**
     * Declines the command that was just accepted, so that its sender repeats it. Returns null if the command does not
     * permit that, or the session has too many such commands. A command that {@link #followsDeferred} always fits.
     */
    public @Nullable SessionResult tryDefer(Position position, Command command) {
        List<Long> deferred = currentSession.deferred;
        deferred.remove(Long.valueOf(command.predecessor()));
        if (command.predecessor() == 0 || deferred.size() >= DEFERRED_MAX) {
            return null;
        }
        deferred.add(command.sequence());
        return declined(position, Decline.DEFERRED);
    }

    /** Takes back the acceptance of a command that must wait. The session's later commands then follow a gap. */
    public void postpone() {
        currentSession.last--;
    }

    /** Returns the refusal that has fenced the session of the last {@link Verdict#FENCED}. */
    public SessionResult fence() {
        return Objects.requireNonNull(currentSession.refusal);
    }

    private void cacheAndEvict(SessionResult result) {
        Session session = currentSession;
        cacheResult(session, result);
        while (session.results.size() > SESSION_RESULTS_MAX || session.resultBytes > SESSION_RESULT_BYTES_MAX) {
            evictOldest(session);
        }
        if (resultBytes > RESULT_BYTES_MAX) {
            shrinkCache();
        }
    }

    /** Closes the session whose close command was just accepted. */
    public SessionResult closed(Position position, long agreedMillis) {
        Session session = currentSession;
        SessionResult answer = new SessionResult(session.last, Status.APPLIED, position, NO_RESULT);
        clearResults(session);
        byDeadline.remove(session);
        session.closed = true;
        if (agreedMillis > session.opening.notAfterAgreedMillis()) {
            forget(session);
        } else {
            scheduleExpiry(session);
        }
        return answer;
    }

    private Verdict openNode(Session session, Command command) {
        if (command.sequence() != 1 || command.boot() < 1) {
            return Verdict.OUT_OF_RANGE;
        }
        if (session.isAbsent()) {
            sessions.put(session.id, session);
        } else if (command.boot() <= session.boot) {
            return command.boot() == session.boot ? Verdict.DUPLICATE : Verdict.CLOSED;
        }
        session.begin(command.boot());
        clearResults(session);
        return Verdict.APPLY;
    }

    private Verdict openClient(Session session, Command command, long agreedMillis) {
        if (session.isFenced() && command.equals(SessionOpening.resumptionOf(session.id))) {
            session.refusal = null;
            return Verdict.DUPLICATE;
        }
        SessionOpening opening = SessionCodec.openingOf(command);
        if (opening == null || !opening.isWithinBounds(agreedMillis)) {
            return Verdict.OUT_OF_RANGE;
        }
        if (!session.isAbsent()) {
            if (!session.opening.equals(opening)) {
                return Verdict.COLLISION;
            }
            if (session.closed) {
                return Verdict.TOO_LATE;
            }
            session.activeMillis = agreedMillis;
            return Verdict.DUPLICATE;
        }
        if (agreedMillis > opening.notAfterAgreedMillis()) {
            return Verdict.TOO_LATE;
        }
        if (clients >= CLIENT_SESSIONS_MAX) {
            return Verdict.TOO_MANY;
        }
        sessions.put(session.id, session);
        clients++;
        session.begin(command.boot());
        session.opening = opening;
        census.add(session);
        session.activeMillis = agreedMillis;
        scheduleExpiry(session);
        return Verdict.APPLY;
    }

    private Session find(SessionId id) {
        if (!currentSession.id.equals(id)) {
            Session known = sessions.get(id);
            currentSession = known == null ? new Session(id) : known;
        }
        return currentSession;
    }

    // ---- results ----------------------------------------------------------------------------------------------

    private void cacheResult(Session session, SessionResult result) {
        session.results.addLast(result);
        session.resultBytes += costOf(result);
        resultBytes += costOf(result);
    }

    private void acknowledge(Session session, long below) {
        long firstKept = session.last - session.results.size() + 1;
        while (firstKept < below && !session.results.isEmpty()) {
            evictOldest(session);
            firstKept++;
        }
    }

    private void evictOldest(Session session) {
        long cost = costOf(session.results.removeFirst());
        session.resultBytes -= cost;
        resultBytes -= cost;
    }

    /** Evicts the oldest eighth of the cache at once, so that this scan is not needed for every command. */
    private void shrinkCache() {
        PriorityQueue<Session> byOldest = new PriorityQueue<>(BY_OLDEST_RESULT);
        for (Session session : sessions.values()) {
            if (!session.results.isEmpty()) {
                byOldest.add(session);
            }
        }
        while (resultBytes > RESULT_BYTES_MAX / 8 * 7) {
            Session session = byOldest.remove();
            evictOldest(session);
            if (!session.results.isEmpty()) {
                byOldest.add(session);
            }
        }
    }

    /** Deletes the cached results of a removed node. The node's sessions stay, so that late duplicates are skipped. */
    public void dropResults(Predicate<SessionId> removed) {
        for (Session session : sessions.values()) {
            if (removed.test(session.id)) {
                clearResults(session);
            }
        }
    }

    private void clearResults(Session session) {
        while (!session.results.isEmpty()) {
            evictOldest(session);
        }
    }

    private static long costOf(SessionResult result) {
        return RESULT_OVERHEAD_BYTES + (long) result.result().length;
    }

    // ---- time -------------------------------------------------------------------------------------------------

    /** Advances agreed time, and expires the client sessions that were inactive for longer than their timeout. */
    public void timeIs(long agreedMillis) {
        while (!byDeadline.isEmpty() && byDeadline.first().queuedExpiryMillis < agreedMillis) {
            Session session = byDeadline.pollFirst();
            if (session.expiresAfterMillis() < agreedMillis) {
                clearResults(session);
                forget(session);
            } else {
                scheduleExpiry(session);
            }
        }
    }

    /** Gives each open client session more time, because its client could not reach a cluster that did not run. */
    public void postponeExpiry(long millis) {
        byDeadline.forEach(session -> session.activeMillis += millis);
    }

    /** Returns the earliest agreed time (log timestamp) at which a session can expire, or {@link Long#MAX_VALUE}. */
    public long nothingExpiresBeforeMillis() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().queuedExpiryMillis + 1;
    }

    private void scheduleExpiry(Session session) {
        session.queuedExpiryMillis = session.expiresAfterMillis();
        byDeadline.add(session);
    }

    private void forget(Session session) {
        sessions.remove(session.id);
        census.remove(session);
        clients--;
        if (currentSession == session) {
            currentSession = new Session(session.id);
        }
    }

    // ---- queries ----------------------------------------------------------------------------------------------

    /** Returns the next expected sequence number, or 1 if the session is not open at this boot. */
    public long nextSequence(SessionId id, long boot) {
        Session session = sessions.get(id);
        return session == null || session.closed || session.boot != boot ? 1 : session.last + 1;
    }

    /**
     * Returns the cached results of the session at this boot, in sequence order. They include its last refusal of
     * each kind, even if that is no longer cached.
     */
    public List<SessionResult> resultsOf(SessionId id, long boot) {
        Session session = sessions.get(id);
        if (session == null || session.boot != boot) {
            return List.of();
        }
        List<SessionResult> results = new ArrayList<>(session.results);
        long lastEvicted = session.last - results.size();
        for (SessionResult refusal : Arrays.asList(session.refusal, session.declined)) {
            if (refusal != null && (refusal.sequence() <= lastEvicted || refusal.sequence() > session.last)) {
                results.add(refusal);
                results.sort(Comparator.comparingLong(SessionResult::sequence));
            }
        }
        return Collections.unmodifiableList(results);
    }

    /** Returns the boot at which the session is open, or 0 if it is not open. */
    public long bootOf(SessionId id) {
        Session session = sessions.get(id);
        return session == null || session.closed ? 0 : session.boot;
    }

    /** Returns the status of a command. */
    public Fate fateOf(SessionId id, long boot, long sequence) {
        Session session = sessions.get(id);
        if (session == null || session.closed || boot > session.boot) {
            return id.owner() == 0 ? Fate.FORGOTTEN : Fate.NOT_YET;
        }
        if (boot == session.boot) {
            return sequence <= session.last ? pastFateOf(session, sequence) : Fate.NOT_YET;
        }
        if (boot == session.previousBoot) {
            if (sequence <= session.previousBootRefusedSequence) {
                return Fate.FORGOTTEN;
            }
            return sequence <= session.previousBootLastSequence ? Fate.TOOK_EFFECT : Fate.NEVER;
        }
        return Fate.FORGOTTEN;
    }

    /** Up to a session's last refusal, only a cached result shows whether a command was refused too. */
    private static Fate pastFateOf(Session session, long sequence) {
        if (sequence > session.lastSkippedSequence()) {
            return Fate.TOOK_EFFECT;
        }
        return session.results.stream()
                .filter(result -> result.sequence() == sequence)
                .map(result -> result.status().isRefusal() ? Fate.NEVER : Fate.TOOK_EFFECT)
                .findFirst()
                .orElse(sequence == session.lastSkippedSequence() ? Fate.NEVER : Fate.FORGOTTEN);
    }

    /** Returns the number of sessions, including closed ones that are still in the table. */
    public int size() {
        return sessions.size();
    }

    /** Returns the client sessions by user. The census follows this table, and any thread may read it. */
    public SessionCensus census() {
        return census;
    }

    /** Returns the size of all cached results, including their overhead. */
    public long resultBytes() {
        return resultBytes;
    }

    // ---- snapshots --------------------------------------------------------------------------------------------

    /** Writes the whole table; the same table gives the same bytes. */
    public void writeTo(DataOutput out) throws IOException {
        write(new ArrayList<>(sessions.values()), out);
    }

    /** Like {@link #writeTo}, without the sessions of nodes. */
    public void writeClientsTo(DataOutput out) throws IOException {
        List<Session> ofClients = new ArrayList<>(sessions.values());
        ofClients.removeIf(session -> session.id.owner() != 0);
        write(ofClients, out);
    }

    private static void write(List<Session> all, DataOutput out) throws IOException {
        all.sort(Comparator.comparing(session -> session.id));
        SessionCodec.write(all, out);
    }

    /**
     * Reads the output of {@link #writeTo} from this version or an earlier one.
     *
     * @throws IOException if the input is truncated or malformed
     */
    public static SessionTable readFrom(DataInput in) throws IOException {
        SessionTable table = new SessionTable();
        SessionCodec.read(in, table::restore);
        if (table.clients > CLIENT_SESSIONS_MAX || table.resultBytes > RESULT_BYTES_MAX) {
            throw new IOException("session table: " + table.clients + " sessions of clients with " + table.resultBytes
                    + " bytes of results are out of range");
        }
        return table;
    }

    private boolean restore(Session session) {
        if (sessions.putIfAbsent(session.id, session) != null) {
            return false;
        }
        resultBytes += session.resultBytes;
        if (session.id.owner() == 0) {
            clients++;
            census.add(session);
            scheduleExpiry(session);
        }
        return true;
    }
}
