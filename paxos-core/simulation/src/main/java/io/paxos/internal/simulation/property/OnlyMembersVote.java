// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that only voters write promises and votes, or send the messages of an acceptor or a leader.
 *
 * <p>A learner belongs to no quorum (Reconfiguring a State Machine, section 2.1). A node that lost its directory has
 * forgotten its promises (Paxos Made Simple, section 2.5). Both may fetch chosen values and submit commands.
 */
public final class OnlyMembersVote implements Property {

    /** The started nodes that have never been voters with their current data directory. */
    private final TreeMap<NodeId, MemberId> nonVoters = new TreeMap<>();

    /** Every member that has ever been a voter. {@link RemovedMembersAreSilent} checks removed voters. */
    private final Set<MemberId> voters = new TreeSet<>();

    /** Creates the property for one run. */
    public OnlyMembersVote() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(
                TraceEvent.Kind.STARTED, TraceEvent.Kind.FORCED, TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.MessageSent sent) {
            return !nonVoters.isEmpty() && nonVoters.containsKey(sent.from()) && isVoterMessage(sent.message())
                    ? sent.from() + " is not a voter, but sends " + sent.message()
                    : null;
        }
        if (event instanceof TraceEvent.Forced forced) {
            for (DurableRecord record : forced.records()) {
                boolean votes = record instanceof DurableRecord.Promised || record instanceof DurableRecord.Accepted;
                if (votes && !voters.isEmpty() && !voters.contains(forced.member())) {
                    return forced.member() + " is not a voter, but writes " + record;
                }
            }
        } else if (event instanceof TraceEvent.Started started) {
            if (!voters.isEmpty() && !voters.contains(started.member())) {
                nonVoters.put(started.member().node(), started.member());
            } else {
                nonVoters.remove(started.member().node());
            }
        } else if (event instanceof TraceEvent.RunBegan began) {
            voters.addAll(began.membership().voters());
        } else if (event instanceof TraceEvent.MembershipChanged changed) {
            voters.addAll(changed.history().current().voters());
            nonVoters.values().removeIf(voters::contains);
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
