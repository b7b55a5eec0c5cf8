// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.MemberAddress;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransportPeersTest {
    private static final ClusterId CLUSTER = new ClusterId("test");
    private static final NodeId SELF = new NodeId(1);

    private final List<Runnable> writes = new ArrayList<>();
    private final SegmentedJournal journal;
    private final TransportPeers peers;

    TransportPeersTest() throws IOException {
        MemoryStorage storage = new MemoryStorage();
        SegmentedJournal.format(storage, CLUSTER, SELF, new Incarnation(1));
        journal = SegmentedJournal.open(storage, CLUSTER, SELF, JournalOptions.DEFAULT);
        FoundingPlan plan = new FoundingPlan(List.of(SELF), new QuorumSystem.Majority(), 64);
        peers = new TransportPeers(
                plan, new InProcessNetwork().transport(SELF), journal, writes::add, new TaskHealth(System::nanoTime));
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    private static List<MemberAddress> at(String address) {
        return List.of(new MemberAddress(new MemberId(new NodeId(2), new Incarnation(2)), 3, address));
    }

    @Test
    void onlyTheNewestAddressesAreWritten() {
        assertEquals(List.of(), peers.storedAddresses());
        peers.storeAddresses(at("a:1"));
        peers.storeAddresses(at("b:1"));
        assertEquals(1, writes.size());
        writes.get(0).run();
        assertEquals(at("b:1"), peers.storedAddresses());
    }

    @Test
    void aDamagedFileIsIgnored() throws IOException {
        peers.storeAddresses(at("a:1"));
        writes.get(0).run();
        ByteBuffer content = journal.readAddresses();
        journal.writeAddresses(content.put(content.limit() - 2, (byte) '2'));
        assertEquals(List.of(), peers.storedAddresses());
    }
}
