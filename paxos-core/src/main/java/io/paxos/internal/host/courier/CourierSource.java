// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.internal.group.exchange.Exchange;

/** One start of a replica, as its courier sees it. No method blocks. */
public interface CourierSource {
    Exchange exchange();

    /**
     * Returns whether another replica leads, whose courier does the work, or this one still replays its log. A replay
     * shows finished work again, and repeating that would start the dormant groups that it has involved.
     */
    boolean isStandby();

    /** Returns whether another member has reported a later release than this replica has. */
    boolean isOutdated();

    int commandBytesMax();
}
