// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class FetchingMembersTest {
    private static final NodeId LAGGING = new NodeId(1);
    private static final List<MemberProgress> MEMBERS = List.of(
            new MemberProgress(LAGGING, 49, 0),
            new MemberProgress(new NodeId(2), 50, 0),
            new MemberProgress(new NodeId(3), 49, 201));

    private final FetchingMembers fetching = new FetchingMembers(100);

    @Test
    void onlyALiveMemberThatStaysBelowTheFloorIsAsked() {
        assertEquals(List.of(), fetching.poll(MEMBERS, List.of(), 50, 0));
        assertEquals(List.of(), fetching.poll(MEMBERS, List.of(), 50, 399));
        assertEquals(List.of(LAGGING), fetching.poll(MEMBERS, List.of(), 50, 400));
        assertEquals(List.of(), fetching.poll(List.of(new MemberProgress(LAGGING, 50, 0)), List.of(), 50, 500));
    }

    @Test
    void aLearnerIsAskedUntilItReportsThatItHasReachedTheFloor() {
        assertEquals(List.of(), fetching.poll(List.of(), List.of(LAGGING), 50, 0));
        assertEquals(List.of(LAGGING), fetching.poll(List.of(), List.of(LAGGING), 50, 400));
        assertEquals(List.of(), fetching.poll(List.of(new MemberProgress(LAGGING, 50, 0)), List.of(LAGGING), 50, 500));
    }
}
