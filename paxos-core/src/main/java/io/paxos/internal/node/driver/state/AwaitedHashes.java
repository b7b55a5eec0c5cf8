// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.model.MemberId;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this member's hashes of the first comparison slots that a voter has missed, however long it is absent.
 *
 * <p>Suppose C computes a wrong result in slot 100, and is killed. Its store keeps the effect. C returns when A and B
 * have applied a million slots. Only their hashes of slot 256 can reveal the difference.
 */
final class AwaitedHashes {
    /** Maximum number of comparison slots that are kept per voter. */
    static final int SLOTS_MAX = 16;

    private static final class Voter {
        private final TreeMap<Long, StateDigest> missed = new TreeMap<>();
        private long lastSentSlot;
    }

    private final Map<MemberId, Voter> voters = new TreeMap<>();

    /** Records that the voter has sent its hashes of the slot. Discards the kept ones once it is far beyond them. */
    void onReceived(MemberId sender, long slot) {
        Voter voter = voters.computeIfAbsent(sender, member -> new Voter());
        voter.lastSentSlot = Math.max(voter.lastSentSlot, slot);
        if (!voter.missed.isEmpty()
                && slot > voter.missed.lastKey() + DivergenceDetector.REMEMBERED_MAX * StateDigest.EVERY_SLOTS) {
            voter.missed.clear();
        }
    }

    /** Takes hashes that the {@link DivergenceDetector} no longer remembers. */
    void onForgotten(StateDigest own, MemberId self, Membership membership) {
        voters.keySet().retainAll(membership.voters());
        for (MemberId member : membership.voters()) {
            Voter voter = voters.computeIfAbsent(member, same -> new Voter());
            if (!member.equals(self) && own.slot() >= voter.lastSentSlot && voter.missed.size() < SLOTS_MAX) {
                voter.missed.put(own.slot(), own);
            }
        }
    }

    void clear() {
        voters.clear();
    }

    @Nullable
    StateDigest find(MemberId member, long slot) {
        Voter voter = voters.get(member);
        return voter == null ? null : voter.missed.get(slot);
    }
}
