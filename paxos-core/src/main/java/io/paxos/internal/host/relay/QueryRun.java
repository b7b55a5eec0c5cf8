// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import java.util.function.Consumer;

/**
 * One relayed query. A weak read includes the results and answers that its host has passed on, as on a single node.
 * The relay may ask another replica than before. If that answer is too old, the read is repeated linearizably.
 */
public final class QueryRun {

    /** The caller of one query. */
    public interface Port {

        long nowMillis();

        /** Calls any replica. A failure ends the query, and is the port's to report. */
        void call(ReplicaCall<QueryAnswer> call, long timeoutMillis, Consumer<QueryAnswer> onAnswer);

        void complete(QueryAnswer answer);
    }

    private QueryRun() {}

    /**
     * Begins the query.
     *
     * @param slotMin the highest slot that the host's callers have received
     * @param hasUnplacedWrite whether they also know of a write whose slot is unknown
     */
    public static void start(
            Port port, CallLevel level, byte[] query, long slotMin, boolean hasUnplacedWrite, long timeoutMillis) {
        if (level.timeMicros() > 0 || level.equals(CallLevel.LINEARIZABLE)) {
            port.call(ReplicaCall.query(level, query), timeoutMillis, port::complete);
            return;
        }
        // An explicit slot may lie in the future, so only a replica that has reached it may answer first.
        if (hasUnplacedWrite && level.slot() <= slotMin) {
            port.call(ReplicaCall.query(CallLevel.LINEARIZABLE, query), timeoutMillis, port::complete);
            return;
        }
        byte[] copy = query.clone();
        long deadlineMillis = port.nowMillis() + timeoutMillis;
        port.call(ReplicaCall.query(level, copy), timeoutMillis, answer -> {
            if (answer.slot() >= slotMin && !hasUnplacedWrite) {
                port.complete(answer);
            } else {
                long leftMillis = Math.max(1, deadlineMillis - port.nowMillis());
                port.call(ReplicaCall.query(CallLevel.LINEARIZABLE, copy), leftMillis, port::complete);
            }
        });
    }
}
