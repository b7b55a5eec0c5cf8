// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.node.RedisMembers;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.model.NodeId;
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
    public CompletableFuture<byte[]> submitOnce(OnceCommand command) {
        return submit(command.command());
    }

    @Override
    public CompletableFuture<byte[]> transferLeadership(@Nullable NodeId target) {
        return error("ERR this cluster has groups; choose a leader with 'paxos-kv group move'");
    }

    @Override
    public CompletableFuture<byte[]> withMembers(Function<RedisMembers, CompletableFuture<byte[]>> command) {
        return error("ERR INVALID this cluster has groups; use 'paxos-kv host' instead of member");
    }

    @Override
    public CompletableFuture<byte[]> withLayout(Function<RedisLayout, CompletableFuture<byte[]>> command) {
        RedisLayout started = layout.get();
        return started == null ? CompletableFuture.completedFuture(LogErrors.LOADING) : command.apply(started);
    }

    private static CompletableFuture<byte[]> error(String text) {
        return CompletableFuture.completedFuture(RespReply.error(text));
    }
}
