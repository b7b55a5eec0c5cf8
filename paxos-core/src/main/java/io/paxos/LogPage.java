// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.util.List;

/**
 * Consecutive entries of the log, from {@link LogReader#read}.
 *
 * @param entries the entries in the order of the log; empty if the node has applied no further entry
 * @param next the position of the next read. It also advances over slots without entries, so store it even if the page
 *     is empty
 * @param appliedSlot the last slot that the answering node had applied
 */
public record LogPage(List<Entry> entries, Position next, long appliedSlot) {
    public LogPage {
        entries = List.copyOf(entries);
    }
}
