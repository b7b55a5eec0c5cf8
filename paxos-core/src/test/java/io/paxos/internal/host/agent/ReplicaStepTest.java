// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.agent.ReplicaStep.DELETE;
import static io.paxos.internal.host.agent.ReplicaStep.KEEP;
import static io.paxos.internal.host.agent.ReplicaStep.RUN;
import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.membership;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static io.paxos.internal.host.placement.Placements.settled;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A host deletes only with proof. Group 1 was founded on n1, n2 and n3, and n4 is a further host. */
class ReplicaStepTest {
    private static final Membership MOVED = membership(3, nodes(1, 2, 4), List.of());

    private final Placement placement = founded(planned(4, 0, 1, 3));
    private final Founding founding = placement.groups().get(1).log().founding();

    private static ReplicaStep step(Placement known, int host, int group, long assignment, Founding founding) {
        var self = new MemberId(n(host), new Incarnation(host));
        MembershipHistory history = founding == null ? null : new MembershipHistory(1, 9, MOVED, 9, null);
        var owner = new InspectedJournal.Owner(
                new ClusterId("c"), self, 1, founding, founding != null, false, 1, 1, null, history);
        return ReplicaStep.next(known, n(host), group, new ReplicaDirectory(group, assignment, owner, ""));
    }

    private Placement after(Membership membership) {
        return accepted(placement, reports(settled(placement, 1, membership)));
    }

    @Test
    void replicaIsDeletedOnceItsLogHasRemovedIt() {
        assertEquals(DELETE, step(after(MOVED), 3, 1, 1, founding));
    }

    @Test
    void replicaWithANewerMembershipThanThePlacementRuns() {
        assertEquals(RUN, step(placement, 4, 1, 2, founding));
    }

    @Test
    void voterRunsAlthoughThePlacementHasNoRecordOfItsReplica() {
        assertEquals(RUN, step(after(MOVED), 4, 1, 2, founding));
    }

    @Test
    void voterRunsAlthoughThePlacementHasAnotherAssignment() {
        assertEquals(RUN, step(after(MOVED), 1, 1, 2, founding));
    }

    @Test
    void replicaOfAnUnknownGroupRunsUntilThatGroupIsDeleted() {
        assertEquals(RUN, step(placement, 1, 100, 2, founding));
        Placement created = plan(placement, planner -> planner.createGroup(100));
        assertEquals(KEEP, step(created, 1, 100, 2, founding));
        assertEquals(DELETE, step(plan(created, planner -> planner.deleteGroup(100)), 1, 100, 2, founding));
    }

    @Test
    void replicaOfAnotherFoundingIsKeptWhateverItsName() {
        var other = new Founding(new FoundingId(7, 7), founding.membership());
        assertEquals(KEEP, step(placement, 1, 1, 1, other));
        assertEquals(KEEP, step(placement, 1, 1, 2, other));
        assertEquals(KEEP, step(after(MOVED), 3, 1, 1, other));
    }

    @Test
    void abandonedHostKeepsItsReplicaOfAStoppedGroup() {
        Placement abandoned = plan(placement, planner -> planner.drainHost(n(3), true));
        assertEquals(KEEP, step(plan(abandoned, planner -> planner.stopGroup(1)), 3, 1, 1, founding));
    }

    @Test
    void unreadableReplicaIsKept() {
        assertEquals(KEEP, ReplicaStep.next(after(MOVED), n(3), 1, new ReplicaDirectory(1, 1, null, "damaged")));
    }

    @Test
    void directoryThatNeverJoinedIsDeleted() {
        assertEquals(DELETE, step(placement, 4, 1, 2, null));
    }
}
