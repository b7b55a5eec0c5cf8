// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.PlantedBug;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.internal.transport.StoredAges.Sighting;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgeLedgerTest {
    /** Version 1 of the format. Every later library must read it. */
    static final String SAMPLE = "5041584f53414745" + "01" + "00000000000000a1" + "0000000000000000"
            + "0001" + "0000000000000003" + "0000000000000021" + "0000000000000002"
            + "0001" + "00000002" + "00000000000000b2" + "0000000000000005" + "0000000000000037" + "0000000000000009"
            + "92e3a8cd";

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(0xa1));
    private static final MemberId PEER = new MemberId(new NodeId(2), new Incarnation(0xb2));
    private static final DirectoryAge PEERS_AGE = new DirectoryAge(5, 55, 9);

    private final List<String> warnings = new ArrayList<>();
    private MemoryStorage disk = new MemoryStorage();

    private AgeLedger start(long boot, long process) {
        return new AgeLedger(disk, SELF, boot, process, warnings::add);
    }

    private static DirectoryAge vote(AgeLedger ledger) throws IOException {
        ledger.onSending(new Message.Prepare(new Ballot(1, SELF), 1, 1));
        ledger.store();
        return ledger.age();
    }

    private static List<Boolean> refusals(AgeLedger ledger, DirectoryAge... seen) {
        return Stream.of(seen)
                .map(age -> ledger.refusalOf(PEER.node(), age) != null)
                .toList();
    }

    @Test
    void theSampleIsWrittenAndRead() throws IOException {
        AgeLedger ledger = start(3, 33);
        ledger.onAnnounced(PEER, PEERS_AGE);
        vote(ledger);
        vote(ledger);

        assertEquals(SAMPLE, HexFormat.of().formatHex(disk.bytes("age")));
        assertEquals(
                new StoredAges(
                        SELF.incarnation(),
                        0,
                        List.of(new DirectoryAge(3, 33, 2)),
                        List.of(new Sighting(PEER, PEERS_AGE))),
                StoredAges.decode(ByteBuffer.wrap(HexFormat.of().parseHex(SAMPLE))));
    }

    @Test
    void eachPromiseProposalAndVoteRaisesTheAge() throws IOException {
        var ballot = new Ballot(1, SELF);
        var slots = new SlotRange(1, 1);
        for (Message message : List.of(
                new Message.Prepare(ballot, 1, 1),
                new Message.Promise(ballot, 1, slots, 0, 0, List.of(), List.of(), List.of()),
                new Message.Accept(new Proposal(1, ballot, Value.of(new byte[1]))),
                new Message.Accepted(ballot, slots, ballot, 0))) {
            disk = new MemoryStorage();
            AgeLedger ledger = start(1, 11);
            ledger.onSending(message);
            ledger.store();

            assertEquals(new DirectoryAge(1, 11, 1), ledger.age(), message::toString);
        }
    }

    @Test
    void anIdleNodeWritesNothing() throws IOException {
        AgeLedger ledger = start(1, 11);
        ledger.onAnnounced(PEER, PEERS_AGE);
        vote(ledger);
        disk.forgetCalls();

        ledger.onSending(new Message.Learned(7));
        ledger.onAnnounced(PEER, PEERS_AGE);
        ledger.store();

        assertEquals(List.of(), disk.calls());
    }

    @Test
    void aCopyStaysACopyAfterRestartsAndVotesOfItsOwn() throws IOException {
        AgeLedger original = start(1, 11);
        DirectoryAge beforeTheCopy = vote(original);
        MemoryStorage copy = disk.afterKill();
        DirectoryAge sameProcess = vote(original);
        DirectoryAge nextProcess = vote(start(2, 22));

        disk = copy;
        for (int boot = 2; boot < 6; boot++) {
            AgeLedger ledger = start(boot, 100 + boot);
            vote(ledger);
            vote(ledger);
            assertEquals(List.of(false, true, true), refusals(ledger, beforeTheCopy, sameProcess, nextProcess));
        }
    }

    @Test
    void aDirectoryWithoutTheFileIsOlderThanEveryAge() {
        assertEquals(List.of(true, false), refusals(start(9, 99), new DirectoryAge(1, 11, 1), null));
    }

    @Test
    void aPowerLossAtAnyCallKeepsEachAnnouncedAge() throws IOException {
        for (int call = 1; call <= 5; call++) {
            disk = new MemoryStorage();
            AgeLedger ledger = start(1, 11);
            DirectoryAge announced = vote(ledger);
            disk.failCall(call);

            assertThrows(IOException.class, () -> vote(ledger));

            assertEquals(announced, ledger.age());
            disk = disk.afterPowerLoss(false, _ -> false);
            assertEquals(List.of(false), refusals(start(2, 22), announced));
        }
    }

    /** The first process dies within its write, and the second one finds the file in the page cache. */
    @Test
    void aPowerLossKeepsAnAgeThatOnlyTheNextProcessHasAnnounced() throws IOException {
        for (int call = 1; call <= 5; call++) {
            disk = new MemoryStorage();
            AgeLedger dying = start(1, 11);
            vote(dying);
            disk.failCall(call);
            assertThrows(IOException.class, () -> vote(dying));

            DirectoryAge announced = start(2, 22).age();
            disk = disk.afterPowerLoss(false, _ -> false);

            assertEquals(List.of(false), refusals(start(3, 33), announced), "an honest node is refused");
        }
    }

    @Tag("planted")
    @Test
    void theRemovalOfTheForceAtTheStartIsFound(@TempDir Path output) throws Exception {
        String failure = new PlantedBug(AgeLedger.class, "directory.force();", "")
                .failureOf(AgeLedgerTest.class, "aPowerLossKeepsAnAgeThatOnlyTheNextProcessHasAnnounced", output);

        assertTrue(failure.contains("an honest node is refused"), failure);
    }

    @Test
    void aFailedWriteIsRepeatedAndOnlyThenAnnounced() throws IOException {
        AgeLedger ledger = start(1, 11);
        List<DirectoryAge> announced = new ArrayList<>();
        ledger.setOnRaised(() -> announced.add(ledger.age()));
        disk.failCreatesOf("age");
        assertThrows(IOException.class, () -> vote(ledger));
        assertEquals(List.of(), announced);

        disk.failCreatesOf("nothing");
        ledger.store();

        assertEquals(List.of(new DirectoryAge(1, 11, 1)), announced);
    }

    @Test
    void damageMakesOnlyTheEarlierAgesUnknown() throws IOException {
        DirectoryAge beforeTheDamage = vote(start(1, 11));
        disk.flip("age", 20);
        DirectoryAge afterIt = vote(start(2, 22));

        assertEquals(List.of("its checksum is wrong"), warnings);
        assertEquals(
                List.of(false, false, true),
                refusals(start(3, 33), beforeTheDamage, afterIt, new DirectoryAge(2, 22, 2)));
    }

    @Test
    void aPeerThatWasAwayForManyRestartsRefusesNothing() throws IOException {
        List<DirectoryAge> ages = new ArrayList<>();
        for (int boot = 1; boot <= StoredAges.PROCESSES_MAX + 2; boot++) {
            ages.add(vote(start(boot, boot)));
        }

        AgeLedger ledger = start(100, 100);
        assertEquals(
                List.of(false, false, false, true),
                refusals(ledger, ages.get(0), ages.get(1), ages.get(2), new DirectoryAge(3, 3, 2)));
        assertEquals(List.of(), warnings);
    }

    @Test
    void aSightingSurvivesARestartAndNeverGoesBack() throws IOException {
        AgeLedger ledger = start(1, 11);
        ledger.onAnnounced(PEER, PEERS_AGE);
        ledger.onAnnounced(PEER, new DirectoryAge(5, 55, 8));
        ledger.onAnnounced(PEER, new DirectoryAge(4, 44, 70));
        ledger.store();

        assertEquals(PEERS_AGE, start(2, 22).lastSeenOf(PEER));
        assertNull(start(2, 22).lastSeenOf(new MemberId(PEER.node(), new Incarnation(0xc3))));
    }

    @Test
    void theOldestSightingGivesWay() throws IOException {
        AgeLedger ledger = start(1, 11);
        ledger.onAnnounced(PEER, PEERS_AGE);
        for (int node = 3; node < 3 + StoredAges.SIGHTINGS_MAX; node++) {
            ledger.onAnnounced(new MemberId(new NodeId(node), PEER.incarnation()), PEERS_AGE);
        }
        ledger.store();

        assertNull(start(2, 22).lastSeenOf(PEER));
        assertEquals(PEERS_AGE, start(2, 22).lastSeenOf(new MemberId(new NodeId(3), PEER.incarnation())));
    }

    @Test
    void theFileOfAnEarlierDirectoryIsIgnored() throws IOException {
        vote(start(1, 11));

        assertNull(new AgeLedger(disk, new MemberId(SELF.node(), new Incarnation(7)), 1, 77, warnings::add).age());
    }
}
