// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Measures for how long workers have held the items of a queue. A lease has no time, so an age begins when this node
 * first sees the claim. Not thread-safe.
 */
public final class ClaimAges {
    private record SeenClaim(ItemPlace place, long token) {}

    private Map<SeenClaim, Long> firstMillis = new LinkedHashMap<>();

    /** Takes the tokens of all held items at a steady time, and returns the age of the oldest claim. */
    public long observe(Map<ItemPlace, Long> tokens, long nowMillis) {
        Map<SeenClaim, Long> current = new LinkedHashMap<>();
        tokens.forEach((place, token) -> {
            var claim = new SeenClaim(place, token);
            current.put(claim, firstMillis.getOrDefault(claim, nowMillis));
        });
        firstMillis = current;
        return nowMillis - current.values().stream().min(Long::compare).orElse(nowMillis);
    }
}
