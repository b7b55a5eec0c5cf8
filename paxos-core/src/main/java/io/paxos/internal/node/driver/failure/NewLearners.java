// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.internal.protocol.Event;
import io.paxos.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Takes a node out before a change adds it as a learner, and waits until all commands before that entry are applied or
 * skipped. The skip of such a command would otherwise wait until the learner has started and caught up.
 *
 * <p>Used only by the driver's thread.
 */
final class NewLearners {
    private final EffectExecutor core;
    private final ApplyFeed feed;
    private final AttendanceReader reader;
    private final NoticeRetry retry;
    private final long repeatMillis;

    /** A slot in which each node is out. It outlasts a request, which may end before a busy node has applied it. */
    private final Map<NodeId, Long> outSlots = new HashMap<>();

    private long version;

    NewLearners(EffectExecutor core, ApplyFeed feed, AttendanceReader reader, NoticeRetry retry, long repeatMillis) {
        this.core = core;
        this.feed = feed;
        this.reader = reader;
        this.retry = retry;
        this.repeatMillis = repeatMillis;
    }

    /** Returns whether the next membership may be requested now. */
    boolean tryTakeOut(MembershipHistory applied, Membership next) {
        if (version != next.version()) {
            version = next.version();
            outSlots.clear();
            retry.reset();
        }
        List<NodeId> joining =
                next.learners().stream().filter(node -> !applied.hasNode(node)).toList();
        joining.stream()
                .filter(reader.attendance()::isOut)
                .forEach(node -> outSlots.putIfAbsent(node, reader.lastSlot()));
        List<NodeId> stillIn =
                joining.stream().filter(node -> !outSlots.containsKey(node)).toList();
        if (!stillIn.isEmpty() && retry.isDue()) {
            retry.onSubmitted(repeatMillis);
            stillIn.forEach(this::submitOut); // The leader drops a repeated notice only if it travels alone.
        }
        return joining.stream().allMatch(node -> feed.applied() >= outSlots.getOrDefault(node, Long.MAX_VALUE));
    }

    private void submitOut(NodeId node) {
        core.stepAndDrain(new Event.CommandsSubmitted(List.of(new AttendanceNotice.Out(node).toCommand())));
    }
}
