// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Requires that operations respect every answer that any client received before they began. A read returns at least the
 * answered version, and a write creates a higher one. Overlapping operations can have any order. A write with an
 * unknown outcome counts only once a read has returned it.
 *
 * <p>Source: Herlihy and Wing, <i>Linearizability</i>, 1990, section 2.3. For registers without versions, see Gibbons
 * and Korach, <i>Testing shared memories</i>, 1997.
 */
public final class RealTimeOrder implements ClientRule {
    private record Question(long client, long number) {}

    private final Map<Object, Long> reported = new HashMap<>();
    private final Map<Question, Long> readFloors = new HashMap<>();
    private final Map<Observation.Identity, Long> writeFloors = new HashMap<>();

    /** Creates the rule for one oracle. */
    public RealTimeOrder() {}

    @Override
    public String name() {
        return "real-time order";
    }

    @Override
    public Optional<String> observe(Observation observation, Object key) {
        if (observation instanceof Observation.ReadInvoked read) {
            readFloors.put(new Question(read.client(), read.number()), reportedVersion(key));
        } else if (observation instanceof Observation.ReadAbandoned read) {
            readFloors.remove(new Question(read.client(), read.number()));
        } else if (observation instanceof Observation.ReadAnswered read) {
            return judge(read, key);
        } else if (observation instanceof Observation.WriteInvoked write) {
            writeFloors.put(write.write(), reportedVersion(key));
        } else if (observation instanceof Observation.WriteRefused write) {
            writeFloors.remove(write.write());
        } else if (observation instanceof Observation.WriteAnswered write) {
            return judge(write, key);
        }
        return Optional.empty();
    }

    private long reportedVersion(Object key) {
        return reported.getOrDefault(key, Observation.NO_VERSION);
    }

    private Optional<String> judge(Observation.ReadAnswered read, Object key) {
        Long floor = readFloors.remove(new Question(read.client(), read.number()));
        reported.merge(key, read.version(), Math::max);
        return floor == null || read.version() >= floor
                ? Optional.empty()
                : Optional.of("client " + read.client() + " read version " + read.version() + " of key " + key
                        + ", but version " + floor + " had been reported before it asked");
    }

    private Optional<String> judge(Observation.WriteAnswered write, Object key) {
        // A repeated answer has no minimum version. OneEffectPerIdentity checks it.
        Long floor = writeFloors.remove(write.write());
        reported.merge(key, write.version(), Math::max);
        return floor == null || write.version() > floor
                ? Optional.empty()
                : Optional.of("write " + write.write() + " made version " + write.version() + " of key " + key
                        + ", but version " + floor + " had been reported before it was sent");
    }
}
