// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.check;

import java.util.HashMap;
import java.util.Map;

/** Tracks the lowest version that each read may return: the highest that its client knew when the read began. */
final class MinimumVersions {
    private final Map<ClientKey, Long> highestVersions = new HashMap<>();
    private final Map<ReadId, Long> minimumByRead = new HashMap<>();

    /** Records that the client has seen this version. */
    void learn(long client, Object key, long version) {
        highestVersions.merge(new ClientKey(client, key), version, Math::max);
    }

    void begin(Observation.ReadInvoked read) {
        long versionMin =
                highestVersions.getOrDefault(new ClientKey(read.client(), read.key()), Observation.NO_VERSION);
        if (versionMin > Observation.NO_VERSION) {
            minimumByRead.put(new ReadId(read.client(), read.number()), versionMin);
        }
    }

    /** Ends a read and returns its minimum version. */
    long end(long client, long number) {
        Long versionMin = minimumByRead.remove(new ReadId(client, number));
        return versionMin == null ? Observation.NO_VERSION : versionMin;
    }

    private record ClientKey(long client, Object key) {}

    private record ReadId(long client, long number) {}
}
