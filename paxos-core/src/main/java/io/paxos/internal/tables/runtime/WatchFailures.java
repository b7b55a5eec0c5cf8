// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.PaxosNode;
import io.paxos.Watch;
import io.paxos.internal.base.log.Loggers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Keeps a watch alive when its listener throws, and reports that until a later call succeeds. Thread-safe. */
public final class WatchFailures {
    private static final Logger LOG = Loggers.of(WatchFailures.class);

    /** Holds a reason for each watch whose last call has failed. */
    private final Set<AtomicReference<@Nullable String>> watches = ConcurrentHashMap.newKeySet();

    WatchFailures() {}

    /** Starts a watch of the table with this prefix. Logs only the first failure of a series. */
    public Watch start(PaxosNode node, byte[] prefix, String table, Runnable listener) {
        AtomicReference<@Nullable String> failure = new AtomicReference<>();
        Watch watch = node.watch(prefix, changed -> {
            try {
                listener.run();
                failure.set(null);
            } catch (Exception thrown) {
                String reason = "the watch of the table " + table + " has thrown a "
                        + thrown.getClass().getName();
                if (failure.getAndSet(reason) == null) {
                    LOG.warn("the watch of the table {} has thrown; it runs again at the next change", table, thrown);
                }
            }
        });
        watches.add(failure);
        var _ = watch.ended().whenComplete((nothing, thrown) -> watches.remove(failure));
        return watch;
    }

    List<String> problems() {
        return watches.stream()
                .flatMap(failure -> Stream.ofNullable(failure.get()))
                .distinct()
                .sorted()
                .toList();
    }
}
