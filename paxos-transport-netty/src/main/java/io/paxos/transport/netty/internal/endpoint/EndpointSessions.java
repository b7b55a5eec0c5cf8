// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.SessionAdmission;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ReportedRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The client sessions that are <em>attached</em> through one connection, which means that the connection carries their
 * commands and results. Runs on the event loop.
 *
 * <p>The client and the log have different ids for the session of a named user; see {@link SessionUser}. Only this
 * class translates them, so a client cannot name the session of another user. It also checks the user of each session,
 * because a client can search for an id whose hash collides.
 */
final class EndpointSessions {
    private final EndpointContext endpoint;
    private final NodeChannel node;
    private final CommandIntake intake;

    /** The sessions by the id that the client has chosen. */
    private final Map<SessionId, EndpointSession> sessions = new LinkedHashMap<>();

    private final Map<SessionId, EndpointSession> sessionsByIdInLog = new HashMap<>();

    /** What all sessions together have in flight. */
    final EndpointSession.Load load = new EndpointSession.Load();

    private final SessionAdmission.Validator validator = this::objectionTo;

    private ReportedRange reported = ReportedRange.ALL;

    /**
     * Creates an instance without sessions.
     *
     * @param node receives the node's reports, on the node's threads
     * @param intake receives the commands
     */
    EndpointSessions(EndpointContext endpoint, NodeChannel node, CommandIntake intake) {
        this.endpoint = endpoint;
        this.node = node;
        this.intake = intake;
    }

    /**
     * Attaches a session that is not attached.
     *
     * @return a description of the client's protocol violation, or null
     */
    @Nullable
    String attach(SessionId id, long boot) {
        if (id.owner() != 0 || id.tag() == 0) {
            return "session " + id + ", which is not a client session";
        }
        if (sessions.size() >= endpoint.limits.sessionsMax()) {
            return "more than " + endpoint.limits.sessionsMax() + " sessions";
        }
        String denial = node.denialOf("a command", ClientRight.WRITE);
        if (denial != null) {
            node.enqueue(new ClientMessage.Ended(id, denial));
            return null;
        }
        EndpointSession session = new EndpointSession(id, node.login().user().idInLog(id), node, reported.owned());
        sessions.put(id, session);
        if (mustForbid(session)) {
            session.forbid();
            return null;
        }
        sessionsByIdInLog.put(session.idInLog, session);
        try {
            node.gateway().attach(session.idInLog, boot, session);
        } catch (IllegalArgumentException refused) {
            return "session " + id + ", " + refused.getMessage();
        }
        return null;
    }

    /**
     * Returns whether the session belongs to another user, or would lie in the range that is reserved for named users.
     * Such a session appears to have expired, so the client picks another id. The default user keeps a reserved id that
     * it had before the server had users.
     */
    private boolean mustForbid(EndpointSession session) {
        if (!mayCollide(session)) {
            return false;
        }
        SessionUser user = node.login().user();
        SessionCensus census = node.gateway().sessionCensus();
        return user.isDefault() ? !census.contains(user, session.idInLog) : census.isForeign(user, session.idInLog);
    }

    private boolean mayCollide(EndpointSession session) {
        return endpoint.guard != null && SessionUser.isReserved(session.idInLog);
    }

    private boolean mayForward(EndpointSession session) {
        return !mayCollide(session)
                || node.gateway().sessionCensus().mayForward(node.login().user(), session.idInLog);
    }

    /** Ends the attachment if another user has opened a session with its id in the meantime. */
    private boolean endIfForeign(EndpointSession session) {
        boolean isForeign = mayCollide(session)
                && !session.isForbidden()
                && node.gateway().sessionCensus().isForeign(node.login().user(), session.idInLog);
        if (isForeign) {
            detach(session.id);
            node.enqueue(new ClientMessage.Ended(session.id, "the id of the session is taken"));
        }
        return isForeign;
    }

    void detach(SessionId id) {
        EndpointSession session = sessions.get(id);
        if (session != null) {
            forget(session);
            node.gateway().detach(session.idInLog, session);
        }
    }

    /** Detaches all sessions, after the connection has closed. */
    void detachAll() {
        for (EndpointSession session : sessions.values()) {
            node.gateway().detach(session.idInLog, session);
        }
        sessions.clear();
        sessionsByIdInLog.clear();
    }

    /** Removes the session, including its commands that the node has not accepted yet. */
    private void forget(EndpointSession session) {
        sessions.remove(session.id);
        sessionsByIdInLog.remove(session.idInLog);
        session.releaseAll(load);
        intake.dropCommandsOf(session.idInLog);
    }

    /**
     * Accepts the commands of one frame. Drops those of sessions that are not attached, and those after a rejected
     * command. The client resends them when it attaches the session again.
     *
     * @return a description of the client's protocol violation, or null
     */
    @Nullable
    String submit(List<Command> commands) {
        EndpointSession session = null;
        boolean mayForward = false;
        boolean hasProbed = false;
        for (Command command : commands) {
            boolean sameSession = session != null && session.id.equals(command.session());
            session = sameSession ? session : sessions.get(command.session());
            if (session != null && !sameSession) {
                mayForward = mayForward(session);
                hasProbed = false;
                session = endIfForeign(session) ? null : session;
            }
            if (session == null || session.isBlocked(command.sequence())) {
                continue;
            }
            if (!isAllowedFromClient(command)) {
                return "a " + command;
            }
            if (session.isForbidden()) {
                session.answer(command, SessionResult.Status.EXPIRED);
            } else if (command.kind() == Command.Kind.SESSION_OPEN && !reserveOpening(session)) {
                session.answer(command, SessionResult.Status.REFUSED_TOO_MANY_SESSIONS);
            } else if (command.kind() != Command.Kind.SESSION_OPEN && !mayForward) {
                session.withhold(command.sequence());
                if (!hasProbed) {
                    hasProbed = true;
                    intake.add(SessionCensus.probeOf(
                            session.inLog(command, node.login().user())));
                }
            } else if (!session.rejectIfMisdirected(command) && passesGate(command, session)) {
                session.countInFlight(command.sequence(), command.payload().length, !sameSession, load);
                intake.add(session.inLog(command, node.login().user()));
            }
        }
        return null;
    }

    private boolean passesGate(Command command, EndpointSession session) {
        TransactionGate gate = node.transactions;
        return command.kind() != Command.Kind.TRANSACTION || gate == null || gate.admit(command, node.group, session);
    }

    private boolean reserveOpening(EndpointSession session) {
        return endpoint.guard == null || node.node.quota.reserve(node.login().user(), session.idInLog);
    }

    /** Returns whether the application's filter refuses one of the commands. */
    boolean filtersAny(List<Command> commands) {
        CommandFilter filter = endpoint.filter();
        return filter != null
                && commands.stream()
                        .anyMatch(
                                command -> filter.refusalOf(node.group, command).isPresent());
    }

    /** Rejects the first invalid or filtered command of each session. Returns those that may still reach the log. */
    List<Command> rejectInvalid(List<Command> commands) {
        List<Command> valid = new ArrayList<>();
        for (Command command : commands) {
            EndpointSession session = sessionsByIdInLog.get(command.session());
            if (session != null && session.admission.decide(command, validator) == SessionAdmission.Decision.FORWARD) {
                valid.add(command);
            }
        }
        return valid;
    }

    private @Nullable Objection objectionTo(Command command) {
        CommandFilter filter = endpoint.filter();
        Optional<String> reason = switch (command.kind()) {
            case COMMAND -> node.gateway().validate(command.payload());
            case TRANSACTION -> node.gateway().validateTransaction(command);
            default -> Optional.empty();
        };
        if (reason.isEmpty() && filter != null) {
            reason = filter.refusalOf(node.group, command);
        }
        return reason.map(Objection::invalid).orElse(null);
    }

    /** Asks the client to send the commands again after a pause. */
    void refuseAsOverloaded(List<Command> commands) {
        Map<SessionId, Long> firstBySession = new LinkedHashMap<>();
        commands.forEach(command -> firstBySession.merge(command.session(), command.sequence(), Math::min));
        firstBySession.forEach((id, first) -> {
            EndpointSession session = sessionsByIdInLog.get(id);
            if (session != null) {
                session.refused(first, SessionReceiver.Refusal.OVERLOADED);
            }
        });
    }

    /** Records that the node has accepted the commands. */
    void onForwarded(List<Command> commands) {
        EndpointSession session = null;
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            if (session == null || !session.idInLog.equals(command.session())) {
                session = sessionsByIdInLog.get(command.session());
            }
            if (session != null) {
                session.admission.onForwarded(command.sequence());
            }
        }
    }

    private boolean isAllowedFromClient(Command command) {
        return switch (command.kind()) {
            case COMMAND, SESSION_OPEN, SESSION_CLOSE, TRANSACTION ->
                command.payload().length <= node.gateway().commandBytesMax();
            case NO_OP,
                    MEMBERSHIP,
                    TICK,
                    FEATURE_LEVEL,
                    MEMBERSHIP_COMPLETE,
                    NODE_ADDRESS,
                    RANGE_STEP,
                    EXCHANGE,
                    AGREED_RELEASE,
                    SKIP -> false;
        };
    }

    private static long highestSequence(List<SessionResult> results) {
        long highest = 0;
        for (SessionResult result : results) {
            highest = Math.max(highest, result.sequence());
        }
        return highest;
    }

    /** Converts the node's report into messages. Ignores the report if its session has since been detached. */
    void report(EndpointSession.Update update, ResponsePacker answers) {
        EndpointSession session = update.session();
        if (sessions.get(session.id) != session || endIfForeign(session)) {
            return;
        }
        if (update instanceof EndpointSession.Update.Results results) {
            long highest = highestSequence(results.results());
            session.releaseUpTo(highest, load);
            session.advanceNextSequence(highest + 1);
            reported = reported.after(results.results());
            answers.results(session.id, results.results());
        } else if (update instanceof EndpointSession.Update.Attached attached) {
            session.releaseAll(load);
            session.advanceNextSequence(attached.nextSequence());
            reported = reported.after(attached.cachedResults());
            answers.attached(session.id, attached.nextSequence(), attached.cachedResults());
        } else if (update instanceof EndpointSession.Update.Gap gap) {
            session.releaseAll(load);
            answers.message(new ClientMessage.Gap(session.id, gap.nextSequence()));
        } else if (update instanceof EndpointSession.Update.Refused refused) {
            session.releaseAll(load);
            answers.message(new ClientMessage.Refused(session.id, refused.firstSequence(), refused.why()));
        } else if (update instanceof EndpointSession.Update.Ended ended) {
            forget(session);
            answers.message(new ClientMessage.Ended(session.id, ended.why()));
        } else if (update instanceof EndpointSession.Update.Rejected rejected) {
            session.releaseAll(load);
            answers.message(rejected.message());
        }
        if (session.hasWithheld() && mayForward(session)) {
            session.requestWithheld(answers);
        }
    }
}
