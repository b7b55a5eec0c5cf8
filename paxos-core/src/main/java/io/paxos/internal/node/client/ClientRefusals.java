// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.model.Decline;
import io.paxos.internal.node.client.CommandOutcome.Reason;
import io.paxos.internal.node.client.CommandOutcome.Refused;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionTable;

/** The refusals that a remote client reports, with their texts. */
public final class ClientRefusals {

    /** The client was closed before it sent the command. */
    public static final Refused CLOSED = new Refused(Reason.CLOSED, "the client was closed before it sent the command");

    static final Refused SESSION_ENDED =
            new Refused(Reason.SESSION_EXPIRED, "the session ended before the command reached the log");

    static final Refused NOT_OPENED = new Refused(
            Reason.NO_LEADER, "no leader opened a session before the deadline; check that a quorum of voters is up");

    static final Refused QUEUED = new Refused(
            Reason.OVERLOADED, "the deadline passed while the command waited for the results of earlier commands");

    public static final Refused RELEASE_UNCONFIRMED =
            new Refused(Reason.NO_LEADER, "a group did not confirm in time that it has the release for its part");
    static final Refused DEFERRED = new Refused(Reason.OVERLOADED, Decline.DEFERRED.describe());

    private ClientRefusals() {}

    /** Returns the refusal of a command whose payload exceeds the limit. */
    public static Refused tooLarge(int bytes, int bytesMax) {
        return tooLarge(bytes, bytesMax, "batchBytesMax");
    }

    /** Like {@link #tooLarge(int, int)}, for a limit that follows from another setting. */
    public static Refused tooLarge(int bytes, int bytesMax, String setting) {
        String rest = bytes + " bytes is outside the allowed range 0.." + bytesMax + ", which follows from " + setting
                + ". Split the command, or raise that setting";
        return new Refused(Reason.TOO_LARGE, RefusalTexts.textOf(RefusalCause.COMMAND_TOO_LARGE, rest));
    }

    static Refused byNode(SessionReceiver.Refusal refusal) {
        return switch (refusal) {
            case OVERLOADED -> new Refused(Reason.OVERLOADED, "the leader had no capacity before the deadline");
            case NO_LEADER ->
                new Refused(
                        Reason.NO_LEADER,
                        "no leader accepted the command before the deadline; check that a quorum of voters is up,"
                                + " and read the health of the nodes");
        };
    }

    /** Returns the refusal of a command that the home has kept out of the log. */
    static Refused byRejection(String detail) {
        Reason reason = switch (RefusalTexts.causeOf(detail)) {
            case WITNESS_FULL, KEY_LOCKED, REPLICA_WAKING -> Reason.OVERLOADED;
            case TRANSACTIONS_UNAVAILABLE -> Reason.NO_LEADER;
            case COMMAND_TOO_LARGE, TRANSACTION_TOO_LARGE -> Reason.TOO_LARGE;
            case MISSING_RELEASE, UNKNOWN_FIELD, NODE_REMOVED, GROUP_DENIED, OTHER -> Reason.INVALID;
        };
        return new Refused(reason, detail);
    }

    /** Returns the text for a transaction that is valid, and that the cluster cannot run yet. */
    public static String transactionsUnavailable(String obstacle) {
        return RefusalTexts.textOf(RefusalCause.TRANSACTIONS_UNAVAILABLE, obstacle);
    }

    static Refused bySessionTable(SessionResult.Status status) {
        String remedy = status == SessionResult.Status.REFUSED_TOO_MANY_SESSIONS
                ? "; all " + SessionTable.CLIENT_SESSIONS_MAX
                        + " sessions of the cluster are in use, or all of this user."
                        + " Reuse clients, or wait until idle sessions expire"
                : "";
        return new Refused(Reason.OVERLOADED, "no session could be opened within its deadline: " + status + remedy);
    }
}
