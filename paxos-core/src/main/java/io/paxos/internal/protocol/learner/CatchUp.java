// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.Memberships;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fetches missing chosen values from other members, one bounded response (page) at a time. Answers their requests by
 * asking the driver to read the journal.
 * <pre>
 *   idle ───── another member knows more, and the prefix is stalled for 2 heartbeats ──▶ asking
 *      ▲    ── a notice or a rejection reports a chosen slot whose value is missing ────▶ asking
 *      │                                                                                   │
 *      └── page with the nonce of the request, prefix reached ─────────────────────────────┤
 *          page, more to come: ask the same member again; empty or no page: ask another ───┘
 * </pre>
 *
 * <p>The prefix is the known-chosen part of the log (Raft: up to the commit index).
 *
 * <p>A late page is still used, even if another member has already been asked ({@link PageRequests}).
 */
public final class CatchUp {

    private final Timing timing;
    private final ProtocolLimits limits;
    private final MemberId self;
    private final Learner learner;
    private final PageRequests requests;
    private final TreeMap<NodeId, Long> peerPrefixes = new TreeMap<>();
    private long highestReported;
    private boolean urgent;
    private NodeId source = NodeId.NONE;

    /** The size of the proposed values that the source has sent since the current request. */
    private long otherBytes;

    private long lastPrefix;
    private long prefixMovedMillis;

    public CatchUp(Timing timing, ProtocolLimits limits, MemberId self, Learner learner, SplittableRandom random) {
        this.timing = timing;
        this.limits = limits;
        this.self = self;
        this.learner = learner;
        this.requests = new PageRequests(timing.electionTimeoutMinMillis(), random);
    }

    /** Records the known-chosen prefix that a member reported. */
    public void onPeerPrefix(MemberId member, long knownChosen) {
        if (!member.equals(self)) {
            peerPrefixes.merge(member.node(), knownChosen, Math::max);
            highestReported = Math.max(highestReported, knownChosen);
        }
    }

    /**
     * Forgets the former members whose prefix is not longer than the local one, so that no request waits for a node
     * that was shut down.
     */
    public void forgetFormerMembers(Memberships memberships) {
        peerPrefixes
                .entrySet()
                .removeIf(each -> !memberships.isPeer(each.getKey()) && each.getValue() <= learner.knownChosen());
    }

    /** Marks a chosen slot as missing, so it is fetched without the usual delay. */
    public void requestSoon(long slot) {
        if (slot > learner.knownChosen()) {
            highestReported = Math.max(highestReported, slot);
            urgent = true;
        }
    }

    /**
     * Lets the current request wait for a slow link. A busy leader's link always has a backlog. If that link has
     * carried more values than fit in front of the page, the page was lost.
     */
    public void onBacklog(NodeId peer, long nowMillis) {
        if (peer.equals(source) && otherBytes <= 2 * limits.inFlightBytesMax()) {
            requests.onBacklog(nowMillis);
        }
    }

    /** Counts a value that arrived outside a page. */
    public void onOtherValue(NodeId from, Value value) {
        if (requests.isInFlight() && from.equals(source)) {
            otherBytes += value.length();
        }
    }

    /** Whether the requested page may still be on a slow link. */
    public boolean isDelayed(long nowMillis) {
        return requests.isDelayed(nowMillis);
    }

    /** Returns the highest slot that any member reported as chosen, or 0. */
    public long highestReported() {
        return highestReported;
    }

    /**
     * Notes that time has passed without a step. Suppose the last step of B was 150 ms ago, and a heartbeat reports a
     * slot whose notice follows in the same frame. B has lacked nothing in that time, so it must not count as stalled.
     */
    public void onClockAdvanced(long nowMillis) {
        if (highestReported <= learner.knownChosen()) {
            prefixMovedMillis = nowMillis;
        }
    }

    /** Sends a request if one is due. Called at the end of each step. */
    public void requestIfNeeded(EffectsBuilder out) {
        long now = out.nowMillis();
        long prefix = learner.knownChosen();
        if (prefix > lastPrefix) {
            lastPrefix = prefix;
            prefixMovedMillis = now;
        }
        if (highestReported <= prefix || !learner.canStoreValues()) {
            urgent = false;
            requests.end();
            prefixMovedMillis = now;
            return;
        }
        boolean stalled = now - prefixMovedMillis >= 2 * timing.heartbeatMillis();
        if (requests.isOverdue(now) || (!requests.isInFlight() && (urgent || stalled))) {
            requestPage(nextSource(), out);
        }
    }

    private void requestPage(@Nullable NodeId from, EffectsBuilder out) {
        if (from == null) {
            requests.end();
            return;
        }
        if (!from.equals(source)) {
            requests.forgetBacklog();
        }
        source = from;
        otherBytes = 0;
        long nonce = requests.begin(out.nowMillis());
        long first = learner.knownChosen() + 1;
        long last = Math.min(first + limits.pageSlotsMax() - 1, peerPrefixes.getOrDefault(from, first));
        out.sendNow(
                from, new CatchUpRequest(nonce, new SlotRange(first, Math.max(first, last)), learner.knownChosen()));
    }

    /** Returns the next member, in cyclic order, whose prefix is longer than the local one. */
    private @Nullable NodeId nextSource() {
        return sourceFor(learner.knownChosen() + 1, source);
    }

    /** Returns the first member following {@code after}, in cyclic order, whose reported prefix includes the slot. */
    @Nullable
    NodeId sourceFor(long slot, NodeId after) {
        NodeId first = null;
        for (var each : peerPrefixes.entrySet()) {
            if (each.getValue() >= slot) {
                if (each.getKey().compareTo(after) > 0) {
                    return each.getKey();
                }
                first = first == null ? each.getKey() : first;
            }
        }
        return first;
    }

    public void onPage(MemberId from, CatchUpPage page, EffectsBuilder out) {
        PageRequests.Answer answer = requests.onAnswer(page.nonce(), out.nowMillis());
        if (answer == PageRequests.Answer.UNKNOWN) {
            return;
        }
        for (Proposal chosen : page.chosen()) {
            learner.learn(chosen, out);
        }
        if (page.floor() > learner.knownChosen() && !from.isWitness()) {
            out.notice(new Notice.SnapshotNeeded(from.node(), page.floor()));
        }
        if (answer == PageRequests.Answer.LATE) {
            return; // a newer request is in flight
        }
        if (page.chosen().isEmpty()) {
            // The member cannot serve the values. Skip it until it reports its prefix again.
            peerPrefixes.put(from.node(), 0L);
        } else if (peerPrefixes.getOrDefault(from.node(), 0L) > learner.knownChosen()) {
            requestPage(from.node(), out);
        }
    }

    public void onRequest(MemberId from, CatchUpRequest request, EffectsBuilder out) {
        SlotRange slots = request.slots();
        long last = Math.min(slots.last(), learner.knownChosen());
        last = Math.min(last, slots.first() + limits.pageSlotsMax() - 1);
        if (slots.first() <= learner.floor() || last < slots.first()) {
            out.sendNow(
                    from.node(),
                    new CatchUpPage(request.nonce(), slots.first(), List.of(), learner.floor(), learner.knownChosen()));
        } else {
            out.notice(new Notice.CatchUpRead(from.node(), request.nonce(), new SlotRange(slots.first(), last)));
        }
    }
}
