// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.GroupLayout;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Explains to an operator how moves affect the readers of the log. */
final class HoldNotices {
    private static final int NAMED_MAX = 3;

    /** Ends the reply to a finished move if the groups retain their logs by size or age. */
    static final String RETENTION_WARNING = ". Warning: the retained log does not move to new replicas, so readers may"
            + " find fewer old entries. Only a hold delays a move";

    private HoldNotices() {}

    /** Names one voter whose holds delay a move. An unreachable last holder comes first, because it will leave. */
    static Optional<String> ofWait(List<GroupLayout> groups, Set<NodeId> unreachable) {
        return firstWait(groups, (group, host) -> unreachable.contains(host) && isLastHolder(group, host))
                .map(wait ->
                        wait + ", which is unreachable; start it, or it soon leaves with its copy of their entries")
                .or(() -> firstWait(groups, (group, host) -> true)
                        .map(wait ->
                                wait + "; let their readers catch up, or release them and lose the unread entries"));
    }

    private static boolean isLastHolder(GroupLayout group, NodeId host) {
        List<String> names = group.holds().blocking().getOrDefault(host, List.of());
        return group.voters().stream()
                .filter(voter -> !voter.equals(host))
                .allMatch(voter ->
                        Collections.disjoint(names, group.holds().reported().getOrDefault(voter, List.of())));
    }

    private static Optional<String> firstWait(List<GroupLayout> groups, BiPredicate<GroupLayout, NodeId> isRelevant) {
        for (GroupLayout group : groups) {
            for (Map.Entry<NodeId, List<String>> host : group.holds().blocking().entrySet()) {
                if (isRelevant.test(group, host.getKey())) {
                    return Optional.of("group " + group.number() + " waits for the holds " + host.getValue() + " on "
                            + host.getKey());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a hint to append to a reply, or the empty string if no leaving voter has a hold. Only a group's leader
     * knows whether the other holders answer.
     */
    static String ofPossibleWait(List<GroupLayout> groups) {
        for (GroupLayout group : groups) {
            for (NodeId voter : group.voters()) {
                List<String> names = group.holds().reported().get(voter);
                if (names != null && !group.target().contains(voter)) {
                    return "; if this lasts, check the health of the voters of group " + group.number()
                            + ", because the holds " + names + " on " + voter + " need a running majority";
                }
            }
        }
        return "";
    }

    /** Returns a warning to append to a reply, or the empty string if the groups have abandoned no relevant hold. */
    static String ofAbandoned(List<GroupLayout> groups, Predicate<NodeId> isRelevant) {
        List<String> losses = new ArrayList<>();
        for (GroupLayout group : groups) {
            group.holds().abandoned().forEach((host, names) -> {
                if (isRelevant.test(host)) {
                    losses.add("group " + group.number() + " has abandoned the holds " + names + " of " + host);
                }
            });
        }
        if (losses.isEmpty()) {
            return "";
        }
        return ". Warning: " + String.join(", ", losses.subList(0, Math.min(NAMED_MAX, losses.size())))
                + (losses.size() > NAMED_MAX ? ", and group list shows more" : "") + "; check their readers";
    }
}
