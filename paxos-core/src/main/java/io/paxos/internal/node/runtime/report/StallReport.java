// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import java.util.List;

/**
 * Describes the threads of a node that make no progress.
 *
 * @param applyMillis how long the state machine's current work has been running, or 0 if the state machine is idle
 * @param reasons the stalls because of which the node reports itself as not ready, as sentences for the operator
 * @param coreStalled whether the core hangs, in which case its last status is outdated
 */
public record StallReport(long applyMillis, List<String> reasons, boolean coreStalled) {

    /** The report of an idle, healthy node. */
    public static final StallReport NONE = new StallReport(0, List.of(), false);
}
