// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.model.Position;
import java.util.List;

/**
 * A {@link io.paxos.LogPage} with decoded commands.
 *
 * @param entries the entries in the order of the log; empty if the node has applied no further entry
 * @param next the position of the next read. Store it even if the page is empty
 * @param appliedSlot the last slot that the answering node had applied
 * @param <C> commands
 */
public record TypedLogPage<C>(List<TypedEntry<C>> entries, Position next, long appliedSlot) {
    public TypedLogPage {
        entries = List.copyOf(entries);
    }
}
