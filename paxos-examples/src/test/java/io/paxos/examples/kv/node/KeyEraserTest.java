// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStore;
import io.paxos.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyEraserTest {

    private final KvStore store = new KvStore();
    private int writesLeft = Integer.MAX_VALUE;

    private final KvLog log = new KvLog() {
        @Override
        public CompletableFuture<byte[]> submit(KvCommand command) {
            assertFalse(command.operation().isExtended(), "the first release knows the operation");
            return CompletableFuture.completedFuture(
                    writesLeft-- > 0 ? store.execute(command) : RespReply.error("TRYAGAIN no leader"));
        }

        @Override
        public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
            return CompletableFuture.completedFuture(store.read(command, 0));
        }

        @Override
        public CompletableFuture<byte[]> submitOnce(OnceCommand command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<byte[]> transferLeadership(@Nullable NodeId target) {
            throw new UnsupportedOperationException();
        }
    };

    private String eraseAfterWriting(int count) {
        for (int i = 0; i < count; i++) {
            String key = i == 0 ? "" : i + "\r\n$1" + "x".repeat(i % 100 == 0 ? 60_000 : 0);
            store.execute(KvCommand.of(Operation.SET, key.getBytes(StandardCharsets.UTF_8), new byte[1]));
        }
        return OptionParser.text(
                KeyEraser.erase(List.of(log), false, Runnable::run).join());
    }

    @Test
    void keysOfEveryFormAndOfManyPagesAreDeleted() {
        assertEquals("+OK\r\n", eraseAfterWriting(3_000));
        assertEquals(0, store.keyspace().size());
    }

    @Test
    void failureAfterTheFirstDeletionDoesNotClaimThatNothingHappened() {
        writesLeft = 1;
        assertEquals("-UNKNOWN some keys may remain, after: TRYAGAIN no leader\r\n", eraseAfterWriting(3_000));
    }
}
