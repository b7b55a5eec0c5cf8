// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.message.Claim;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The latest claim of each group for one peer. Changes are numbered, and repeated until the peer has them. */
final class OutgoingClaims {
    /** Keeps a beat small enough for a transport's urgent frames. */
    static final int PAGE_CLAIMS_MAX = 9;

    /** The current claims among the changes after the first number, up to the second. */
    record Page(long afterChange, long lastChange, List<Claim.OfGroup> claims) {}

    private final TreeMap<Long, Claim.OfGroup> byChange = new TreeMap<>();
    private final Map<Integer, Long> changeOfGroup = new HashMap<>();
    private long lastChange;
    private long sent;
    private long acknowledged;
    private long progressMillis;

    void put(Claim.OfGroup claim) {
        Long change = ++lastChange;
        Long replaced = changeOfGroup.put(claim.group(), change);
        if (replaced != null) {
            byChange.remove(replaced);
        }
        byChange.put(change, claim);
    }

    /** The number falls if the peer has lost the claims. */
    void onAcknowledged(long change, long nowMillis) {
        if (change != acknowledged && change >= 0 && change <= lastChange) {
            sent = change < acknowledged ? change : Math.max(sent, change);
            acknowledged = change;
            progressMillis = nowMillis;
        }
    }

    /** Continues after the acknowledged change, if that has not advanced within the timeout. */
    void repeatIfOverdue(long timeoutMillis, long nowMillis) {
        if (sent == acknowledged || nowMillis - progressMillis >= timeoutMillis) {
            sent = acknowledged;
            progressMillis = nowMillis;
        }
    }

    boolean hasUnsent() {
        return sent < lastChange;
    }

    Page nextPage() {
        long after = sent;
        List<Claim.OfGroup> claims = new ArrayList<>();
        while (hasUnsent() && claims.size() < PAGE_CLAIMS_MAX) {
            Map.Entry<Long, Claim.OfGroup> next = byChange.higherEntry(sent);
            sent = next.getKey();
            claims.add(next.getValue());
        }
        return new Page(after, sent, claims);
    }
}
