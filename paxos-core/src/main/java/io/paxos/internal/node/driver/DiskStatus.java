// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import java.util.List;

/**
 * What the current state of its disk allows a node to do.
 *
 * @param fitToLead whether the node may lead and start elections
 * @param mayVote whether it has the resources to write promises, votes and values
 * @param reasons one sentence per restriction; empty for a healthy disk
 */
public record DiskStatus(boolean fitToLead, boolean mayVote, List<String> reasons) {

    /** The report of a healthy disk. */
    public static final DiskStatus HEALTHY = new DiskStatus(true, true, List.of());

    public DiskStatus {
        reasons = List.copyOf(reasons);
    }
}
