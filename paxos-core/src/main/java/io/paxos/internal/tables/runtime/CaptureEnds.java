// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.ReadLevel;
import io.paxos.internal.facade.MemberLink.MemberQueries;
import io.paxos.internal.tables.remote.TableQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ends the captures of one client. While such a query is on its way to a member, further ends gather for the next one.
 * A query for each would be a quarter of all requests of short updates. Thread-safe, and never blocks.
 */
final class CaptureEnds {
    /** The member ends a capture by itself if the query does not reach it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Has an entry for each member with a query in flight. Guarded by this object's monitor. */
    private final Map<Integer, List<Long>> gatheredByMember = new HashMap<>();

    /** Ends a capture that these queries have opened. */
    void add(MemberQueries queries, long capture) {
        int member = queries.member();
        synchronized (this) {
            List<Long> gathered = gatheredByMember.putIfAbsent(member, new ArrayList<>());
            if (gathered != null) {
                gathered.add(capture);
                return;
            }
        }
        send(queries, member, List.of(capture));
    }

    private void send(MemberQueries queries, int member, List<Long> captures) {
        var _ = queries.query(ReadLevel.LOCAL, new TableQuery.EndReads(captures).encode(), TIMEOUT)
                .whenComplete((_, _) -> {
                    List<Long> next = takeGathered(member);
                    if (!next.isEmpty()) {
                        send(queries, member, next);
                    }
                });
    }

    private synchronized List<Long> takeGathered(int member) {
        List<Long> gathered = gatheredByMember.getOrDefault(member, List.of());
        if (gathered.isEmpty()) {
            gatheredByMember.remove(member);
            return gathered;
        }
        List<Long> first = gathered.subList(0, Math.min(gathered.size(), TableQuery.ITEMS_MAX));
        List<Long> taken = List.copyOf(first);
        first.clear();
        return taken;
    }
}
