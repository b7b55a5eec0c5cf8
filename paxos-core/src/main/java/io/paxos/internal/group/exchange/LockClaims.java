// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hash slots that repeated transactions wait for. A younger transaction cannot lock them, so the oldest one always
 * gets through. Without that, an audit would never find all its groups free at once. Used only by the applying thread.
 */
final class LockClaims {
    /** How long a claim waits for its transaction's next attempt, in agreed time. */
    static final long LIFE_MILLIS = 500;

    /** @param bornMillis the agreed time at which the caller began the transaction, as far as this group can tell */
    private record Waiting(long token, long bornMillis, long untilMillis, List<Integer> hashSlots) {
        boolean isOlderThan(Seniority other, long nowMillis) {
            long otherBornMillis = nowMillis - other.ageMillis();
            return token != other.token()
                    && (bornMillis < otherBornMillis || (bornMillis == otherBornMillis && token < other.token()));
        }

        boolean overlaps(List<Integer> others) {
            return hashSlots.isEmpty()
                    || others.isEmpty()
                    || others.stream().anyMatch(hashSlot -> Collections.binarySearch(hashSlots, hashSlot) >= 0);
        }
    }

    private final List<Waiting> entries = new ArrayList<>();
    private final int claimsMax;

    LockClaims(int claimsMax) {
        this.claimsMax = claimsMax;
    }

    /** Returns false if an older transaction has claimed a hash slot. Without seniority, all others are older. */
    boolean admits(List<Integer> hashSlots, @Nullable Seniority claim, long nowMillis) {
        entries.removeIf(each -> each.untilMillis <= nowMillis);
        return entries.stream()
                .noneMatch(each -> (claim == null || each.isOlderThan(claim, nowMillis)) && each.overlaps(hashSlots));
    }

    /** Adds or renews a claim. A full table keeps the oldest. */
    void add(Seniority claim, List<Integer> hashSlots, long nowMillis) {
        remove(claim);
        entries.add(new Waiting(claim.token(), nowMillis - claim.ageMillis(), nowMillis + LIFE_MILLIS, hashSlots));
        if (entries.size() > claimsMax) {
            entries.remove(Collections.max(entries, Comparator.comparingLong(Waiting::bornMillis)));
        }
    }

    void remove(Seniority claim) {
        entries.removeIf(each -> each.token == claim.token());
    }

    void writeTo(FieldBuffer out) {
        out.putList(
                entries,
                each -> out.putLong(each.token)
                        .putLong(each.bornMillis)
                        .putLong(each.untilMillis)
                        .putList(each.hashSlots, out::putInt));
    }

    void readFrom(FieldBuffer in) {
        entries.addAll(in.getList(() -> new Waiting(in.getLong(), in.getLong(), in.getLong(), in.getList(in::getInt))));
    }
}
