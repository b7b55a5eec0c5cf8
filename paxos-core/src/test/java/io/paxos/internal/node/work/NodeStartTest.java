// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.internal.host.placement.Placements;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.node.work.NodeStart.Intent;
import io.paxos.internal.node.work.NodeStart.Preparation;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeStartTest {
    private static final Incarnation FIRST = new Incarnation(1);

    private final NodeStart start = new NodeStart(new MemoryStorage(), new ClusterId("c"), new NodeId(1));

    @ParameterizedTest
    @CsvSource({"FOUND,RESTART,false", "JOIN,FOUND,true", "FOUND,JOIN,true"})
    void onlyADirectoryThatNeverJoinedMayVote(Intent first, Intent second, boolean isVoteless) throws IOException {
        assertEquals(Preparation.LACKS_LOG, start.prepare(Intent.RESTART, FIRST));
        assertEquals(Preparation.FORMATTED, start.prepare(first, FIRST));
        assertEquals(Preparation.HAD_LOG, start.prepare(second, new Incarnation(2)));
        assertEquals(isVoteless, SurvivingLog.ownerOf(start.directory()).isVoteless());
    }

    @Test
    void aFoundingVoterJoinsWithItsVote() throws IOException {
        var group = Placements.founded(Placements.planned(1, 0, 1, 1)).groups().get(1);
        start.prepare(Intent.FOUND, FIRST);
        start.adopt(group.log().founding());
        assertEquals(Preparation.HAD_LOG, start.prepare(Intent.JOIN, FIRST));
        assertFalse(SurvivingLog.ownerOf(start.directory()).isVoteless());
    }
}
