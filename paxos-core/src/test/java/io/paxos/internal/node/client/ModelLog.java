// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A log of commands, with replicas of a simplified session table that apply it at their own pace. The result of a
 * command is its payload. Not thread-safe.
 */
public final class ModelLog {
    private static final byte[] NOTHING = {};

    /** One slot. */
    private record Entry(Command command, long agreedMillis, boolean meetsLock) {}

    private final List<Entry> entries = new ArrayList<>();
    private final int resultsKept;
    public long agreedMillis = 1_000;

    /** The payloads in the order in which they took effect. The first replica to apply a slot records it. */
    public final List<String> effects = new ArrayList<>();

    /** Whether the result of an opening offers deferrals. */
    boolean offersDeferrals;

    /** Whether the commands that are appended now meet a lock. Only those with a predecessor notice it. */
    boolean isLocked;

    private int effectsUpTo;

    public ModelLog(int resultsKept) {
        this.resultsKept = resultsKept;
    }

    public void append(Command command) {
        entries.add(new Entry(command, agreedMillis, isLocked));
    }

    public int size() {
        return entries.size();
    }

    /** One replica of the table, and the receivers attached to it. */
    public final class Replica {
        private final Map<SessionId, Session> table = new TreeMap<>();
        private final Map<SessionId, SessionReceiver> receivers = new LinkedHashMap<>();
        private int applied;
        private long agreed;

        boolean isBehind() {
            return applied < entries.size();
        }

        long agreedMillis() {
            return agreed;
        }

        public void attach(SessionId id, SessionReceiver receiver) {
            SessionReceiver earlier = receivers.put(id, receiver);
            if (earlier != null) {
                earlier.ended("attached anew");
            }
            Session session = live(id);
            receiver.attached(
                    session == null ? 1 : session.last + 1, session == null ? List.of() : session.reportedResults());
        }

        public void detach(SessionId id, SessionReceiver receiver) {
            receivers.remove(id, receiver);
        }

        void detachAll() {
            receivers.clear();
        }

        public void endAll(String why) {
            List<SessionReceiver> all = List.copyOf(receivers.values());
            receivers.clear();
            all.forEach(each -> each.ended(why));
        }

        /** Applies all remaining entries. */
        public void applyAll() {
            while (isBehind()) {
                applyNext();
            }
        }

        void applyNext() {
            Entry entry = entries.get(applied++);
            agreed = Math.max(agreed, entry.agreedMillis());
            table.values().removeIf(session -> agreed - session.activeMillis > session.timeoutMillis);
            Command command = entry.command();
            Position position = new Position(applied, 0);
            SessionReceiver receiver = receivers.get(command.session());
            Session session = live(command.session());
            if (command.kind() == Command.Kind.SESSION_OPEN) {
                SessionResult result = open(command, session, position);
                if (receiver != null) {
                    receiver.results(List.of(result));
                }
                return;
            }
            if (session == null) {
                if (receiver != null) {
                    receiver.results(List.of(
                            new SessionResult(command.sequence(), SessionResult.Status.EXPIRED, position, NOTHING)));
                }
            } else if (command.sequence() > session.last + 1) {
                if (receiver != null) {
                    receiver.gap(session.last + 1);
                }
            } else if (session.deferrals.ceilingKey(command.sequence()) == null) { // Else "gone" could be untrue.
                SessionResult result = apply(command, session, position, entry.meetsLock());
                if (receiver != null) {
                    receiver.results(List.of(result));
                }
            }
        }

        private SessionResult open(Command command, Session session, Position position) {
            SessionOpening asked = SessionOpening.decode(command.payload());
            if (session != null && session.nonce != asked.nonceLow()) {
                return new SessionResult(1, SessionResult.Status.COLLISION, position, NOTHING);
            }
            if (session == null && agreed > asked.notAfterAgreedMillis()) {
                return new SessionResult(1, SessionResult.Status.EXPIRED, position, NOTHING);
            }
            if (session == null) {
                table.put(command.session(), new Session(asked, agreed));
            } else {
                session.activeMillis = agreed;
            }
            return new SessionResult(
                    1, SessionResult.Status.APPLIED, position, offersDeferrals ? new byte[] {1} : NOTHING);
        }

        private SessionResult apply(Command command, Session session, Position position, boolean meetsLock) {
            session.activeMillis = agreed;
            session.results.headMap(command.acknowledgedBelow()).clear();
            if (command.sequence() <= session.last) {
                SessionResult kept = session.results.get(command.sequence());
                return kept != null
                        ? kept
                        : new SessionResult(command.sequence(), SessionResult.Status.RESULT_GONE, null, NOTHING);
            }
            session.last++;
            boolean isDeferred =
                    command.predecessor() != 0 && (meetsLock || session.deferrals.containsKey(command.predecessor()));
            if (!isDeferred && applied > effectsUpTo && command.kind() == Command.Kind.COMMAND) {
                effects.add(new String(command.payload(), StandardCharsets.US_ASCII));
            }
            effectsUpTo = Math.max(effectsUpTo, applied);
            SessionResult result =
                    new SessionResult(command.sequence(), SessionResult.Status.APPLIED, position, command.payload());
            if (isDeferred) {
                result = new SessionResult(
                        command.sequence(), SessionResult.Status.DECLINED, position, Decline.DEFERRED.encode());
                session.deferrals.put(command.sequence(), result);
            }
            session.results.put(command.sequence(), result);
            if (session.results.size() > resultsKept) {
                session.results.pollFirstEntry();
            }
            if (command.kind() == Command.Kind.SESSION_CLOSE) {
                table.remove(command.session());
            }
            return result;
        }

        private Session live(SessionId id) {
            return table.get(id);
        }
    }

    private static final class Session {
        private final long nonce;
        private final long timeoutMillis;
        private long activeMillis;
        private long last = 1;
        private final TreeMap<Long, SessionResult> results = new TreeMap<>();
        private final TreeMap<Long, SessionResult> deferrals = new TreeMap<>();

        Session(SessionOpening asked, long agreed) {
            this.nonce = asked.nonceLow();
            this.timeoutMillis = asked.timeoutMillis();
            this.activeMillis = agreed;
        }

        /** The last deferral outlasts its cached result. */
        List<SessionResult> reportedResults() {
            var reported = new TreeMap<>(results);
            if (!deferrals.isEmpty()) {
                reported.putAll(deferrals.tailMap(deferrals.lastKey()));
            }
            return List.copyOf(reported.values());
        }
    }
}
