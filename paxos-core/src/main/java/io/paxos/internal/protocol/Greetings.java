// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The last valid greeting of each planned voter. A founding gives the vote to that greeting's directory.
 *
 * <p>With automatic joins, a greeting expires. Suppose that B greets, and loses its directory long before C first
 * starts. A founding with the old B could never be activated, and an operator would have to delete all directories.
 */
final class Greetings {
    /** With automatic joins, a greeting counts for this many intervals between greetings. */
    private static final int INTERVALS_MAX = 5;

    private record Greeting(MemberId sender, long endMillis, boolean counts) {}

    private final MemberId self;
    private final Timing timing;
    private final TreeMap<NodeId, Greeting> byNode = new TreeMap<>();

    Greetings(MemberId self, Timing timing) {
        this.self = self;
        this.timing = timing;
    }

    /**
     * Returns whether the sender has probably just started, so that its own {@link FoundingWait} has just begun. A
     * short gap in its greetings does not count, because a bad link could then delay the founding indefinitely. Longer
     * gaps, or two directories that take turns, do delay it while they last.
     */
    boolean isNewcomer(MemberId sender, long nowMillis) {
        Greeting last = byNode.get(sender.node());
        return last == null || !last.sender.equals(sender) || nowMillis - timing.foundingWaitMillis() > last.endMillis;
    }

    void add(MemberId sender, long nowMillis) {
        byNode.put(sender.node(), new Greeting(sender, nowMillis + INTERVALS_MAX * timing.retransmitMillis(), true));
    }

    void remove(NodeId node) {
        byNode.remove(node);
    }

    /** Stops counting the expired greetings. */
    void expire(long nowMillis) {
        byNode.replaceAll(
                (node, last) -> nowMillis > last.endMillis ? new Greeting(last.sender, last.endMillis, false) : last);
    }

    /** Returns the node's directory, or null if no greeting of that node counts. This node needs no greeting. */
    @Nullable
    MemberId senderOf(NodeId node) {
        if (node.equals(self.node())) {
            return self;
        }
        Greeting last = byNode.get(node);
        return last != null && last.counts ? last.sender : null;
    }

    boolean contains(NodeId node) {
        return senderOf(node) != null;
    }
}
