// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.channel.Channel;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.connect.EventLoops;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rights of one connection in the groups that it has joined, or named in a transaction. One check runs at a time,
 * and covers all groups that wait for one. Runs on the event loop.
 */
final class GroupVerdicts {
    private final EndpointGuard guard;
    private final ClientLogin login;
    private final Channel channel;
    private final Runnable onChanged;
    private final Consumer<Throwable> onFailed;
    private final Map<Integer, Optional<ClientRight>> rights = new HashMap<>();

    /** The root of each group that has a verdict or waits for one. */
    private final Map<Integer, Integer> roots = new HashMap<>();

    /** The latest action for each group without a verdict. The cluster's groups bound its size. */
    private final Map<Integer, Runnable> waiting = new HashMap<>();

    private @Nullable CompletableFuture<?> pendingCheck;
    private long checkedGeneration;

    /**
     * @param onChanged closes the connection, because a right differs from the earlier verdict
     * @param onFailed closes the connection, because the guard has thrown
     */
    GroupVerdicts(
            EndpointGuard guard, ClientLogin login, Channel channel, Runnable onChanged, Consumer<Throwable> onFailed) {
        this.guard = guard;
        this.login = login;
        this.channel = channel;
        this.onChanged = onChanged;
        this.onFailed = onFailed;
    }

    boolean knows(int group) {
        return rights.containsKey(group);
    }

    /** Returns empty if the client has no right in the group, or if that is unknown. */
    Optional<ClientRight> rightIn(int group) {
        return rights.getOrDefault(group, Optional.empty());
    }

    /** Returns the group whose right holds in this one. */
    int rootOf(int group) {
        return roots.getOrDefault(group, group);
    }

    /** Asks for an unknown right. The action runs once it is known, and replaces an earlier action for the group. */
    void request(int group, int root, Runnable action) {
        roots.put(group, root);
        waiting.put(group, action);
        checkIfDue();
    }

    /** Returns whether all these rights are known. Otherwise asks for them, and keeps the waiting actions. */
    boolean requestAll(List<Integer> groups, IntUnaryOperator rootOf) {
        boolean knowsAll = true;
        for (int group : groups) {
            if (!knows(group)) {
                knowsAll = false;
                roots.put(group, rootOf.applyAsInt(group));
                waiting.putIfAbsent(group, () -> {});
            }
        }
        if (!knowsAll) {
            checkIfDue();
        }
        return knowsAll;
    }

    /** Drops a verdict, because the group's number may later belong to another tenant. */
    void forget(int group) {
        rights.remove(group);
        if (!waiting.containsKey(group)) {
            roots.remove(group);
        }
    }

    /** Asks for the unknown rights, and for those that may be out of date. */
    @SuppressWarnings("FutureReturnValueIgnored") // the stage only passes the verdicts on
    void checkIfDue() {
        if (pendingCheck != null) {
            return;
        }
        Set<Integer> groups = new HashSet<>(waiting.keySet());
        long generation = guard.generation();
        if (generation != checkedGeneration) {
            checkedGeneration = generation;
            groups.addAll(rights.keySet());
        }
        if (groups.isEmpty()) {
            return;
        }
        Map<Integer, Integer> asked = groups.stream().collect(Collectors.toMap(group -> group, this::rootOf));
        CompletableFuture<Map<Integer, Optional<ClientRight>>> check = guard.checkGroups(login, asked);
        pendingCheck = check;
        check.whenComplete((verdicts, failure) -> EventLoops.executeUnlessShutDown(channel.eventLoop(), () -> {
            if (!channel.isActive() || check.isCancelled()) {
                return;
            }
            if (failure == null) {
                onVerdicts(verdicts);
            } else {
                onFailed.accept(failure);
            }
        }));
    }

    private void onVerdicts(Map<Integer, Optional<ClientRight>> verdicts) {
        if (verdicts.entrySet().stream()
                .anyMatch(verdict ->
                        knows(verdict.getKey()) && !rightIn(verdict.getKey()).equals(verdict.getValue()))) {
            onChanged.run();
            return;
        }
        verdicts.forEach((group, right) -> {
            Runnable action = waiting.remove(group);
            if (action != null) {
                rights.put(group, right);
                action.run();
            }
        });
        pendingCheck = null;
        checkIfDue();
    }

    /** Withdraws a check that has not started, after the connection has closed. */
    void cancel() {
        EventLoops.cancel(pendingCheck);
    }
}
