// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.netty.channel.Channel;
import io.paxos.GroupLayout;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.KeyEraser;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.node.NodeLog;
import io.paxos.examples.kv.node.OnceErrors;
import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.redis.ErrorCode;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.MultiBlock;
import io.paxos.examples.kv.redis.NodeRequests;
import io.paxos.examples.kv.redis.RedisLogin;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KeySlots;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.login.UserRight;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of one connection to the groups of their keys. The connection's event loop owns it.
 *
 * <p>While a transaction has locked a key, later reads of a pipeline can overtake a read of that key.
 */
public final class ClusterRequests {

    private static final String CROSS_SLOT_ERROR = "CROSSSLOT Keys in request don't hash to the same slot";
    private static final Action CROSS_SLOT = new Action.Reject(CROSS_SLOT_ERROR);
    private static final Action CROSS_SLOT_ONCE = new Action.Reject(
            "CROSSSLOT the name and the keys of ONCE need the same hash tag, as in ONCE {a}me 1 INCR {a}n");
    private static final Action LISTING_IN_TRANSACTION =
            new Action.Reject("ERR DBSIZE, KEYS and SCAN cover several groups, and are not allowed in a transaction");

    private final ClusterRoutes routes;
    private final Channel channel;
    private final MultiBlock transaction;
    private final ClientRouting client;
    private final RedisLogin login;
    private final SplitRetries retries;

    /** Null without {@code --cross-slot}. */
    private final @Nullable CrossSlotRequests crossSlot;

    /** The number of ranges in the map that has routed the requests in flight. Each split raises it. */
    private int routedRanges;

    /** The groups whose writes {@code UnixTimeWrites} currently holds. */
    private final Map<KvReplica, NodeRequests> holding = new HashMap<>();

    /** The hash slot of the transaction's queued commands and watched keys, or {@link KeySlots#SEVERAL}. */
    private int transactionSlot = KeySlots.NONE;

    public ClusterRequests(ClusterRoutes routes, Channel channel, MultiBlock transaction, RedisLogin login) {
        this.routes = routes;
        this.channel = channel;
        this.transaction = transaction;
        SlotMap map = routes.map();
        this.client = new ClientRouting(map == null ? 0 : map.epoch());
        this.login = login;
        this.retries = new SplitRetries(channel, routes::isPaused, routes::pauseNanosMax);
        this.crossSlot = routes.isCrossSlot ? new CrossSlotRequests(routes, channel) : null;
    }

    /** Returns the action, or its rejection. Call it for each request, before the {@link MultiBlock} sees it. */
    public Action check(Action action) {
        if (crossSlotFor(action) != null) {
            return checkAnyKeys(action);
        }
        if (transaction.isEmpty()) {
            transactionSlot = KeySlots.NONE;
        }
        if (action == Action.Control.EXEC && transaction.isOpen() && transactionSlot == KeySlots.SEVERAL) {
            transaction.failWith(CROSS_SLOT_ERROR);
        }
        int slot = KeySlots.of(action);
        if (slot == KeySlots.SEVERAL) {
            return action instanceof Action.Once ? CROSS_SLOT_ONCE : CROSS_SLOT;
        }
        Action denial = slot != KeySlots.NONE && login.isLimited() ? denialOf(action, slot) : null;
        if (denial != null) {
            return denial;
        }
        boolean joinsTransaction = transaction.isOpen() != action instanceof Action.Watch;
        if (!joinsTransaction) {
            return action;
        }
        if (slot == KeySlots.NONE) {
            return action instanceof Action.Read read && GroupListings.lists(read.command())
                    ? LISTING_IN_TRANSACTION
                    : action;
        }
        int combined = KeySlots.combine(transactionSlot, slot);
        if (combined == KeySlots.SEVERAL && !transaction.isOpen()) {
            return CROSS_SLOT;
        }
        if (replicaFor(routes.map(), slot) == null && !routes.isPaused(slot)) {
            return new Action.Reject(routes.redirect(slot, client));
        }
        transactionSlot = combined;
        return action;
    }

    /** {@code ONCE} is never relayed, because its session needs a replica. */
    private @Nullable CrossSlotRequests crossSlotFor(Action action) {
        return action instanceof Action.Once ? null : crossSlot;
    }

    private Action checkAnyKeys(Action action) {
        KvCommand command = NodeRequests.commandOf(action);
        if (command == null) {
            return action;
        }
        for (byte[] key : login.isLimited() ? command.keys() : List.<byte[]>of()) {
            Action denial = denialOf(action, HashSlots.of(key));
            if (denial != null) {
                return denial;
            }
        }
        if (transaction.isOpen() && CrossSlotRequests.isConditional(command)) {
            return CrossSlotRequests.CONDITION_IN_TRANSACTION;
        }
        return transaction.isOpen() && GroupListings.lists(command) ? LISTING_IN_TRANSACTION : action;
    }

    /** Returns the request's lane, given the one from {@link NodeRequests#laneOf}. */
    public Object laneOf(Action action, Object lane) {
        return crossSlot == null ? lane : crossSlot.laneOf(action, lane);
    }

    /** Returns the memory that the reply needs besides {@link NodeRequests#reservationOf}. */
    public int reservationOf(Action action) {
        return crossSlot == null ? 0 : crossSlot.reservationOf(action);
    }

    /** Returns whether the connection must take no further request. */
    public boolean mustClose() {
        return crossSlot != null && crossSlot.hasUnknownWrite();
    }

    /** Returns null if the user's groups include that of the hash slot. */
    private @Nullable Action denialOf(Action action, int slot) {
        SlotMap map = routes.map();
        if (map == null) {
            return action instanceof Action.Once
                    ? new Action.Local(options -> NodeLog.STARTING_ONCE)
                    : new Action.Reject(ClusterRoutes.STARTING);
        }
        int group = map.rangeOf(slot).group().number();
        int root = map.layout().rootOf(group);
        return login.right().covers(root)
                ? null
                : login.denial("but the key belongs to group " + group
                        + (root == group ? "" : ", which was split from group " + root + " and needs the right there"));
    }

    /**
     * Works like {@link NodeRequests#send}. It finds the group again, because the request may have waited.
     *
     * @param right selects the groups of a request without keys. {@link #check} has checked the keys of the others
     * @param host takes the requests that concern no keys
     */
    public CompletableFuture<byte[]> send(
            Action requested, ReadLevel level, UserRight right, KvLog.ReadGate gate, NodeRequests host) {
        Action action = requested instanceof Action.Commit commit
                ? new Action.Submit(commit.command().get())
                : requested;
        if (mustClose()) {
            return CompletableFuture.completedFuture(
                    action instanceof Action.Once once
                            ? OnceErrors.unknown(once.command())
                            : CrossSlotRequests.AFTER_UNKNOWN);
        }
        CompletableFuture<byte[]> reply = dispatch(action, level, right, gate, host);
        return crossSlot != null && (action instanceof Action.Submit || action instanceof Action.Flush)
                ? reply.thenApply(crossSlot::onWritten)
                : reply;
    }

    private CompletableFuture<byte[]> dispatch(
            Action action, ReadLevel level, UserRight right, KvLog.ReadGate gate, NodeRequests host) {
        if (action instanceof Action.Flush) {
            return flush(scopeOf(right)).thenApply(reply -> recordReply(action, level, null, reply));
        }
        int slot = KeySlots.of(action);
        if (crossSlot != null && slot == KeySlots.SEVERAL) {
            return crossSlot.relay(action, level, gate);
        }
        if (slot == KeySlots.NONE) {
            return action instanceof Action.Read read
                    ? retries.send(
                            slot, false, any -> new GroupListings(scopeOf(right), level, gate).read(read.command()))
                    : host.send(action, level, gate);
        }
        CompletableFuture<byte[]> reply = retries.send(
                slot, action instanceof Action.Submit, isAlone -> route(action, slot, level, gate, isAlone));
        return action instanceof Action.Once once // an earlier attempt may have taken effect
                ? reply.thenApply(bytes -> LogErrors.isKeyMoved(bytes) ? OnceErrors.unknown(once.command()) : bytes)
                : reply;
    }

    private CompletableFuture<byte[]> route(
            Action action, int slot, ReadLevel requested, KvLog.ReadGate gate, boolean isAlone) {
        SlotMap map = routes.map();
        int ranges = map == null ? 0 : map.ranges().size();
        routedRanges = isAlone || routedRanges == 0 ? ranges : routedRanges;
        if (ranges != routedRanges) { // in the child, it could overtake a write that the parent is about to refuse
            return CompletableFuture.completedFuture(LogErrors.KEY_MOVED);
        }
        CrossSlotRequests relay = crossSlotFor(action);
        KvReplica replica = relay == null ? replicaFor(map, slot) : relay.replicaFor(map, slot);
        if (relay != null && relay.hasUnknownWrite()) { // this request was held meanwhile
            return CompletableFuture.completedFuture(CrossSlotRequests.AFTER_UNKNOWN);
        }
        if (relay != null && relay.choosesRelay(action, slot, replica, isAlone)) {
            return relay.relay(action, relay.ownWrites.levelFor(requested, slot, null), gate);
        }
        ReadLevel level = relay == null ? requested : relay.ownWrites.levelFor(requested, slot, replica);
        if (replica == null && map != null && (relay != null || routes.awaitsChild(map, map.rangeOf(slot)))) {
            return CompletableFuture.completedFuture(LogErrors.KEY_MOVED);
        }
        boolean needsLeader = !(action instanceof Action.Read) || level.equals(ReadLevel.LINEARIZABLE);
        if (replica == null || (needsLeader && routes.isCutOff(slot))) {
            return CompletableFuture.completedFuture(redirect(action, slot));
        }
        return sendTo(replica, action, level, gate).handle((bytes, failure) -> {
            byte[] reply = failure == null ? bytes : LogErrors.replyToWrite(failure);
            // The parent's copy of a session is outdated, so its GAP or EXPIRED can be wrong.
            if (LogErrors.isKeyMoved(reply)
                    || (action instanceof Action.Once && reply[0] == '-' && !replica.serves(slot))) {
                return LogErrors.KEY_MOVED;
            }
            return mayRepeat(action, reply)
                    ? afterFailure(action, slot, reply)
                    : recordReply(action, level, replica, reply);
        });
    }

    private byte[] recordReply(Action action, ReadLevel level, @Nullable KvReplica replica, byte[] reply) {
        return crossSlot == null ? reply : crossSlot.ownWrites.onReply(action, level, replica, reply);
    }

    private ListingScope scopeOf(UserRight right) {
        return new ListingScope(routes, client, right, channel.eventLoop());
    }

    /** Begins again after a split has interrupted it, because the child has a copy of the keys. */
    private CompletableFuture<byte[]> flush(ListingScope scope) {
        AtomicBoolean wasInterrupted = new AtomicBoolean();
        return retries.send(
                        KeySlots.NONE,
                        false,
                        any -> scope.begin(ReadLevel.LINEARIZABLE, groups -> erase(scope, groups, wasInterrupted)))
                .thenApply(reply -> wasInterrupted.get() && reply[0] == '-' && ErrorCode.of(reply) != ErrorCode.UNKNOWN
                        ? KeyEraser.someKeysRemain(reply)
                        : reply);
    }

    private CompletableFuture<byte[]> erase(
            ListingScope scope, ListingScope.Groups groups, AtomicBoolean wasInterrupted) {
        Map<GroupLayout, KvReplica> replicas = new LinkedHashMap<>();
        List<KvLog> logs = new ArrayList<>();
        for (GroupLayout group : groups.list()) {
            if (crossSlot != null) {
                logs.add(new RelayedListings(routes, group));
                continue;
            }
            KvReplica replica = routes.runningVoter(group);
            if (replica == null) {
                return ListingScope.refuse(scope.absenceOf(group));
            }
            replicas.put(group, replica);
            logs.add(replica.log);
        }
        SlotMap map = routes.map();
        boolean hasSplit = map == null || map.layout().hasSplit();
        return KeyEraser.erase(logs, hasSplit, channel.eventLoop()).thenApply(reply -> {
            boolean hasMissedKeys = reply[0] != '-'
                    && !replicas.entrySet().stream()
                            .allMatch(each -> each.getValue().servesExactly(each.getKey()));
            if (!LogErrors.isKeyMoved(reply) && !hasMissedKeys) {
                return reply;
            }
            wasInterrupted.set(true);
            return LogErrors.KEY_MOVED;
        });
    }

    /** Returns the replica that serves the hash slot for this client, or null if the client needs a redirect. */
    private @Nullable KvReplica replicaFor(@Nullable SlotMap map, int slot) {
        if (map == null) {
            return null;
        }
        SlotMap.Range range = map.rangeOf(slot);
        KvReplica replica = routes.replicaFor(range);
        if (replica == null
                || map.ownsAll()
                || routes.listsAllGroups
                || !range.owner().isAgreed()) {
            return replica;
        }
        if (range.owner().host().equals(routes.self)) {
            client.onOwnedKey(slot);
        } else if (client.ignoresMap() || replica.isLedBy(range.owner().host())) {
            // If the layout lags behind the group, the client may know more than this host.
            if (client.needsRedirect(range.changeEpoch())
                    && !client.onRedirect(range.changeEpoch(), System.nanoTime())) {
                var _ = client.report(range.changeEpoch());
                return null;
            }
            client.onForeignKey();
        }
        return replica;
    }

    /** {@code TRYAGAIN} makes a cluster client stay with this host. That is right only while the group has a leader. */
    private byte[] afterFailure(Action action, int slot, byte[] reply) {
        KvReplica replica =
                routes.replicaFor(Objects.requireNonNull(routes.map()).rangeOf(slot));
        if (crossSlotFor(action) != null) {
            return replica == null ? LogErrors.KEY_MOVED : reply; // the next attempt is relayed
        }
        boolean isServedHere =
                replica != null && !(replica.isLedBy(NodeId.NONE) && ErrorCode.of(reply) == ErrorCode.TRYAGAIN);
        return isServedHere ? reply : redirect(action, slot);
    }

    private CompletableFuture<byte[]> sendTo(KvReplica replica, Action action, ReadLevel level, KvLog.ReadGate gate) {
        if (!holding.isEmpty()) {
            holding.values().removeIf(each -> !each.isHolding());
        }
        NodeRequests known = holding.get(replica);
        NodeRequests requests = known == null ? new NodeRequests(replica.log, channel) : known;
        CompletableFuture<byte[]> reply = requests.send(action, level, gate);
        if (requests.isHolding()) {
            holding.put(replica, requests);
        }
        return reply;
    }

    /** Returns whether the replica has failed a request that is safe to repeat on another host. */
    private static boolean mayRepeat(Action action, byte[] reply) {
        return ErrorCode.of(reply).allowsRepeat(action instanceof Action.Once || action instanceof Action.Watch);
    }

    private byte[] redirect(Action action, int slot) {
        SlotMap map = crossSlotFor(action) == null ? null : routes.map();
        byte[] error = RespReply.error(
                map == null
                        ? routes.redirect(slot, client)
                        : ClusterRoutes.down(map.rangeOf(slot).group()));
        return action instanceof Action.Once && ErrorCode.of(error) == ErrorCode.LOADING
                ? NodeLog.STARTING_ONCE
                : error;
    }
}
