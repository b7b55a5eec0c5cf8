// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.node.OnceErrors;
import io.paxos.examples.kv.redis.Refusals.Limit;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.StoreBound;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    private long seconds;
    private final Refusals refusals = new Refusals(() -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void errorsAreCountedByTheirLimit() {
        KvCommand set = KvCommand.of(Operation.SET, new byte[1], new byte[1]);

        refusals.onError(new StoreBound(1).refusal(set.encode(), 1));
        refusals.onError(OnceErrors.tooManyClients(new OnceCommand("default", "billing", 1, set)));
        refusals.onError(OnceErrors.tooManyClients(new OnceCommand("default", "orders", 1, set)));
        refusals.onError(OnceErrors.tooManyOfUser(new OnceCommand("billing", "job", 1, set)));
        refusals.onError(RespReply.error("OVERLOADED too many reads are waiting"));
        refusals.onError(RespReply.error("ERR unknown command '-OOM '"));

        assertEquals(
                List.of(1L, 2L, 0L, 1L, 1L),
                Stream.of(Limit.values()).map(refusals::count).toList());
    }

    @Test
    void onlyTheFirstRefusalAfterAQuietMinuteIsLogged() {
        List<Boolean> logged = Stream.of(0, 59, 118, 178)
                .map(time -> {
                    seconds = time;
                    return refusals.onRefused(Limit.STORE);
                })
                .toList();

        assertEquals(List.of(true, false, false, true), logged);
    }
}
