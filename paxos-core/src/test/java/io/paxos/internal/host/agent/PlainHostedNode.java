// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.node.apply.Fork;
import org.jspecify.annotations.Nullable;

/** A replica that never splits and never becomes dormant. */
public interface PlainHostedNode extends HostedNode {

    @Override
    default boolean hasStoppedAsCopy() {
        return false;
    }

    @Override
    default @Nullable GroupRange range() {
        return null;
    }

    @Override
    default @Nullable Fork takeFork() {
        return null;
    }

    @Override
    default void submitRange(GroupRange step) {
        throw new UnsupportedOperationException("this node cannot split");
    }

    @Override
    default @Nullable String splitObstacle() {
        return "it cannot split";
    }

    @Override
    default long lastCommandSlot() {
        return 0;
    }

    @Override
    default boolean hasOpenReads() {
        return false;
    }

    @Override
    default boolean hasDuty() {
        return true;
    }
}
