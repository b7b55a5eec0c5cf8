// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.GoldenFile;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementMembersTest {

    private static FoundingPlan planOf(String... zones) {
        List<PlannedHost> hosts = IntStream.range(0, zones.length)
                .mapToObj(i -> new PlannedHost(new NodeId(i + 1), zones[i], "", PlannedHost.Goal.SERVE))
                .toList();
        return PlacementMembers.foundingPlan(hosts, 128);
    }

    @Test
    void theFirstVotersAreAnOddNumberInAsManyZonesAsPossible() {
        assertEquals("[n1]", planOf("", "").voters().toString());
        assertEquals("[n1, n3, n4]", planOf("a", "a", "b", "c").voters().toString());
        assertEquals(
                "[n1, n2, n4, n5, n6]",
                planOf("a", "a", "a", "b", "b", "c").voters().toString());
    }

    /** The identity holds the founding and two memberships. */
    @Test
    void aChangeAmongTheMostHostsFitsIntoTheIdentity() throws IOException {
        FoundingPlan plan =
                planOf(Collections.nCopies(Membership.MEMBERS_MAX, "").toArray(String[]::new));
        List<MemberId> voters = plan.voters().stream()
                .map(node -> new MemberId(node, new Incarnation(1)))
                .toList();
        Membership first = new Membership(1, voters, plan.learners(), plan.quorums(), 128);
        var history = new MembershipHistory(
                1, 5, new Membership(2, voters, plan.learners(), plan.quorums(), 128), 133, first);
        Founding founding = new Founding(new FoundingId(1, 1), first);
        ClusterId cluster = new ClusterId("c".repeat(GroupName.CLUSTER_LENGTH_MAX));
        MemoryStorage storage = new MemoryStorage();
        SegmentedJournal.format(storage, cluster, new NodeId(1), new Incarnation(1));
        try (Journal journal = SegmentedJournal.open(storage, cluster, new NodeId(1), new JournalOptions(8 << 10))) {
            journal.append(List.of(
                    new DurableRecord.FoundingAdopted(founding),
                    new DurableRecord.FoundingActivated(founding.id()),
                    new DurableRecord.MembershipUpdated(history)));
        }
        assertEquals(history, SurvivingLog.ownerOf(storage).history());
    }

    @Test
    void theIdentityOfAHostWithReservationsHasVersionThree() throws IOException {
        ByteBuffer sample = ByteBuffer.wrap(GoldenFile.read("placement", "identity-v3.hex"));
        HostIdentity identity = new HostIdentity(new ClusterId("orders"), new NodeId(3), new FoundingId(5, 6), true);
        assertEquals(sample, identity.encode());
        assertEquals(identity, HostIdentity.decode(sample, "directory"));
    }

    @Test
    void theHostsIdentityKeepsItsEncoding() throws IOException {
        ByteBuffer sample = ByteBuffer.wrap(GoldenFile.read("placement", "identity-v2.hex"));
        HostIdentity identity = new HostIdentity(new ClusterId("orders"), new NodeId(3), new FoundingId(5, 6), false);
        assertEquals(sample, identity.encode());
        assertEquals(identity, HostIdentity.decode(sample, "directory"));
    }
}
