// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.internal.group.exchange.QueuedRequest;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.node.client.CommandOutcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What {@link Couriers} get from their relay. No method blocks, or calls a courier before it returns. */
public interface CourierPorts {
    Placement placement();

    /** Reports on the relay's thread whether {@link #placement} now has all changes from before this call. */
    void confirmPlacement(Consumer<Boolean> result);

    /** Returns the group that owns the hash slot, or 0 if that is unknown. */
    int ownerOf(int hashSlot);

    /** Returns whether all hosts know the commands of the exchange. Otherwise it asks the placement to record that. */
    boolean ensureEnabled();

    /** Returns whether all hosts know version 2 of the exchange. */
    boolean allowsVersion2();

    /** Runs the action on the relay's thread once the request should be sent again, or the group has not answered. */
    void awaitTurn(int group, QueuedRequest request, Runnable action);

    /** Returns this host's running replica of the group, or null. */
    @Nullable
    CourierSource source(int group);

    /**
     * Submits an {@code EXCHANGE} command, and later passes its outcome to the completion on the relay's thread. It
     * must use a session without ordinary commands, because one of those can wait for the lock that it would release.
     */
    void submit(int group, byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion);
}
