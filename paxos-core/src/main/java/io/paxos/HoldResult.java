// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import java.util.List;

/**
 * The result of {@link LogReader#hold} or {@link LogReader#release}.
 *
 * @param missed the members that have not confirmed the change, in ascending order. For the reader of a node, these are
 *     all other members
 */
public record HoldResult(List<NodeId> missed) {
    public HoldResult {
        missed = List.copyOf(missed);
    }
}
