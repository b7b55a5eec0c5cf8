// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.cluster.RedisLayout;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.node.RedisMembers;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.operator.MemberReply;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's operations that a client connection uses. Event loops call these methods, so the methods must not block.
 * Each future completes on any thread, with a RESP2 reply or with an exception that {@link LogErrors} translates.
 */
public interface KvLog {

    /** Executes a command through the log. */
    CompletableFuture<byte[]> submit(KvCommand command);

    /**
     * Executes a read without a log entry.
     *
     * @param gate decides whether the read runs; the future completes with the gate's result
     */
    CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate);

    /**
     * Returns whether the gate of a {@link #read} may be a {@link ReadRun} that begins with the command. The log then
     * executes the run. It needs all keys for that.
     */
    default boolean takesRuns() {
        return false;
    }

    /** See {@link io.paxos.internal.facade.node.RunningNode#timeOfDay}. */
    default Optional<Instant> timeOfDay() {
        return Optional.empty();
    }

    /** Returns a view for the reads and writes of one event loop. It may pass them to the node in batches. */
    default KvLog viewFor(Executor eventLoop) {
        return this;
    }

    /** Decides on the apply thread whether a read runs. The node may call it more than once. */
    @FunctionalInterface
    interface ReadGate {

        /**
         * Runs or defers the read.
         *
         * @param storeRead runs the read
         * @return the reply, or an empty array if the read is deferred
         */
        byte[] read(Supplier<byte[]> storeRead);

        /** Returns the number of reads that wait at this gate. */
        default int count() {
            return 1;
        }

        /** Returns an object that identifies the connection whose reads must run in order, or null. */
        default @Nullable Object client() {
            return null;
        }
    }

    /** Executes a command through a local replica, or returns the stored reply if it was executed before. */
    default CompletableFuture<byte[]> submitOnce(OnceCommand command) {
        throw new IllegalStateException("ONCE needs a replica on this host");
    }

    /**
     * Transfers leadership.
     *
     * @param target the successor, or null to let the node choose
     */
    default CompletableFuture<byte[]> transferLeadership(@Nullable NodeId target) {
        return CompletableFuture.completedFuture(
                RespReply.error("ERR this cluster has groups; choose a leader with 'paxos-kv group move'"));
    }

    /** Runs a {@code MEMBER} command, or replies {@code LOADING} if the node is still starting. */
    default CompletableFuture<byte[]> withMembers(Function<RedisMembers, CompletableFuture<byte[]>> command) {
        return CompletableFuture.completedFuture(LogErrors.LOADING);
    }

    /** Runs a {@code HOST} or {@code GROUP} command. */
    default CompletableFuture<byte[]> withLayout(Function<RedisLayout, CompletableFuture<byte[]>> command) {
        return CompletableFuture.completedFuture(RedisMembers.encode(MemberReply.HAS_ONE_LOG));
    }
}
