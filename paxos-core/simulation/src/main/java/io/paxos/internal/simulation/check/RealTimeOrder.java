// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Requires that an operation takes effect after all operations that were answered before it began. Let v be the highest
 * version of the key that any client had received by then. A read must return at least v, and a write must create a
 * version above v. Overlapping operations can have any order. A write with an unknown outcome counts only once a read
 * has returned it.
 *
 * <p>Source: Herlihy and Wing, <i>Linearizability</i>, 1990, section 2.3. For registers without versions, see Gibbons
 * and Korach, <i>Testing shared memories</i>, 1997.
 */
public final class RealTimeOrder implements ClientRule {
    private record ReadId(long client, long number) {}

    private final Map<Object, Long> reportedVersions = new HashMap<>();
    private final Map<ReadId, Long> versionsBeforeRead = new HashMap<>();
    private final Map<Observation.Identity, Long> versionsBeforeWrite = new HashMap<>();

    /** Creates the rule for one {@link ClientOracle}. */
    public RealTimeOrder() {}

    @Override
    public String name() {
        return "real-time order";
    }

    @Override
    public Optional<String> observe(Observation observation, Object key) {
        if (observation instanceof Observation.ReadInvoked read) {
            versionsBeforeRead.put(new ReadId(read.client(), read.number()), reportedVersion(key));
        } else if (observation instanceof Observation.ReadAbandoned read) {
            versionsBeforeRead.remove(new ReadId(read.client(), read.number()));
        } else if (observation instanceof Observation.ReadAnswered read) {
            return check(read, key);
        } else if (observation instanceof Observation.WriteInvoked write) {
            versionsBeforeWrite.put(write.write(), reportedVersion(key));
        } else if (observation instanceof Observation.WriteRefused write) {
            versionsBeforeWrite.remove(write.write());
        } else if (observation instanceof Observation.WriteAnswered write) {
            return check(write, key);
        }
        return Optional.empty();
    }

    private long reportedVersion(Object key) {
        return reportedVersions.getOrDefault(key, Observation.NO_VERSION);
    }

    private Optional<String> check(Observation.ReadAnswered read, Object key) {
        Long versionBefore = versionsBeforeRead.remove(new ReadId(read.client(), read.number()));
        reportedVersions.merge(key, read.version(), Math::max);
        return versionBefore == null || read.version() >= versionBefore
                ? Optional.empty()
                : Optional.of("client " + read.client() + " read version " + read.version() + " of key " + key
                        + ", but version " + versionBefore + " had been reported before it asked");
    }

    private Optional<String> check(Observation.WriteAnswered write, Object key) {
        // The first answer removes the entry. OneEffectPerIdentity checks the answers to retries.
        Long versionBefore = versionsBeforeWrite.remove(write.write());
        reportedVersions.merge(key, write.version(), Math::max);
        return versionBefore == null || write.version() > versionBefore
                ? Optional.empty()
                : Optional.of("write " + write.write() + " made version " + write.version() + " of key " + key
                        + ", but version " + versionBefore + " had been reported before it was sent");
    }
}
