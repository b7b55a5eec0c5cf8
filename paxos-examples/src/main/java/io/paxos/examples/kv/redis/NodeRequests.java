// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.channel.Channel;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.LongCommands;
import io.paxos.examples.kv.node.KeyEraser;
import io.paxos.examples.kv.node.RedisMembers;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Classifies the requests of one connection that need the node, and passes them to it. */
public final class NodeRequests {

    private static final String WRITE_LANE = "writes";
    private static final String READ_LANE = "reads";

    private record OnceLane(String client) {}

    private final KvLog shared;
    private final KvLog log;
    private final Channel channel;
    private final UnixTimeWrites writes;

    public NodeRequests(KvLog shared, Channel channel) {
        this.shared = shared;
        this.log = shared.viewFor(channel.eventLoop());
        this.channel = channel;
        this.writes = new UnixTimeWrites(log);
    }

    public static @Nullable KvCommand commandOf(Action action) {
        return switch (action) {
            case Action.Submit submit -> submit.command();
            case Action.Read read -> read.command();
            case Action.Once once -> once.command().command();
            default -> action instanceof Action.Watch watch ? watch.command() : null;
        };
    }

    /** Returns the size of the request, plus the memory that {@link ReplyReservation} reserves for its reply. */
    static int bytesOf(Action action) {
        KvCommand command = commandOf(action);
        return (command == null ? 0 : command.encodedLength()) + reservationOf(action);
    }

    /** Returns the memory that {@link ReplyReservation} reserves for the request's reply. */
    static int reservationOf(Action action) {
        if (action instanceof Action.Commit commit) {
            return commit.bytes(); // includes the commands, which are encoded again
        }
        KvCommand command = commandOf(action);
        return command == null ? 0 : ReplyReservation.bytesFor(command);
    }

    /**
     * Returns an object that identifies the request's lane. Only requests of the same lane are in flight together.
     *
     * <p>Some requests get a lane of their own, and thus run alone. {@code WATCH} and membership changes do, because
     * later requests depend on their results. So does {@code FLUSHALL}, because a later write could overtake it.
     */
    Object laneOf(Action action) {
        if (action instanceof Action.Read) {
            return READ_LANE;
        }
        KvCommand command = commandOf(action);
        Operation operation = command == null ? Operation.TRANSACTION : command.operation();
        if (operation == Operation.WATCH
                || action instanceof Action.ChangeMembers
                || action instanceof Action.UseLayout
                || action instanceof Action.Flush) {
            return new Object();
        }
        return action instanceof Action.Once once ? new OnceLane(once.command().client()) : WRITE_LANE;
    }

    /** Returns whether writes wait in this object. Later writes to the same log must then pass through it too. */
    public boolean isHolding() {
        return writes.isHolding();
    }

    public CompletableFuture<byte[]> send(Action action, ReadLevel level, KvLog.ReadGate gate) {
        return switch (action) {
            case Action.Read read -> log.read(read.command(), level, gate);
            case Action.Submit submit -> writes.submit(submit.command(), channel.eventLoop());
            case Action.Once once -> writes.submitOnce(once.command(), channel.eventLoop());
            case Action.Watch watch -> watch(watch.command()).thenApply(result -> MultiBlock.onWatched(watch, result));
            case Action.Commit commit -> writes.submit(commit.command().get(), channel.eventLoop());
            case Action.Flush _ -> KeyEraser.erase(List.of(log), false, channel.eventLoop());
            case Action.TransferLeadership transfer -> shared.transferLeadership(transfer.target());
            case Action.UseLayout use ->
                shared.withLayout(layout -> use.command().apply(layout, channel));
            case Action.ListMembers _ -> shared.withMembers(RedisMembers::list);
            case Action.ChangeMembers change ->
                shared.withMembers(members -> members.change(change.request(), channel));
            default -> throw new IllegalStateException("not an action for the node: " + action);
        };
    }

    private CompletableFuture<byte[]> watch(KvCommand command) {
        return command.isLong()
                ? log.submit(LongCommands.transactionOf(command))
                        .thenApply(reply -> LongCommands.merge(new LongCommands.Shape(command), reply))
                : log.submit(command);
    }
}
