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
        if (action instanceof Action.Submit submit) {
            return submit.command();
        } else if (action instanceof Action.Read read) {
            return read.command();
        } else if (action instanceof Action.Once once) {
            return once.command().command();
        }
        return action instanceof Action.Watch watch ? watch.command() : null;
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
        if (action instanceof Action.Read read) {
            return log.read(read.command(), level, gate);
        } else if (action instanceof Action.Submit submit) {
            return writes.submit(submit.command(), channel.eventLoop());
        } else if (action instanceof Action.Once once) {
            return writes.submitOnce(once.command(), channel.eventLoop());
        } else if (action instanceof Action.Watch watch) {
            return watch(watch.command()).thenApply(result -> MultiBlock.onWatched(watch, result));
        } else if (action instanceof Action.Commit commit) {
            return writes.submit(commit.command().get(), channel.eventLoop());
        } else if (action instanceof Action.Flush) {
            return KeyEraser.erase(List.of(log), false, channel.eventLoop());
        } else if (action instanceof Action.TransferLeadership transfer) {
            return shared.transferLeadership(transfer.target());
        } else if (action instanceof Action.UseLayout use) {
            return shared.withLayout(layout -> use.command().apply(layout, channel));
        } else if (action instanceof Action.ListMembers) {
            return shared.withMembers(RedisMembers::list);
        } else if (action instanceof Action.ChangeMembers change) {
            return shared.withMembers(members -> members.change(change.request(), channel));
        }
        throw new IllegalStateException("not an action for the node: " + action);
    }

    private CompletableFuture<byte[]> watch(KvCommand command) {
        return command.isLong()
                ? log.submit(LongCommands.transactionOf(command))
                        .thenApply(reply -> LongCommands.merge(new LongCommands.Shape(command), reply))
                : log.submit(command);
    }
}
