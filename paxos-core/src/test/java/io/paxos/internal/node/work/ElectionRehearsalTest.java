// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionRehearsalTest {
    @Test
    void leadershipChangesByATransferAndAfterAnEnd() {
        assertEquals(List.of(new NodeId(3), new NodeId(1), new NodeId(2)), ElectionRehearsal.play());
    }
}
