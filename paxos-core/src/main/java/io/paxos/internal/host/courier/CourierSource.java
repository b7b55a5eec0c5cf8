// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.internal.group.exchange.Exchange;

/** One start of a replica, as its courier sees it. No method blocks. */
public interface CourierSource {
    Exchange exchange();

    /**
     * Returns whether this replica follows another leader, or still replays its log. During a replay, finished work
     * looks open. Repeating that work would start its dormant targets.
     */
    boolean isStandby();

    /** Returns whether another member has reported a later release than this replica has. */
    boolean isOutdated();

    int commandBytesMax();
}
