// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.channel.Channel;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.LongCommands;
import io.paxos.examples.kv.cluster.RedisLayout;
import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.WatchedKeys;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.operator.MemberRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What to do with a request. */
public sealed interface Action {

    /** Submits the command to the log, and replies with its result. */
    record Submit(KvCommand command) implements Action {}

    /** Reads the store without a log entry. */
    record Read(KvCommand command) implements Action {}

    /** Submits the command, unless the client sent it before. */
    record Once(OnceCommand command) implements Action {}

    /** Runs an action that contains the pieces of {@link LongCommands}, and merges their replies. */
    record Merged(Action action, UnaryOperator<byte[]> merge) implements Action {}

    /** Deletes all keys. */
    record Flush() implements Action {}

    /** Transfers leadership to the target, or to any node if it is null. */
    record TransferLeadership(@Nullable NodeId target) implements Action {}

    /** Sets the consistency level of the connection's reads. */
    record SetReadLevel(ReadLevel level) implements Action {}

    /** Lists the members. */
    record ListMembers() implements Action {}

    /** Requests a membership change. */
    record ChangeMembers(MemberRequest request) implements Action {}

    /** Lists or changes the hosts and groups. */
    record UseLayout(BiFunction<RedisLayout, Channel, CompletableFuture<byte[]>> command) implements Action {}

    /** Replies at once, and then closes the connection if {@code close} is set. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(byte[] reply, boolean close) implements Action {
        public Answer(byte[] reply) {
            this(reply, false);
        }
    }

    /** Replies with an error that also aborts an open transaction. The text begins with the error code. */
    record Reject(String error, boolean isUnknownCommand) implements Action {
        public Reject(String error) {
            this(error, false);
        }
    }

    /** Runs on this node alone, and may change the connection. It is not allowed in a transaction. */
    record Local(Function<ClientOptions, byte[]> reply) implements Action {}

    /** Changes the connection's user. A transaction runs it at {@code EXEC}, and keeps {@code bytes} until then. */
    record LogIn(Supplier<byte[]> reply, int bytes) implements Action {}

    /** Describes this node or the connection, and changes nothing. */
    record Describe(Function<ClientOptions, byte[]> reply) implements Action {}

    /**
     * Watches keys for the next transaction. {@code tickets} receives the number that {@link WatchedKeys} assigns
     * to each key when the command is applied.
     */
    record Watch(KvCommand command, AtomicLongArray tickets) implements Action {}

    /**
     * Submits a transaction that has watched keys. The supplier builds the command from the ticket of each
     * {@link Watch}. Call the supplier only after all of those watches have been answered.
     */
    record Commit(Supplier<KvCommand> command, int bytes) implements Action {}

    /** Changes the state of the connection's {@link MultiBlock}. */
    enum Control implements Action {
        MULTI,
        EXEC,
        DISCARD,
        UNWATCH
    }
}
