// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.StateHashes;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.driver.TickPort;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects members whose states differ. Exchanges the hashes of a slot (a {@link StateDigest}) with that slot's voters,
 * and passes the hashes to the {@link HashComparison}.
 *
 * <p>Members compute hashes at the same <em>comparison slots</em>. The log is divided into intervals of
 * {@link StateDigest#EVERY_SLOTS} slots, and a hash covers only the current interval. If a hash is lost in transit,
 * later hashes may not reveal a difference in that interval. A member therefore asks again for missing hashes: a few
 * times after it applied the slot, and a few times after a voter restarts.
 *
 * <p>A member neither resends hashes nor answers requests for slots that it has trimmed from its log. A diverged node
 * that restarts may replay its log, and compute the wrong hashes again. If no member answers them, it keeps running
 * until it has fetched a healthy snapshot. A member with a store always answers, because a store keeps old mistakes.
 *
 * <p>Used only by the driver's thread.
 */
public final class DivergenceDetector {

    /** Maximum number of comparison slots that are remembered per member. */
    static final int REMEMBERED_MAX = 256;

    /** Maximum number of times in a row that a request is repeated. */
    static final int REPEATS_MAX = 4;

    private static final class OwnHashes {
        private final StateDigest digest;
        private int repeatsLeft = REPEATS_MAX;

        OwnHashes(StateDigest digest) {
            this.digest = digest;
        }
    }

    private final MemberId self;
    private final long repeatMillis;
    private final BiConsumer<NodeId, Message> send;
    private final HashComparison comparison;
    private final TreeMap<Long, OwnHashes> own = new TreeMap<>();
    private final Map<MemberId, TreeMap<Long, StateDigest>> received = new TreeMap<>();
    private final AwaitedHashes awaited = new AwaitedHashes();
    private @Nullable MemberTable members;
    private long repeatAtMillis = Long.MIN_VALUE;
    private boolean hasUncheckedHashes;
    private long floor;

    /** {@link #own} contains every applied comparison slot above this slot. */
    private long completeAbove;

    public DivergenceDetector(
            MemberId self, long repeatMillis, BiConsumer<NodeId, Message> send, HashComparison comparison) {
        this.self = self;
        this.repeatMillis = repeatMillis;
        this.send = send;
        this.comparison = comparison;
    }

    /** Sets the applied member table, and stops reporting differences from former voters. */
    public void setMembers(MemberTable table) {
        members = table;
        for (MemberId sender : List.copyOf(received.keySet())) {
            if (!table.history().hasVoter(sender)) {
                received.remove(sender);
                comparison.forget(sender.node());
            }
        }
    }

    private @Nullable Membership membershipOf(long slot) {
        return members == null ? null : members.forSlot(slot);
    }

    /** Discards earlier comparisons, because a snapshot of this slot has replaced the state. */
    public void onRestored(long slot) {
        own.clear();
        awaited.clear();
        completeAbove = slot;
        received.keySet().forEach(member -> comparison.forget(member.node()));
    }

    /** Discards the hashes of a peer that has started a new process. A voter's hashes are requested again. */
    public void onPeerStarted(MemberId peer) {
        received.keySet().removeIf(member -> member.node().equals(peer.node()));
        comparison.forget(peer.node());
        if (members != null && members.history().hasVoter(peer)) {
            own.values().forEach(hashes -> hashes.repeatsLeft = REPEATS_MAX);
        }
    }

    /** Stores, sends and compares the hashes of a comparison slot that this member has applied. */
    public void onApplied(StateDigest digest) {
        own.put(digest.slot(), new OwnHashes(digest));
        if (own.size() > REMEMBERED_MAX) {
            forget(own.pollFirstEntry().getValue().digest);
        }
        sendToVoters(digest, false);
        compare(digest);
    }

    private void forget(StateDigest oldest) {
        completeAbove = Math.max(completeAbove, oldest.slot());
        Membership membership = membershipOf(oldest.slot());
        if (membership != null && comparison.rules.answersOldSlots()) {
            awaited.onForgotten(oldest, self, membership);
        }
    }

    /** Handles another member's hashes. Any member can get a reply, but only the hashes of voters are compared. */
    public void onHashes(MemberId from, StateHashes message) {
        OwnHashes recent = own.get(message.slot());
        StateDigest here = recent == null ? awaited.find(from, message.slot()) : recent.digest;
        if (here != null && message.wantsReply() && message.slot() > floor) {
            send.accept(from.node(), toMessage(here, false));
        }
        Membership membership = membershipOf(message.slot());
        if (membership == null || !membership.isVoter(from) || self.isWitness()) {
            return;
        }
        hasUncheckedHashes = true;
        awaited.onReceived(from, message.slot());
        TreeMap<Long, StateDigest> senderHashes = received.computeIfAbsent(from, member -> new TreeMap<>());
        senderHashes.put(message.slot(), fromMessage(message));
        if (senderHashes.size() > REMEMBERED_MAX) {
            senderHashes.pollFirstEntry();
        }
        if (recent != null) {
            compare(recent.digest);
        }
    }

    /** Records that this member has trimmed its log up to and including the slot. */
    public void onFloor(long slot) {
        floor = comparison.rules.answersOldSlots() ? 0 : slot;
    }

    /**
     * Repeats the requests for missing hashes when they are due.
     *
     * @param applied {@link #onApplied} was called for every comparison slot up to this slot
     */
    public void onTime(long nowMillis, long applied) {
        if (nowMillis < repeatAtMillis) {
            return;
        }
        repeatAtMillis = nowMillis + repeatMillis;
        hasUncheckedHashes = false;
        for (OwnHashes hashes : own.tailMap(floor, false).values()) {
            if (hashes.repeatsLeft > 0) {
                hashes.repeatsLeft--;
                sendToVoters(hashes.digest, true);
            }
        }
        compareUnexpectedSlots(applied);
    }

    /**
     * Handles hashes that a voter sent for a slot that is not a comparison slot in the local log. The log determines
     * the comparison slots, so the two logs differ. This member sends and compares a placeholder hash to expose the
     * difference. It cannot wait for the next comparison slot, because such a cluster may never choose another value.
     */
    private void compareUnexpectedSlots(long applied) {
        for (TreeMap<Long, StateDigest> voterHashes : received.values()) {
            for (Long slot :
                    voterHashes.tailMap(Math.max(completeAbove, floor), false).keySet()) {
                if (slot > completeAbove && slot <= applied && !own.containsKey(slot)) {
                    onApplied(StateDigest.ofOrdinarySlot(slot));
                }
            }
        }
    }

    private void sendToVoters(StateDigest digest, boolean onlyIfMissing) {
        Membership membership = membershipOf(digest.slot());
        if (membership == null) {
            return;
        }
        for (MemberId voter : membership.fullVoters()) {
            TreeMap<Long, StateDigest> voterHashes = received.get(voter);
            boolean missing = voterHashes == null || !voterHashes.containsKey(digest.slot());
            if (!voter.node().equals(self.node()) && (missing || !onlyIfMissing)) {
                send.accept(voter.node(), toMessage(digest, missing));
            }
        }
    }

    private void compare(StateDigest here) {
        Map<MemberId, StateDigest> others = new TreeMap<>();
        received.forEach((voter, digests) -> {
            StateDigest there = digests.get(here.slot());
            if (there != null) {
                others.put(voter, there);
            }
        });
        Membership membership = membershipOf(here.slot());
        if (membership != null) {
            others.keySet().removeIf(member -> !membership.isVoter(member));
            comparison.compare(membership, here, others);
        }
    }

    /** Returns the difference that the node currently reports, or null. */
    public @Nullable Divergence divergence() {
        return comparison.divergence();
    }

    /** Returns the number of slots at which a majority of the voters had another hash. */
    public long divergences() {
        return comparison.divergences();
    }

    static StateHashes toMessage(StateDigest hashes, boolean wantsReply) {
        OptionalLong results = hashes.isInherited() ? OptionalLong.empty() : hashes.results();
        return new StateHashes(hashes.slot(), hashes.release(), hashes.log(), results, hashes.digest(), wantsReply);
    }

    private static StateDigest fromMessage(StateHashes message) {
        return new StateDigest(message.slot(), message.release(), message.log(), message.results(), message.digest());
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis() {
        boolean repeats = own.tailMap(floor, false).values().stream().anyMatch(hashes -> hashes.repeatsLeft > 0);
        return repeats || hasUncheckedHashes ? repeatAtMillis : Long.MAX_VALUE;
    }
}
