// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.node.RedisMembers;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.store.KvCommand;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests that need a single log on a host, which has many. {@link ClusterRequests} takes all keys.
 *
 * @param layout returns null until the host has started
 */
record HostKvLog(Supplier<@Nullable RedisLayout> layout) implements KvLog {

    @Override
    public CompletableFuture<byte[]> submit(KvCommand command) {
        throw new IllegalStateException("a write without keys: " + command.operation());
    }

    @Override
    public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
        throw new IllegalStateException("a read without a group: " + command.operation());
    }

    @Override
    public CompletableFuture<byte[]> withMembers(Function<RedisMembers, CompletableFuture<byte[]>> command) {
        return ListingScope.refuse("ERR INVALID this cluster has groups; use 'paxos-kv host' instead of member");
    }

    @Override
    public CompletableFuture<byte[]> withLayout(Function<RedisLayout, CompletableFuture<byte[]>> command) {
        RedisLayout started = layout.get();
        return started == null ? CompletableFuture.completedFuture(LogErrors.LOADING) : command.apply(started);
    }
}
