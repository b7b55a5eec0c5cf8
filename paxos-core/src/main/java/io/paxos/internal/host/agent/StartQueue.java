// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Limits how many replicas a host creates and starts at once, so that their elections do not time out behind each
 * other. Requested groups come first, and then the lowest numbers. All hosts use that order, so the replicas of a new
 * group start at about the same time.
 */
final class StartQueue {
    private final int startsMax;
    private final NavigableSet<Integer> waiting = new TreeSet<>();
    private final Set<Integer> requested = new TreeSet<>();
    private int free;

    /** Requested groups have as many starts again, so that they need not wait for others to end. */
    private int freeForRequested;

    StartQueue(int startsMax) {
        this.startsMax = startsMax;
        this.free = startsMax;
    }

    /** Lets these groups overtake the others. Ignores a large number at once, which comes from a listing of all. */
    void request(Set<Integer> groups) {
        if (groups.size() <= startsMax) {
            groups.stream().filter(waiting::contains).forEach(requested::add);
        }
    }

    /** Begins a step of the agent. Returns the groups that have left the queue, and must call {@link #tryBegin}. */
    List<Integer> takeDue(int startsInProgress) {
        requested.removeIf(group -> !waiting.contains(group));
        freeForRequested = 2 * startsMax - startsInProgress;
        List<Integer> due = new ArrayList<>(
                requested.stream().limit(Math.max(0, freeForRequested)).toList());
        due.forEach(waiting::remove);
        free = startsMax - startsInProgress - due.size();
        for (int i = 0; i < free && !waiting.isEmpty(); i++) {
            due.add(waiting.pollFirst());
        }
        return due;
    }

    /** Returns whether the group may begin now. Otherwise it joins the queue. */
    boolean tryBegin(int group) {
        boolean mayBegin = requested.contains(group) ? freeForRequested-- > 0 : free-- > 0;
        if (mayBegin) {
            waiting.remove(group);
        } else {
            waiting.add(group);
        }
        return mayBegin;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}
