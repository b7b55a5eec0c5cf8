// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.read;

import io.paxos.model.NodeId;
import java.util.TreeMap;

/** Decides when a local reader without a lease gets one. It protects only the speed of writes, and not their safety. */
final class ReaderAdmission {

    /** A reader that is late again and again waits for at most 2 to this power of leases. */
    private static final int DOUBLINGS_MAX = 7;

    private static final class Conduct {
        int delays;
        long barredUntilMillis;

        /** A commit index that the leader had at {@link #targetMillis}, or -1. */
        long target = -1;

        long targetMillis;
    }

    private final long leaseMillis;
    private final TreeMap<NodeId, Conduct> byNode = new TreeMap<>();

    ReaderAdmission(long leaseMillis) {
        this.leaseMillis = leaseMillis;
    }

    /** Whether the reader's wait has ended, and it has the log that the leader had within the last half lease. */
    boolean admits(NodeId reader, long received, long knownChosen, long nowMillis) {
        Conduct conduct = byNode.computeIfAbsent(reader, node -> new Conduct());
        if (conduct.target < 0 || 2 * (nowMillis - conduct.targetMillis) > leaseMillis) {
            conduct.target = knownChosen;
            conduct.targetMillis = nowMillis;
        }
        return nowMillis >= conduct.barredUntilMillis && received >= conduct.target;
    }

    /** Records that the reader has delayed writes. Returns for how long it gets no lease. */
    long onLate(NodeId reader, long nowMillis) {
        Conduct conduct = byNode.computeIfAbsent(reader, node -> new Conduct());
        boolean isForgiven = nowMillis - conduct.barredUntilMillis > leaseMillis << DOUBLINGS_MAX;
        conduct.delays = isForgiven ? 1 : Math.min(DOUBLINGS_MAX, conduct.delays + 1);
        conduct.barredUntilMillis = nowMillis + (leaseMillis << conduct.delays);
        return leaseMillis << conduct.delays;
    }
}
