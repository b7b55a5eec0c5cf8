// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.check;

import java.util.HashMap;
import java.util.Map;

/** Tracks the lowest version that each read may return: the highest that its client knew when the read began. */
final class MinimumVersions {
    private final Map<Holder, Long> known = new HashMap<>();
    private final Map<Question, Long> floors = new HashMap<>();

    /** Records that the client has seen this version. */
    void learn(long client, Object key, long version) {
        known.merge(new Holder(client, key), version, Math::max);
    }

    void begin(Observation.ReadInvoked read) {
        long floor = known.getOrDefault(new Holder(read.client(), read.key()), Observation.NO_VERSION);
        if (floor > Observation.NO_VERSION) {
            floors.put(new Question(read.client(), read.number()), floor);
        }
    }

    /** Ends a read and returns its minimum version. */
    long end(long client, long number) {
        Long floor = floors.remove(new Question(client, number));
        return floor == null ? Observation.NO_VERSION : floor;
    }

    private record Holder(long client, Object key) {}

    private record Question(long client, long number) {}
}
