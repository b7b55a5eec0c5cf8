// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.netty.channel.Channel;
import io.paxos.GroupLayout;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.OwnWrites;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.redis.ErrorCode;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.NodeRequests;
import io.paxos.examples.kv.redis.ReplyReservation;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KeySlots;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of one connection's requests with {@code --cross-slot}, and relays those that no replica of this host
 * can serve. The connection's event loop owns it.
 *
 * <p>Groups and transactions run independently of each other. So only requests of one hash slot are in flight together,
 * and all of them take the same way. After a write with an unknown outcome, any later request could overtake it. The
 * connection then refuses its waiting requests, and closes.
 *
 * <p>A lock delays only the requests for its hash slots. The exception is a write that is already in flight when the
 * first lock appears after a minute without locks.
 */
final class CrossSlotRequests {

    static final Action CONDITION_IN_TRANSACTION =
            new Action.Reject("ERR MSETNX over several hash slots is not allowed in a transaction; use WATCH");

    static final byte[] AFTER_UNKNOWN = RespReply.error(
            "CLOSING not applied: an earlier write of this connection has an unknown outcome; connect again");

    private record SlotLane(Object kind, int slot) {}

    final OwnWrites ownWrites = new OwnWrites();

    private final ClusterRoutes routes;
    private final NodeRequests relayed;

    /** Whether the requests in flight are relayed. */
    private boolean isRelaying;

    private volatile boolean hasUnknownWrite;

    CrossSlotRequests(ClusterRoutes routes, Channel channel) {
        this.routes = routes;
        this.relayed = new NodeRequests(new RelayedKvLog(routes), channel);
    }

    /** Returns whether the command would depend on other groups, without aborting its transaction. */
    static boolean isConditional(KvCommand command) {
        return command.operation() == Operation.MSETNX && KeySlots.of(command.keys()) == KeySlots.SEVERAL;
    }

    /** Divides a lane of {@link NodeRequests#laneOf}. A relayed read runs alone, which bounds its replies in flight. */
    Object laneOf(Action action, Object lane) {
        int slot = KeySlots.of(action);
        return slot < 0 || isRelayedRead(action, slot) ? new Object() : new SlotLane(lane, slot);
    }

    /** Returns the memory to reserve for a read whose reply is built before this host can refuse it. */
    int reservationOf(Action action) {
        if (!(action instanceof Action.Read read) || !isRelayedRead(action, KeySlots.of(action))) {
            return 0;
        }
        KvCommand command = read.command();
        return ReplyReservation.bytesForParts(
                command.operation().isTransaction() ? command.arguments() : List.of(command.encode()));
    }

    private boolean isRelayedRead(Action action, int slot) {
        SlotMap map = action instanceof Action.Read ? routes.map() : null;
        return map != null && (slot < 0 || replicaFor(map, slot) == null);
    }

    /**
     * Returns this host's replica, unless it is leaving. Its writes in flight would end with an unknown outcome, while
     * relayed ones continue on another replica.
     */
    @Nullable
    KvReplica replicaFor(@Nullable SlotMap map, int slot) {
        GroupLayout group = map == null ? null : map.rangeOf(slot).group();
        return group == null || GroupOwner.isLeaving(group, routes.self) ? null : routes.runningVoter(group);
    }

    /**
     * Returns whether a request of one hash slot is relayed. The way changes only while no other is in flight. In the
     * replica's own session, a write that waits for a lock would delay the writes of all connections. A cut-off
     * replica keeps its locks, and must still refuse writes at once.
     */
    boolean choosesRelay(Action action, int slot, @Nullable KvReplica replica, boolean isAlone) {
        if (isAlone) {
            isRelaying = replica == null
                    || (action instanceof Action.Submit && replica.expectsLocks() && !routes.isCutOff(slot));
        }
        return isRelaying;
    }

    CompletableFuture<byte[]> relay(Action action, ReadLevel level, KvLog.ReadGate gate) {
        return routes.map() == null
                ? ListingScope.refuse(ClusterRoutes.STARTING)
                : relayed.send(action, level, gate)
                        .exceptionally(LogErrors::replyToWrite)
                        .thenApply(reply -> ownWrites.onReply(action, level, null, reply));
    }

    /** Records the reply to a write, and returns it. Any thread may call it. */
    byte[] onWritten(byte[] reply) {
        if (ErrorCode.of(reply) == ErrorCode.UNKNOWN) {
            hasUnknownWrite = true;
        }
        return reply;
    }

    boolean hasUnknownWrite() {
        return hasUnknownWrite;
    }
}
