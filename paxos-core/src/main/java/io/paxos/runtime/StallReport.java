// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.List;

/**
 * Describes the threads of a node that make no progress.
 *
 * @param applyMillis the age of the state machine's current work, or 0 if it is idle
 * @param reasons the stalls that make the node not ready, as sentences for the operator
 */
public record StallReport(long applyMillis, List<String> reasons) {

    /** The report of an idle, healthy node. */
    public static final StallReport NONE = new StallReport(0, List.of());
}
