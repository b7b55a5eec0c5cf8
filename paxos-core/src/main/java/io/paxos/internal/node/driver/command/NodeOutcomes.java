// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.CommandOutcome.Reason;
import io.paxos.internal.node.client.CommandOutcome.Refused;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.model.SessionId;

/** The outcomes that a node reports for its own unsuccessful commands, with their texts. */
public final class NodeOutcomes {

    public static final Refused NO_LEADER =
            new Refused(Reason.NO_LEADER, "no leader took the command within its deadline; it never left this node");

    public static final Refused OVERLOADED = new Refused(
            Reason.OVERLOADED,
            "too many commands or callbacks are in progress; the command never left this node."
                    + " Try again later, or limit the commands in flight as PaxosNode.submit describes."
                    + " The limits are submittedCommandsMax and submittedBytesMax, and on a host backlogBytesMax");

    public static final Refused CLOSED = new Refused(Reason.CLOSED, "the node was closed; the command never left it");

    public static final Refused LOST =
            new Refused(Reason.LOST, "the command was not applied before its node restarted, and never will be");

    public static final Refused WITNESS_FULL = new Refused(
            Reason.OVERLOADED,
            RefusalTexts.textOf(
                    RefusalCause.WITNESS_FULL, "; the command never left this node. See the node's health"));

    public static final Refused WITNESS =
            new Refused(Reason.CLOSED, "this node is a witness, and serves no client: use a full member");

    private static final String DEADLINE_PASSED = "its deadline passed before its outcome was known";

    public static final String NODE_CLOSED = "the node was closed before its outcome was known";

    public static final String NODE_REMOVED = RefusalTexts.textOf(RefusalCause.NODE_REMOVED, ": use a current member");

    /** The outcome of a command that a removed node has not sent. */
    public static final Refused REMOVED = new Refused(Reason.CLOSED, NODE_REMOVED);

    public static final String STATE_WITHHELD =
            "this node's state differs from another member's, so it answers nothing: use another member";

    /** Like a missing leader, these two refusals make a client try another member. */
    public static final Refused WITHHELD = new Refused(Reason.NO_LEADER, STATE_WITHHELD);

    public static final ReadFailure WITHHELD_READ = ReadFailure.of(ReadFailure.Kind.NO_LEADER, STATE_WITHHELD);

    private NodeOutcomes() {}

    /** Returns the outcome of a command whose result this node withholds. */
    public static CommandOutcome withheldInFlight(SessionId session, long boot, long sequence) {
        return new CommandOutcome.Unknown(session, boot, sequence, STATE_WITHHELD, false);
    }

    /** Returns the outcome of a command that was in flight at its deadline. */
    public static CommandOutcome timedOut(SessionId session, long boot, long sequence) {
        return new CommandOutcome.Unknown(session, boot, sequence, DEADLINE_PASSED, true);
    }

    /**
     * Returns whether the answer to a lookup reveals the command's outcome. Of the refusals, only {@link #LOST} does.
     * Any other one concerns the lookup, for example because the node was closed.
     */
    public static boolean settlesLookup(CommandOutcome answer) {
        return answer instanceof Refused refused
                ? refused.reason() == Reason.LOST
                : answer instanceof CommandOutcome.Applied || answer instanceof CommandOutcome.ResultGone;
    }

    /** Returns the reason that a client receives when a member refuses its commands. */
    public static SessionReceiver.Refusal refusalOf(RefusalReason reason) {
        return reason == RefusalReason.OVERLOADED
                ? SessionReceiver.Refusal.OVERLOADED
                : SessionReceiver.Refusal.NO_LEADER;
    }

    static CommandOutcome closedInFlight(SessionId session, long boot, long sequence) {
        return new CommandOutcome.Unknown(session, boot, sequence, NODE_CLOSED, false);
    }
}
