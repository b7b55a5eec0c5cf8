// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.facade.MemberLink.MemberQueries;
import io.paxos.internal.tables.remote.TableQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Tells members which captures a client no longer needs. While one such query is in flight to a member, further
 * captures are gathered for the next. Otherwise these queries would be a quarter of all requests of short updates.
 * Thread-safe, and never blocks.
 */
final class CaptureEnds {
    /** The member ends a capture by itself if the query does not reach it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A list of this size is sent without waiting, or a busy client could open captures faster than it ends them. */
    private static final int GATHERED_MAX = 64;

    /** Has an entry for each member with a query in flight. Guarded by this object's monitor. */
    private final Map<Integer, Gathered> gatheredByMember = new HashMap<>();

    /** @param queries those of the last capture. Earlier ones may have moved to another member after a failure */
    private record Gathered(MemberQueries queries, List<Long> captures) {}

    /** Ends a capture that these queries have opened. */
    void add(MemberQueries queries, long capture) {
        int member = queries.member();
        Gathered earlier;
        synchronized (this) {
            earlier = gatheredByMember.put(member, new Gathered(queries, new ArrayList<>()));
            if (earlier != null) {
                earlier.captures.add(capture);
                if (earlier.captures.size() < GATHERED_MAX) {
                    gatheredByMember.put(member, new Gathered(queries, earlier.captures));
                    return;
                }
            }
        }
        if (earlier == null) {
            sendAndContinue(member, new Gathered(queries, List.of(capture)));
        } else {
            var _ = send(new Gathered(queries, earlier.captures));
        }
    }

    private void sendAndContinue(int member, Gathered ends) {
        var _ = send(ends).whenComplete((_, _) -> take(member).ifPresent(next -> sendAndContinue(member, next)));
    }

    private static CompletableFuture<?> send(Gathered ends) {
        return ends.queries.release(new TableQuery.EndReads(ends.captures).encode(), TIMEOUT);
    }

    private synchronized Optional<Gathered> take(int member) {
        Optional<Gathered> taken =
                Optional.ofNullable(gatheredByMember.remove(member)).filter(ends -> !ends.captures.isEmpty());
        taken.ifPresent(ends -> gatheredByMember.put(member, new Gathered(ends.queries, new ArrayList<>())));
        return taken;
    }
}
