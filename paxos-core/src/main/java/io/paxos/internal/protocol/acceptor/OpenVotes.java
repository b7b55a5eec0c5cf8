// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.acceptor;

import io.paxos.internal.model.Proposal;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The acceptor's last vote in each slot above the commit index. Votes up to that index are not needed, because the
 * journal holds the chosen values.
 */
public final class OpenVotes {

    private final TreeMap<Long, Proposal> votes = new TreeMap<>();
    private long bytes;

    public OpenVotes(List<Proposal> recoveredVotes) {
        recoveredVotes.forEach(this::put);
    }

    public @Nullable Proposal in(long slot) {
        return votes.get(slot);
    }

    void put(Proposal vote) {
        bytes += vote.value().length() - lengthOf(votes.put(vote.slot(), vote));
    }

    public void forget(long slot) {
        bytes -= lengthOf(votes.remove(slot));
    }

    public void forgetUpTo(long slot) {
        while (lowest() <= slot) {
            forget(lowest());
        }
    }

    private static int lengthOf(@Nullable Proposal vote) {
        return vote == null ? 0 : vote.value().length();
    }

    public int count() {
        return votes.size();
    }

    /** Returns the total size of the votes' values. */
    public long bytes() {
        return bytes;
    }

    /** Highest slot with a vote, or 0. */
    public long highest() {
        return votes.isEmpty() ? 0 : votes.lastKey();
    }

    /** Lowest slot with a vote, or {@code Long.MAX_VALUE}. */
    public long lowest() {
        return votes.isEmpty() ? Long.MAX_VALUE : votes.firstKey();
    }

    public SortedMap<Long, Proposal> from(long slot) {
        return Collections.unmodifiableSortedMap(votes.tailMap(slot));
    }
}
