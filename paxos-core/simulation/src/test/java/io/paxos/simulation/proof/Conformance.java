// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.model.MemberId;
import io.paxos.simulation.proof.Interpretation.Disk;
import io.paxos.simulation.proof.Interpretation.Epoch;
import io.paxos.simulation.proof.Interpretation.Page;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that one run of real replicas is a run of the model. It sees only their inputs, outputs, forces and starts.
 * It translates these into actions, and leaves every verdict to their guards. All methods throw {@link ModelViolation}.
 */
public final class Conformance {

    private record SentPage(MemberId sender, Message.Promise message) {}

    final FiniteState state;

    /** The read rounds of each ballot, by number. */
    final Map<Ballot, Map<Long, ReadSteps.Round>> rounds = new HashMap<>();

    /** The versions of the memberships whose completion has been proposed. */
    final Set<Long> completedVersions = new HashSet<>();

    private final Membership founding;
    private final Map<MemberId, ReplicaSteps> processes = new HashMap<>();
    private final Map<SentPage, Page> pages = new HashMap<>();
    private final TreeMap<Long, Epoch> epochByVersion = new TreeMap<>();

    /** The history that results from the longest delivered log, which ends in {@code endSlot}. */
    private MembershipHistory history;

    private long endSlot;
    private long highestProposed;

    /** Begins with empty disks. */
    public Conformance(MembershipHistory initial) {
        history = initial;
        founding = initial.current();
        epochByVersion.put(0L, new Epoch(founding));
        state = Interpretation.newState(epochOf(founding), () -> highestProposed);
    }

    /** A write that survives a crash counts as forced just before it. */
    public void onStart(DurableState recovered) {
        MemberId member = recovered.self();
        state.take("forcePromise", member, recovered.promised());
        for (Proposal vote : recovered.votes()) {
            if (!state.holds("forced", member, vote.slot(), vote.ballot())) {
                state.take("forceVote", member, vote.slot(), vote.ballot());
            }
        }
        state.take("restart", member, Disk.of(recovered));
        processes.put(member, newProcess(member, recovered.history()));
    }

    private ReplicaSteps newProcess(MemberId member, @Nullable MembershipHistory stored) {
        return new ReplicaSteps(this, member, stored != null ? stored : MembershipHistory.founded(founding));
    }

    public void onStep(MemberId member, Event event, Effects effects) {
        processes.computeIfAbsent(member, key -> newProcess(key, null)).onStep(event, effects);
    }

    public void onForced(MemberId member, List<DurableRecord> records) {
        for (DurableRecord record : records) {
            if (record instanceof DurableRecord.Promised promise) {
                state.take("forcePromise", member, promise.ballot());
            } else if (record instanceof DurableRecord.Accepted vote) {
                state.take(
                        "forceVote",
                        member,
                        vote.proposal().slot(),
                        vote.proposal().ballot());
            } else if (record instanceof DurableRecord.KnownChosen mark) {
                state.take("forcePrefix", member, mark.slot());
            }
        }
    }

    /** Called when a message leaves the member's driver. */
    public void onSent(MemberId member, Message message) {
        if (message instanceof Message.Promise promise) {
            state.take("sendPage", member, pageOf(member, promise));
        } else if (message instanceof Message.Accepted accepted) {
            for (long slot = accepted.slots().first(); slot <= accepted.slots().last(); slot++) {
                state.take("acknowledge", member, slot, accepted.ballot());
            }
        } else if (message instanceof Message.DurableProgress progress) {
            state.take("report", member, progress.knownChosen());
        }
    }

    void onProposed(long slot) {
        highestProposed = Math.max(highestProposed, slot);
    }

    void deliver(MemberId member, Proposal chosen) {
        long slot = chosen.slot();
        Command command = slot > endSlot ? MembershipCommands.find(chosen.value()) : null;
        endSlot = Math.max(endSlot, slot);
        if (command != null) {
            Membership before = history.current();
            history = history.after(slot, command);
            Membership after = history.current();
            if (!after.voters().equals(before.voters()) || !after.quorums().equals(before.quorums())) {
                epochByVersion.put(after.version(), new Epoch(after));
            }
        }
        state.take("deliver", member, slot, chosen.value(), slot + founding.alpha(), epochOf(history.current()));
        state.take("trim", member, slot);
    }

    Epoch epochOf(Membership membership) {
        return epochByVersion.floorEntry(membership.version()).getValue();
    }

    Page pageOf(MemberId sender, Message.Promise message) {
        return pages.computeIfAbsent(new SentPage(sender, message), key -> new Page(sender, message));
    }
}
