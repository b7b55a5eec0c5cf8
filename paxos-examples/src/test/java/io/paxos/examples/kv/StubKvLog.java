// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.model.NodeId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Fails on every request. A test overrides the methods that it expects to be called. */
public abstract class StubKvLog implements KvLog {

    @Override
    public CompletableFuture<byte[]> submit(KvCommand command) {
        throw new AssertionError("unexpected write");
    }

    @Override
    public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
        throw new AssertionError("unexpected read");
    }

    @Override
    public CompletableFuture<byte[]> submitOnce(OnceCommand command) {
        throw new AssertionError("unexpected ONCE command");
    }

    @Override
    public CompletableFuture<byte[]> transferLeadership(@Nullable NodeId target) {
        throw new AssertionError("unexpected leadership transfer");
    }
}
