// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import java.util.Locale;

/** The protocols that {@link ProtocolComparison} runs. */
public enum PaxosVariant {
    /** Every node proposes, and each slot runs both phases of single-decree Paxos. */
    BASIC,
    /** The library's log with majorities. */
    MULTI,
    /** The library's log with separate quorum sizes for the two phases. */
    FLEXIBLE,
    /** Every node proposes at a fast ballot. A collision causes a classic ballot. */
    FAST,

    /** Egalitarian Paxos. Every node proposes, and only {@linkplain Conflicts conflicting} commands get an order. */
    EPAXOS;

    /** Returns whether the variant runs the library's log, which has a leader. */
    public boolean hasLeader() {
        return this == MULTI || this == FLEXIBLE;
    }

    /** Returns the name in lower case. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
