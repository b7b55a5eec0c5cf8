// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.ReadTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Merges the pauses that reads at a time need, because only one can be in flight. Used only by the driver's thread. */
public final class LockPauses {

    /** A pause outlasts its read by this time, because the leader's clock can lag. */
    private static final int SLACK_MILLIS = 20;

    private static final int WHOLE_GROUP = -1;

    /** See {@link io.paxos.internal.node.apply.LogRules#pauseCommand}. */
    public interface Encoder {
        byte @Nullable [] encode(int millis, List<Integer> hashSlots);
    }

    private final Encoder encoder;
    private final Predicate<byte[]> trySubmit;

    /** The latest time of a read whose pause is not submitted yet, by hash slot. */
    private final TreeMap<Integer, Long> wantedMicros = new TreeMap<>();

    LockPauses(Encoder encoder, Predicate<byte[]> trySubmit) {
        this.encoder = encoder;
        this.trySubmit = trySubmit;
    }

    void add(ReadTime read) {
        boolean isWhole = read.hashSlots().isEmpty() || read.hashSlots().size() > ReadTime.PAUSE_HASH_SLOTS_MAX;
        for (int hashSlot : isWhole ? List.of(WHOLE_GROUP) : read.hashSlots()) {
            wantedMicros.merge(hashSlot, read.micros(), Math::max);
        }
    }

    void submitNext(CommitClock clock) {
        if (wantedMicros.isEmpty()) {
            return;
        }
        boolean isWhole = wantedMicros.containsKey(WHOLE_GROUP);
        List<Integer> next = wantedMicros.keySet().stream()
                .limit(isWhole ? 1 : ReadTime.PAUSE_HASH_SLOTS_MAX)
                .toList();
        Map<Integer, Long> covered = wantedMicros.headMap(next.get(next.size() - 1), true);
        long leftMicros = clock.waitMicrosFor(Collections.max(covered.values()));
        int millis = (int) Math.min(ReadTime.PAUSE_MILLIS_MAX, leftMicros / 1_000) + SLACK_MILLIS;
        byte[] payload = leftMicros == 0 ? null : encoder.encode(millis, isWhole ? List.of() : next);
        if (payload == null || trySubmit.test(payload)) {
            covered.clear();
        }
    }
}
