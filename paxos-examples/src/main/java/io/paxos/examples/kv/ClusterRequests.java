// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.channel.Channel;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.CommandTable.Action;
import io.paxos.examples.kv.resp.RespReply;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Passes the requests of one connection to the groups of their keys. The connection's event loop owns it. */
final class ClusterRequests {

    private static final Action CROSS_SLOT = new Action.Reject("CROSSSLOT Keys in request don't hash to the same slot");
    private static final Action CROSS_SLOT_ONCE = new Action.Reject(
            "CROSSSLOT the name and the keys of ONCE need the same hash tag, as in ONCE {a}me 1 INCR {a}n");
    private static final Action LISTING_IN_TRANSACTION =
            new Action.Reject("ERR DBSIZE, KEYS and SCAN cover several groups, and are not allowed in a transaction");

    private final ClusterRoutes routes;
    private final Channel channel;
    private final Transaction transaction;

    /** The groups whose writes {@link UnixTimeWrites} currently holds. */
    private final Map<KvReplica, NodeRequests> holding = new HashMap<>();

    /** The hash slot of the transaction's queued commands and watched keys. */
    private int transactionSlot = KeySlots.NONE;

    ClusterRequests(ClusterRoutes routes, Channel channel, Transaction transaction) {
        this.routes = routes;
        this.channel = channel;
        this.transaction = transaction;
    }

    /** Returns the action, or its rejection. Call it for each request, before the {@link Transaction} sees it. */
    Action check(Action action) {
        if (transaction.isEmpty()) {
            transactionSlot = KeySlots.NONE;
        }
        int slot = KeySlots.of(action);
        if (slot == KeySlots.SEVERAL) {
            return action instanceof Action.Once ? CROSS_SLOT_ONCE : CROSS_SLOT;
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
        if (KeySlots.combine(transactionSlot, slot) == KeySlots.SEVERAL) {
            return CROSS_SLOT;
        }
        if (routes.replicaFor(slot) == null) {
            return new Action.Reject(routes.redirect(slot));
        }
        transactionSlot = slot;
        return action;
    }

    /**
     * Works like {@link NodeRequests#send}. It finds the group again, because the request may have waited.
     *
     * @param host takes the requests that concern no keys
     */
    CompletableFuture<byte[]> send(Action requested, ReadLevel level, KvLog.ReadGate gate, NodeRequests host) {
        Action action = requested instanceof Action.Commit commit
                ? new Action.Submit(commit.command().get())
                : requested;
        int slot = KeySlots.of(action);
        if (slot == KeySlots.NONE) {
            return action instanceof Action.Read read
                    ? new GroupListings(routes, level, gate).read(read.command())
                    : host.send(action, level, gate);
        }
        KvReplica replica = routes.replicaFor(slot);
        if (replica == null) {
            return CompletableFuture.completedFuture(redirect(action, slot));
        }
        return sendTo(replica, action, level, gate).handle((bytes, failure) -> {
            byte[] reply = failure == null ? bytes : LogErrors.replyToWrite(failure);
            return mayRepeat(action, reply) && routes.replicaFor(slot) == null ? redirect(action, slot) : reply;
        });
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
        if (reply.length == 0 || reply[0] != '-') {
            return false;
        }
        String error = OptionParser.text(reply);
        boolean isIdempotent = action instanceof Action.Once || action instanceof Action.Watch;
        return Stream.of("-CLOSING ", "-FAILED ", "-TRYAGAIN ").anyMatch(error::startsWith)
                || (isIdempotent && error.startsWith("-UNKNOWN "));
    }

    private byte[] redirect(Action action, int slot) {
        String error = routes.redirect(slot);
        return action instanceof Action.Once && error.startsWith("LOADING")
                ? NodeLog.STARTING_ONCE
                : RespReply.error(error);
    }
}
