// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds cycles among commands, transactions and reads, which are the <em>units</em>. They are strictly serializable if
 * there is none. Unit A precedes unit B in these cases:
 *
 * <ul>
 *   <li>B appends to a key's list after A, or reads A's element.
 *   <li>A reads a key's list, and B appends the next element.
 *   <li>A was acknowledged before B began, or A has sent B as a message.
 * </ul>
 */
final class SerialOrder {
    private record Read(int unit, int key, int length) {}

    /** Units are positive. A negative node is the moment of an acknowledgement. */
    private final Map<Integer, List<Integer>> successors = new TreeMap<>();

    private final Map<Integer, List<Integer>> lists = new TreeMap<>();
    private final List<Read> reads = new ArrayList<>();
    private int lastMoment;

    void onInvoked(int unit) {
        addEdge(lastMoment, unit);
    }

    void onAcknowledged(int unit) {
        addEdge(lastMoment, lastMoment - 1);
        addEdge(unit, --lastMoment);
    }

    void onAppended(int unit, int key) {
        List<Integer> list = lists.computeIfAbsent(key, none -> new ArrayList<>());
        if (!list.isEmpty()) {
            addEdge(list.get(list.size() - 1), unit);
        }
        list.add(unit);
    }

    void onRead(int unit, int key, int length) {
        reads.add(new Read(unit, key, length));
    }

    void addEdge(int earlier, int later) {
        if (earlier != later) {
            successors.computeIfAbsent(earlier, none -> new ArrayList<>()).add(later);
        }
    }

    /** Returns the units of a cycle in their order, or none. */
    List<Integer> findCycle() {
        for (Read read : reads) {
            List<Integer> list = lists.getOrDefault(read.key, List.of());
            if (read.length > 0) {
                addEdge(list.get(read.length - 1), read.unit);
            }
            if (read.length < list.size()) {
                addEdge(read.unit, list.get(read.length));
            }
        }
        Set<Integer> finished = new TreeSet<>();
        for (int start : successors.keySet()) {
            List<Integer> cycle = finished.contains(start) ? List.of() : searchFrom(start, finished);
            if (!cycle.isEmpty()) {
                return cycle.stream().filter(node -> node > 0).toList();
            }
        }
        return List.of();
    }

    /** Searches depth first. A path can be too long for recursion. */
    private List<Integer> searchFrom(int start, Set<Integer> finished) {
        List<Integer> path = new ArrayList<>(List.of(start));
        Map<Integer, Iterator<Integer>> onPath = new TreeMap<>();
        while (!path.isEmpty()) {
            int node = path.get(path.size() - 1);
            Iterator<Integer> next = onPath.computeIfAbsent(
                    node, each -> successors.getOrDefault(each, List.of()).iterator());
            if (!next.hasNext()) {
                finished.add(node);
                onPath.remove(node);
                path.removeLast();
                continue;
            }
            int successor = next.next();
            if (onPath.containsKey(successor)) {
                return path.subList(path.indexOf(successor), path.size());
            } else if (!finished.contains(successor)) {
                path.add(successor);
            }
        }
        return List.of();
    }
}
