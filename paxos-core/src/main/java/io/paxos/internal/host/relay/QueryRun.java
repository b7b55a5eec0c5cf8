// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import io.paxos.internal.node.apply.ReadTask;
import java.util.function.Consumer;

/**
 * One relayed query. A weak read sees its host's completed commands, as it does on a single node. The relay may ask
 * another replica than the one that has applied them. If that answer is too old, the read is repeated linearizably.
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

    /** Begins the query. {@code writtenSlot} is the highest slot of a result that the host's callers have received. */
    public static void start(Port port, CallLevel level, byte[] query, long writtenSlot, long timeoutMillis) {
        boolean isWeak = level.kind() == ReadTask.Kind.LOCAL || level.ageMillisMax() > 0;
        if (!isWeak || writtenSlot == 0) {
            port.call(ReplicaCall.query(level, query), timeoutMillis, port::complete);
            return;
        }
        byte[] copy = query.clone();
        long deadlineMillis = port.nowMillis() + timeoutMillis;
        port.call(ReplicaCall.query(level, copy), timeoutMillis, answer -> {
            if (answer.slot() >= writtenSlot) {
                port.complete(answer);
            } else {
                long leftMillis = Math.max(1, deadlineMillis - port.nowMillis());
                port.call(ReplicaCall.query(CallLevel.LINEARIZABLE, copy), leftMillis, port::complete);
            }
        });
    }
}
