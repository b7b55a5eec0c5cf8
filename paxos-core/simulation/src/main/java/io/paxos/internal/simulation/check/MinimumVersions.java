// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Tracks the lowest version that each read may return: the highest that its client knew when the read began. */
final class MinimumVersions {
    private final Map<ClientKey, Long> highestVersions = new HashMap<>();
    private final Map<ReadId, Long> minimumByRead = new HashMap<>();

    /** Records that the client has seen this version. */
    void learn(long client, Object key, long version) {
        highestVersions.merge(new ClientKey(client, key), version, Math::max);
    }

    private void begin(Observation.ReadInvoked read) {
        long versionMin =
                highestVersions.getOrDefault(new ClientKey(read.client(), read.key()), Observation.NO_VERSION);
        if (versionMin > Observation.NO_VERSION) {
            minimumByRead.put(new ReadId(read.client(), read.number()), versionMin);
        }
    }

    /**
     * Follows the reads, and describes a read that returns less than its minimum.
     *
     * @param source how the client knew the minimum, as a part of the description
     */
    Optional<String> check(Observation observation, Object key, String source) {
        if (observation instanceof Observation.ReadInvoked read) {
            begin(read);
        } else if (observation instanceof Observation.ReadAbandoned read) {
            minimumByRead.remove(new ReadId(read.client(), read.number()));
        } else if (observation instanceof Observation.ReadAnswered read) {
            Long versionMin = minimumByRead.remove(new ReadId(read.client(), read.number()));
            if (versionMin != null && read.version() < versionMin) {
                return Optional.of("client " + read.client() + " read version " + read.version() + " of key " + key
                        + ", but " + source + " version " + versionMin + " before");
            }
        }
        return Optional.empty();
    }

    private record ClientKey(long client, Object key) {}

    private record ReadId(long client, long number) {}
}
