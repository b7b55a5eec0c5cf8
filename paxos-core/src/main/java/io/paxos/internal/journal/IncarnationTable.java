// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The incarnations of all directories that a host has seen since its start. They are the keys of the host log, but a
 * witness has only 32 random bits. Release 0.4.0 could give two directories the same one. Thread-safe.
 */
final class IncarnationTable {
    private final Map<Incarnation, ClusterId> groups = new TreeMap<>();
    private final Set<Incarnation> ambiguous = new TreeSet<>();

    /** Records an existing directory. */
    synchronized void add(Incarnation incarnation, ClusterId group) {
        if (!groups.computeIfAbsent(incarnation, key -> group).equals(group)) {
            ambiguous.add(incarnation);
        }
    }

    /** Records a future directory. Returns false if the incarnation is taken. */
    synchronized boolean tryReserve(Incarnation incarnation, ClusterId group) {
        return groups.putIfAbsent(incarnation, group) == null;
    }

    /** Returns whether the directories of several groups have this incarnation. */
    synchronized boolean isAmbiguous(Incarnation incarnation) {
        return ambiguous.contains(incarnation);
    }
}
