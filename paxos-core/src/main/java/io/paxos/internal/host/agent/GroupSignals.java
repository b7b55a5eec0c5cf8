// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import java.util.SortedSet;
import java.util.TreeSet;

/** Collects the numbers of groups from any thread, until one thread takes them. Each number waits at most once. */
final class GroupSignals {
    private SortedSet<Integer> groups = new TreeSet<>();

    synchronized void add(int group) {
        groups.add(group);
    }

    synchronized SortedSet<Integer> take() {
        SortedSet<Integer> taken = groups;
        groups = new TreeSet<>();
        return taken;
    }
}
