// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import io.paxos.internal.node.apply.ReadTask;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The replica that answers weak reads is at slot 5, and the leader at slot 9. */
class QueryRunTest implements QueryRun.Port {
    private static final byte[] QUERY = {1};
    private static final CallLevel LOCAL = new CallLevel(ReadTask.Kind.LOCAL, 0, 0, 0, false);

    private final List<String> events = new ArrayList<>();

    @Test
    void anOlderAnswerThanBeforeIsRepeatedLinearizably() {
        for (CallLevel level : List.of(
                LOCAL,
                new CallLevel(ReadTask.Kind.AT_LEAST, 2, 0, 0, false),
                new CallLevel(ReadTask.Kind.LEASED, 0, 0, 0, false),
                new CallLevel(ReadTask.Kind.LINEARIZABLE, 0, 1_000, 0, false))) {
            assertEquals(List.of("weak", "linearizable", "slot 9"), run(level, 6, false), level::toString);
            assertEquals(List.of("weak", "slot 5"), run(level, 5, false), level::toString);
        }
    }

    @Test
    void aWriteWithoutASlotNeedsALinearizableRead() {
        assertEquals(List.of("linearizable", "slot 9"), run(LOCAL, 5, true));
        assertEquals(
                List.of("weak", "linearizable", "slot 9"),
                run(new CallLevel(ReadTask.Kind.AT_LEAST, 4, 0, 0, false), 3, true));
    }

    @Test
    void aReadAtATimeMayBeOld() {
        assertEquals(List.of("weak", "slot 5"), run(new CallLevel(ReadTask.Kind.AT_LEAST, 0, 0, 7, false), 6, true));
    }

    private List<String> run(CallLevel level, long slotMin, boolean hasUnplacedWrite) {
        events.clear();
        QueryRun.start(this, level, QUERY, slotMin, hasUnplacedWrite, 1_000);
        return List.copyOf(events);
    }

    @Override
    public long nowMillis() {
        return 0;
    }

    @Override
    public void call(ReplicaCall<QueryAnswer> call, long timeoutMillis, Consumer<QueryAnswer> onAnswer) {
        boolean isLinearizable =
                Arrays.equals(ReplicaCall.query(CallLevel.LINEARIZABLE, QUERY).request(), call.request());
        events.add(isLinearizable ? "linearizable" : "weak");
        onAnswer.accept(new QueryAnswer(QUERY, isLinearizable ? 9 : 5, 0));
    }

    @Override
    public void complete(QueryAnswer answer) {
        events.add("slot " + answer.slot());
    }
}
