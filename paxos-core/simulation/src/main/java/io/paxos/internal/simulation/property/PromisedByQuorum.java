// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node proposes at a ballot only after durable promises of a phase-1 quorum (Paxos Made Simple, section
 * 2.2). In Raft's terms, the node must have won the election. The quorum is counted in the membership that applies to
 * the proposed slot.
 *
 * <p>The check runs when an accept message is sent. It therefore finds a premature proposal even if no other leader
 * proposes a conflicting value.
 */
public final class PromisedByQuorum implements Property {

    private final TreeMap<Ballot, Set<MemberId>> promises = new TreeMap<>();

    /** For each ballot, the version of the membership that was checked last. */
    private final TreeMap<Ballot, Long> checkedVersions = new TreeMap<>();

    private final ObservedMemberships memberships = new ObservedMemberships();

    /** Creates the property for one run. */
    public PromisedByQuorum() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(
                TraceEvent.Kind.FORCED, TraceEvent.Kind.STARTED, TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.MessageSent sent) {
            return sent.message() instanceof Message.Accept accept ? check(sent, accept.proposal()) : null;
        }
        if (event instanceof TraceEvent.Forced forced) {
            for (DurableRecord record : forced.records()) {
                if (record instanceof DurableRecord.Promised promise) {
                    recordPromise(forced.member(), promise.ballot());
                }
            }
        } else if (event instanceof TraceEvent.Started started) {
            DurableState recovered = started.remembered();
            if (recovered.attempt() != 0) {
                recordPromise(started.member(), recovered.promised());
            }
        } else {
            memberships.observe(event);
        }
        return null;
    }

    private void recordPromise(MemberId member, Ballot ballot) {
        promises.computeIfAbsent(ballot, each -> new TreeSet<>()).add(member);
    }

    private @Nullable String check(TraceEvent.MessageSent sent, Proposal proposal) {
        Ballot ballot = proposal.ballot();
        Membership membership = memberships.hasBegun() ? memberships.forSlot(proposal.slot()) : null;
        if (membership == null
                || Objects.equals(checkedVersions.put(ballot, membership.version()), membership.version())) {
            return null;
        }
        return membership.isPhase1Quorum(
                        ObservedMemberships.votersWhere(membership, promises.getOrDefault(ballot, Set.of())::contains))
                ? null
                : sent.from() + " proposes at " + ballot + ", which no phase-1 quorum has promised";
    }
}
