// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Requires that a read returns only values that a client sent to that key, and that were not refused.
 *
 * <p>Sources: validity (Lamport, <i>Paxos Made Simple</i>, section 2.1) and aborted reads, G1a (Adya, <i>Weak
 * consistency</i>, 1999, section 4.2.2).
 */
public final class NoPhantomValues implements ClientRule {
    private final Map<Observation.Identity, Object> keyByWrite = new HashMap<>();
    private final Set<Observation.Identity> refusedWrites = new HashSet<>();
    private final Set<Observation.Identity> writesSeenByReads = new HashSet<>();

    /** Creates the rule for one {@link ClientOracle}. */
    public NoPhantomValues() {}

    @Override
    public String name() {
        return "no phantom values";
    }

    @Override
    public Optional<String> observe(Observation observation, Object key) {
        if (observation instanceof Observation.WriteInvoked invoked) {
            keyByWrite.put(invoked.write(), key);
        } else if (observation instanceof Observation.WriteRefused refusal) {
            refusedWrites.add(refusal.write());
            if (writesSeenByReads.contains(refusal.write())) {
                return Optional.of("write " + refusal.write() + " to key " + key + " is refused, but was read before");
            }
        } else if (observation instanceof Observation.ReadAnswered answer
                && answer.write().isPresent()) {
            return check(answer, answer.write().get(), key);
        }
        return Optional.empty();
    }

    private Optional<String> check(Observation.ReadAnswered answer, Observation.Identity write, Object key) {
        String description = "client " + answer.client() + " read write " + write + " from key " + key;
        Object target = keyByWrite.get(write);
        if (target == null) {
            return Optional.of(description + ", but no client had sent it");
        }
        if (!target.equals(key)) {
            return Optional.of(description + ", but it was sent to key " + target);
        }
        if (refusedWrites.contains(write)) {
            return Optional.of(description + ", but it had been refused");
        }
        writesSeenByReads.add(write);
        return Optional.empty();
    }
}
