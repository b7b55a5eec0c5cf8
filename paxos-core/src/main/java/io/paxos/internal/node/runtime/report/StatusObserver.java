// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.node.driver.DriverStatus;

/** Follows the status of a node. The calls come from the node's threads, and must neither block nor throw. */
public interface StatusObserver {

    /** Receives each published status, five times per heartbeat interval. An idle replica publishes fewer. */
    void onStatus(DriverStatus status);

    /** Reports that the node stops. May be called twice, and concurrently with a last {@link #onStatus}. */
    void onStop();
}
