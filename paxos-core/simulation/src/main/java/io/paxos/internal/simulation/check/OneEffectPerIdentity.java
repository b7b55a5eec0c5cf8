// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Requires that each write creates one version of its key, however often the write is sent. No two writes may create
 * the same version.
 *
 * <p>Source: exactly-once semantics (Ongaro, <i>Consensus: bridging theory and practice</i>, 2014, section 6.3). A
 * typical violation is a retry that arrives after the server has forgotten the first attempt (RATIS-1873).
 */
public final class OneEffectPerIdentity implements ClientRule {
    private final Map<Observation.Identity, Long> versions = new HashMap<>();
    private final Map<KeyVersion, Observation.Identity> writes = new HashMap<>();

    /** Creates the rule for one {@link ClientOracle}. */
    public OneEffectPerIdentity() {}

    @Override
    public String name() {
        return "one effect per identity";
    }

    @Override
    public Optional<String> observe(Observation observation, Object key) {
        if (observation instanceof Observation.WriteAnswered answer) {
            return check(answer.write(), new KeyVersion(key, answer.version()));
        }
        if (observation instanceof Observation.ReadAnswered answer
                && answer.write().isPresent()) {
            return check(answer.write().get(), new KeyVersion(key, answer.version()));
        }
        return Optional.empty();
    }

    private Optional<String> check(Observation.Identity write, KeyVersion keyVersion) {
        Long earlierVersion = versions.putIfAbsent(write, keyVersion.version());
        if (earlierVersion != null && earlierVersion != keyVersion.version()) {
            return Optional.of("write " + write + " made version " + earlierVersion + " and version "
                    + keyVersion.version() + " of key " + keyVersion.key());
        }
        Observation.Identity other = writes.putIfAbsent(keyVersion, write);
        if (other != null && !other.equals(write)) {
            return Optional.of("version " + keyVersion.version() + " of key " + keyVersion.key() + " was made by write "
                    + other + " and by write " + write);
        }
        return Optional.empty();
    }

    private record KeyVersion(Object key, long version) {}
}
