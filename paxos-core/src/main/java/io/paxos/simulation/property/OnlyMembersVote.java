// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import io.paxos.message.Message;
import io.paxos.model.DurableRecord;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that only voters promise, vote, or send messages about either.
 *
 * <p>A learner belongs to no quorum (Reconfiguring a State Machine, section 2.1). A node that lost its directory has
 * forgotten its promises (Paxos Made Simple, section 2.5). Both may fetch chosen values and submit commands.
 */
public final class OnlyMembersVote implements Property {

    /** Nodes whose current incarnation is not a voter. */
    private final TreeSet<NodeId> nonVoters = new TreeSet<>();

    private @Nullable Membership membership;

    /** Creates the property for one run. */
    public OnlyMembersVote() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(
                TraceEvent.Kind.RUN_BEGAN,
                TraceEvent.Kind.STARTED,
                TraceEvent.Kind.FORCED,
                TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.MessageSent sent) {
            return !nonVoters.isEmpty() && nonVoters.contains(sent.from()) && isVoterMessage(sent.message())
                    ? sent.from() + " is not a voter, but sends " + sent.message()
                    : null;
        }
        Membership voters = membership;
        if (event instanceof TraceEvent.Forced forced) {
            for (DurableRecord record : forced.records()) {
                boolean votes = record instanceof DurableRecord.Promised || record instanceof DurableRecord.Accepted;
                if (votes && voters != null && !voters.isVoter(forced.member())) {
                    return forced.member() + " is not a voter, but writes " + record;
                }
            }
        } else if (event instanceof TraceEvent.Started started) {
            if (voters != null && !voters.isVoter(started.member())) {
                nonVoters.add(started.member().node());
            } else {
                nonVoters.remove(started.member().node());
            }
        } else if (event instanceof TraceEvent.RunBegan began) {
            membership = began.membership();
        }
        return null;
    }

    private static boolean isVoterMessage(Message message) {
        return message instanceof Message.Promise
                || message instanceof Message.Accepted
                || message instanceof Message.Rejected
                || message instanceof Message.HeartbeatAck
                || message instanceof Message.CanvassReply
                || message instanceof Message.Canvass
                || message instanceof Message.Prepare
                || message instanceof Message.Accept
                || message instanceof Message.Heartbeat
                || message instanceof Message.ChosenNotice
                || message instanceof Message.ChosenValues
                || message instanceof Message.ReadRound
                || message instanceof Message.ReadRoundAnswer
                || message instanceof Message.ReadPointAnswer
                || message instanceof Message.LeadershipOffer;
    }
}
