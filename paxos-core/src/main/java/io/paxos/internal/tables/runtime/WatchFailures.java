// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a watch alive when its listener throws, and reports that until a later call succeeds. Thread-safe. */
public final class WatchFailures {
    private static final Logger LOG = LoggerFactory.getLogger(WatchFailures.class);

    private final Map<Object, String> reasonsByWatch = new ConcurrentHashMap<>();

    WatchFailures() {}

    /** Makes one call of a listener. Logs only the first failure of a series. */
    public void call(Object watch, String table, Runnable listener) {
        try {
            listener.run();
            forget(watch);
        } catch (RuntimeException thrown) {
            String reason = "the watch of the table " + table + " has thrown a "
                    + thrown.getClass().getName() + "; it runs again at the next change";
            if (reasonsByWatch.put(watch, reason) == null) {
                LOG.warn("the watch of the table {} has thrown; it runs again at the next change", table, thrown);
            }
        }
    }

    public void forget(Object watch) {
        reasonsByWatch.remove(watch);
    }

    List<String> problems() {
        return reasonsByWatch.values().stream().distinct().sorted().toList();
    }
}
