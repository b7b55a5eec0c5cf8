// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

/** A relayed call has failed for a reason that faults explain. */
public final class SimulatedCallException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean canRetry;

    SimulatedCallException(String reason, boolean canRetry) {
        super(reason, null, false, false);
        this.canRetry = canRetry;
    }

    public boolean canRetry() {
        return canRetry;
    }
}
