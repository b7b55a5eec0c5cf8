// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.Outcome;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts the outcomes of a client's commands. Thread-safe. */
public final class OutcomeCounters {
    private final LongAdder done = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder unknown = new LongAdder();

    /** Counts the outcome, and returns it. */
    public Outcome count(Outcome outcome) {
        if (outcome instanceof Outcome.Refused) {
            refused.increment();
        } else if (outcome instanceof Outcome.Unknown) {
            unknown.increment();
        } else {
            done.increment();
        }
        return outcome;
    }

    public Map<String, Long> values() {
        return Map.of(
                "commands.done", done.sum(), "commands.refused", refused.sum(), "commands.unknown", unknown.sum());
    }
}
