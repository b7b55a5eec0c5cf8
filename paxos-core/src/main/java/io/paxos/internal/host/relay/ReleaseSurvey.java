// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.relay.RelayMessage.Join;
import io.paxos.internal.host.relay.RelayMessage.Joined;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks each other replica of a group for its own release. A replica of version 0.4.0 cannot answer for its whole group,
 * but it states its release to each new link. Used only by the relay's thread.
 */
final class ReleaseSurvey {
    private final RelayedExchange exchange;
    private final RelayParts parts;
    private final int required;
    private final Consumer<@Nullable String> completion;
    private final Map<NodeId, Long> links = new TreeMap<>();
    private final Map<NodeId, Integer> releases = new TreeMap<>();
    private boolean hasEnded;

    /** @param completion see {@link PartReleases.Calls#ask} */
    ReleaseSurvey(RelayedExchange exchange, RelayParts parts, int required, Consumer<@Nullable String> completion) {
        this.exchange = exchange;
        this.parts = parts;
        this.required = required;
        this.completion = completion;
    }

    /** Returns whether no reachable replica of the group is known to run a later version than 0.4.0. */
    static boolean isNeededFor(GroupRecord group, RelayParts parts) {
        return othersOf(group, parts).stream().noneMatch(node -> {
            HostRecord host = parts.ports().placement().hosts().get(node);
            return host != null && host.knowsExchange2() && parts.ports().isReachable(node);
        });
    }

    private static List<NodeId> othersOf(GroupRecord group, RelayParts parts) {
        return group.fullReplicas().stream()
                .filter(node -> !node.equals(parts.self()))
                .toList();
    }

    void begin(GroupRecord group, GroupRecord.Log log, long nowMillis) {
        for (NodeId host : othersOf(group, parts)) {
            long id = parts.hosts()
                    .register(host, (answer, atMillis) -> exchange.execute(() -> onAnswer(host, answer)), nowMillis);
            links.put(host, id);
            parts.hosts().send(host, new Join(id, group.number(), log.founding().id()));
        }
        exchange.transactions().schedule(parts.settings().answerMillis(), this::end);
    }

    private void onAnswer(NodeId host, RelayMessage answer) {
        if (answer instanceof Joined joined) {
            releases.put(host, joined.release());
            if (releases.size() == links.size()) {
                end();
            }
        }
    }

    private void end() {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        links.forEach(parts.hosts()::leave);
        List<NodeId> older = releases.entrySet().stream()
                .filter(replica -> replica.getValue() < required)
                .map(Map.Entry::getKey)
                .toList();
        if (!older.isEmpty()) {
            completion.accept(Objection.needsRelease(required, older.toString()).reason());
        } else {
            completion.accept(releases.size() == links.size() ? "" : null);
        }
    }
}
