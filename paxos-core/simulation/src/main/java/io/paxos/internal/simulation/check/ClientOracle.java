// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the observations of clients as they arrive. It needs no search, so it suits runs of any length. The store must
 * report versions; see {@link Observation}.
 *
 * <p>The oracle accepts every linearizable history, but finds fewer violations than {@link LinearizabilityChecker}. For
 * example, it can miss two unanswered writes that two clients see in different orders.
 *
 * <p>Not thread-safe. Each observation takes constant time. A write occupies a few hundred bytes permanently, and a
 * read occupies memory until it ends.
 */
public final class ClientOracle {
    private final List<ClientRule> rules;
    private final Map<Observation.Identity, Object> keyByWrite = new HashMap<>();
    private final Set<Observation.Identity> answeredWrites = new HashSet<>();
    private final Set<Observation.Identity> refusedWrites = new HashSet<>();
    private final Map<ReadId, Object> keyByPendingRead = new HashMap<>();

    /** Creates an oracle with all five rules. */
    public ClientOracle() {
        this(List.of(
                new NoPhantomValues(),
                new OneEffectPerIdentity(),
                new MonotoneReads(),
                new ReadYourWrites(),
                new RealTimeOrder()));
    }

    /** Creates an oracle that checks the rules in the given order. Do not share a rule between oracles. */
    public ClientOracle(List<ClientRule> rules) {
        this.rules = List.copyOf(rules);
    }

    /**
     * Passes the next observation to all rules, even after a violation.
     *
     * @return the violation of the first broken rule, or empty
     * @throws IllegalArgumentException if the caller invokes an operation twice, ends one that it never invoked, or
     *     reports a write as both answered and refused
     */
    public Optional<Violation> observe(Observation observation) {
        Object key = trackAndFindKey(observation);
        Optional<Violation> first = Optional.empty();
        for (ClientRule rule : rules) {
            Optional<String> violation = rule.observe(observation, key);
            if (first.isEmpty()) {
                first = violation.map(explanation -> new Violation(rule.name(), explanation));
            }
        }
        return first;
    }

    private Object trackAndFindKey(Observation observation) {
        if (observation instanceof Observation.WriteInvoked invoked) {
            require(keyByWrite.putIfAbsent(invoked.write(), invoked.key()) == null, observation, "was invoked before");
            return invoked.key();
        }
        if (observation instanceof Observation.WriteAnswered answer) {
            Object key = keyOfWrite(answer.write(), observation);
            require(!refusedWrites.contains(answer.write()), observation, "was refused before");
            answeredWrites.add(answer.write());
            return key;
        }
        if (observation instanceof Observation.WriteRefused refusal) {
            Object key = keyOfWrite(refusal.write(), observation);
            require(!answeredWrites.contains(refusal.write()), observation, "was answered before");
            refusedWrites.add(refusal.write());
            return key;
        }
        if (observation instanceof Observation.ReadInvoked invoked) {
            ReadId readId = new ReadId(invoked.client(), invoked.number());
            require(keyByPendingRead.putIfAbsent(readId, invoked.key()) == null, observation, "is in flight");
            return invoked.key();
        }
        // The two remaining kinds both end a read.
        long number = observation instanceof Observation.ReadAnswered answer
                ? answer.number()
                : ((Observation.ReadAbandoned) observation).number();
        Object key = keyByPendingRead.remove(new ReadId(observation.client(), number));
        if (key == null) {
            throw impossible(observation, "is not in flight");
        }
        return key;
    }

    private Object keyOfWrite(Observation.Identity write, Observation observation) {
        Object key = keyByWrite.get(write);
        if (key == null) {
            throw impossible(observation, "was not invoked");
        }
        return key;
    }

    private static void require(boolean condition, Observation observation, String reason) {
        if (!condition) {
            throw impossible(observation, reason);
        }
    }

    private static IllegalArgumentException impossible(Observation observation, String reason) {
        return new IllegalArgumentException("observation " + observation + ": it " + reason);
    }

    private record ReadId(long client, long number) {}
}
