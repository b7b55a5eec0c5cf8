// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.GroupLayout;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.login.UserRight;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the groups that a connection's {@code DBSIZE}, {@code KEYS}, {@code SCAN} and {@code FLUSHALL} cover. They
 * cover the groups that the host owns, so all masters together cover each key once. They fail if the host has a reason
 * to doubt that. They omit the groups that the user's right does not cover. The connection's event loop owns it.
 */
record ListingScope(ClusterRoutes routes, ClientRouting client, UserRight right, Executor eventLoop) {

    static final String IGNORES_MAP = "CLUSTERDOWN not applied: this connection uses keys of other masters, which this"
            + " command would omit. Reconnect with a cluster client, or start the server with --list-all-groups";
    static final String OWNERS_CHANGED =
            "CLUSTERDOWN not applied: hash slots have a new master. Reload the slot map, and begin again";
    static final String UNCONFIRMED =
            "CLUSTERDOWN not applied: the placement has not confirmed which groups this host owns";

    /** Makes the versions of two processes differ. */
    private static final int FIRST_VERSION = ThreadLocalRandom.current().nextInt();

    /** @param version changes with the owners, and if keys move to a group that a scan may have passed */
    record Groups(List<GroupLayout> list, long version) {}

    /** Runs a command over its groups, or returns an error. A linearizable one first reads the newest layout. */
    CompletableFuture<byte[]> begin(ReadLevel level, Function<Groups, CompletableFuture<byte[]>> command) {
        if (routes.listsAllGroups || !level.equals(ReadLevel.LINEARIZABLE) || routes.map() == null) {
            return run(routes.refresh(), true, command);
        }
        return routes.confirmLayout()
                .thenComposeAsync(
                        isConfirmed -> isConfirmed ? run(routes.refresh(), true, command) : refuse(UNCONFIRMED),
                        eventLoop);
    }

    /** Runs a later step of a command. The caller compares the version. */
    CompletableFuture<byte[]> resume(Function<Groups, CompletableFuture<byte[]>> command) {
        return run(routes.map(), false, command);
    }

    private CompletableFuture<byte[]> run(
            @Nullable SlotMap map, boolean begins, Function<Groups, CompletableFuture<byte[]>> command) {
        if (map == null) {
            return CompletableFuture.completedFuture(LogErrors.LOADING);
        }
        List<SlotMap.Range> allowed = map.ranges().stream()
                .filter(range -> right.covers(range.group().number(), map.layout()))
                .toList();
        if (allowed.stream().anyMatch(range -> routes.awaitsChild(map, range))) {
            return CompletableFuture.completedFuture(LogErrors.KEY_MOVED);
        }
        if (routes.listsAllGroups) {
            return command.apply(
                    new Groups(allowed.stream().map(SlotMap.Range::group).toList(), map.backwardSplits()));
        }
        List<GroupLayout> owned = allowed.stream()
                .filter(range -> range.owner().planned().equals(routes.self))
                .map(SlotMap.Range::group)
                .toList();
        if (begins) {
            for (SlotMap.Range range : allowed) {
                if (!range.owner().isAgreed()) {
                    return refuse(ClusterRoutes.down(range.group()));
                }
            }
            if (client.ignoresMap() && owned.size() < allowed.size()) {
                return refuse(IGNORES_MAP);
            }
        }
        if (client.report(map.lossEpoch())) {
            return refuse(OWNERS_CHANGED);
        }
        return command.apply(new Groups(owned, FIRST_VERSION + map.epoch() + map.backwardSplits()));
    }

    /** Returns the error for a covered group that has no running voter on this host. */
    String absenceOf(GroupLayout group) {
        return routes.listsAllGroups && !group.voters().isEmpty()
                ? "CLUSTERDOWN not applied: --list-all-groups needs a running voter of group " + group.number()
                        + " on this host"
                : ClusterRoutes.down(group);
    }

    static CompletableFuture<byte[]> refuse(String error) {
        return CompletableFuture.completedFuture(RespReply.error(error));
    }
}
