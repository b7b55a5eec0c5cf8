// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.MembershipStatus;
import io.paxos.NodeListener;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes each event to two listeners. The second receives it even if the first throws. */
public record ListenerPair(NodeListener first, NodeListener second) implements NodeListener {

    /** The listener of a node that has none. */
    public static final NodeListener NONE = new NodeListener() {};

    /** Returns a listener for both. A listener that is added twice receives each event once. */
    public static NodeListener of(NodeListener known, NodeListener added) {
        if (known.equals(NONE)) {
            return added;
        }
        return contains(known, added) ? known : new ListenerPair(known, added);
    }

    private static boolean contains(NodeListener known, NodeListener wanted) {
        return known instanceof ListenerPair pair
                ? contains(pair.first, wanted) || pair.second.equals(wanted)
                : known.equals(wanted);
    }

    private void notifyBoth(Consumer<NodeListener> event) {
        try {
            event.accept(first);
        } finally {
            event.accept(second);
        }
    }

    @Override
    public void leaderChanged(Optional<NodeId> leader, boolean leadsHere) {
        notifyBoth(listener -> listener.leaderChanged(leader, leadsHere));
    }

    @Override
    public void ready() {
        notifyBoth(NodeListener::ready);
    }

    @Override
    public void diskChanged(boolean fitToLead, List<String> reasons) {
        notifyBoth(listener -> listener.diskChanged(fitToLead, reasons));
    }

    @Override
    public void diverged(String reason) {
        notifyBoth(listener -> listener.diverged(reason));
    }

    @Override
    public void failed(String reason, @Nullable Throwable cause) {
        notifyBoth(listener -> listener.failed(reason, cause));
    }

    @Override
    public void membershipChanged(MembershipStatus membership) {
        notifyBoth(listener -> listener.membershipChanged(membership));
    }

    @Override
    public void removed() {
        notifyBoth(NodeListener::removed);
    }
}
