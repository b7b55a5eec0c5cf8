// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.base.AllowedRange;

/**
 * The commands of {@link PaxosVariant#EPAXOS} in a {@link ProtocolComparison}. The other variants order all commands,
 * so they ignore this setting.
 *
 * @param percent the share of the commands that change one common counter, from 0 to 100. Any other command has a key
 *     of its own
 * @param awaitsExecution false for commands without a result, which are answered as soon as they are committed
 */
public record Conflicts(int percent, boolean awaitsExecution) {

    /** All commands increment the counter, and return its new value. */
    public static final Conflicts ALL = new Conflicts(100, true);

    public Conflicts {
        AllowedRange.require("conflicts", percent, 0, 100);
    }
}
