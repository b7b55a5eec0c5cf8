// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.LogOrigin;
import io.paxos.LogReader;
import io.paxos.transport.netty.client.PaxosClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The log that a {@code log} command names, and its <em>children</em>: all groups that splits have taken from it. */
public final class LogFamily {
    /** The time between two searches for new children. Each one wakes group 0. */
    public static final long POLL_MILLIS = 2_000;

    private final PaxosClient client;
    private final @Nullable Integer group;
    private final boolean includesChildren;
    private final Map<Integer, Optional<LogOrigin>> origins = new ConcurrentHashMap<>();

    /** @param group null for a cluster with one log */
    public LogFamily(PaxosClient client, @Nullable Integer group, boolean includesChildren) {
        this.client = client;
        this.group = group;
        this.includesChildren = includesChildren && group != null;
    }

    public LogReader reader() {
        return group == null ? client.reader() : readerOf(group);
    }

    public LogReader readerOf(int number) {
        return client.log(number).reader();
    }

    public boolean includesChildren() {
        return includesChildren;
    }

    /** Asks the cluster, and returns the children in ascending order. They include the children of children. */
    public List<Integer> children() {
        if (!includesChildren) {
            return List.of();
        }
        int parent = Objects.requireNonNull(group);
        Map<Integer, Integer> roots = new TreeMap<>(client.groupRoots().join());
        Integer ownRoot = roots.get(parent);
        List<Integer> children = new ArrayList<>();
        roots.forEach((other, root) -> {
            if (other != parent && root.equals(ownRoot) && (root == parent || descendsFrom(other, parent, root))) {
                children.add(other);
            }
        });
        return Collections.unmodifiableList(children);
    }

    private boolean descendsFrom(int other, int ancestor, int root) {
        if (other == ancestor || other == root) {
            return other == ancestor;
        }
        // A restored group has lost its origin. It counts as a child, so that no entry is missed.
        return origins.computeIfAbsent(other, key -> readerOf(key).origin().join())
                .map(origin -> descendsFrom(origin.parent(), ancestor, root))
                .orElse(other > ancestor);
    }
}
