// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.model.HashSlotRange;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.PendingRead;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import org.jspecify.annotations.Nullable;

/**
 * The hash slot of a read or a watch from {@link PaxosClient#forKey}, while it stays with one group. After a split,
 * the request repeats there until newer routes move it. Runs on the event loop.
 */
public final class FollowedKey {
    private static final long NEVER = -1;

    private final int hashSlot;
    private final RouteLoader routes;

    /** The latest request for confirmed routes that is older than the first {@code KEY_MOVED}. */
    private long movedAfter = NEVER;

    FollowedKey(int hashSlot, RouteLoader routes) {
        this.hashSlot = hashSlot;
        this.routes = routes;
    }

    /** Lets a read or a watch follow the hash slot. Ignores other calls. */
    static void follow(Call request, int hashSlot, RouteLoader routes) {
        if (request instanceof PendingRead read) {
            read.follow(new FollowedKey(hashSlot, routes));
        } else if (request instanceof Call.WatchUpdate update) {
            update.watch().follow(new FollowedKey(hashSlot, routes));
        }
    }

    public int hashSlot() {
        return hashSlot;
    }

    /** Returns whether a request with this key must leave a group with these hash slots. */
    public static boolean hasLeft(@Nullable FollowedKey key, HashSlotRange owned) {
        return key != null && !owned.contains(key.hashSlot);
    }

    /**
     * Returns whether a refused request may succeed later. Requests newer routes if a split is the cause.
     *
     * @param key null if the request stays with its group
     */
    public static boolean mayRepeat(@Nullable FollowedKey key, ReadStatus refusal) {
        if (key != null && refusal.isOfSplit()) {
            key.routes.reloadSoon();
        }
        return refusal == ReadStatus.KEY_MOVED
                ? key != null && !key.isOwnerConfirmed()
                : refusal != ReadStatus.THREW && refusal != ReadStatus.TOO_LARGE && !refusal.isOfTime();
    }

    /** If the group still owns the hash slot after its refusal, the query has a key of another one. */
    private boolean isOwnerConfirmed() {
        movedAfter = movedAfter == NEVER ? routes.lastConfirmation() : movedAfter;
        return routes.confirmAfter(movedAfter);
    }
}
