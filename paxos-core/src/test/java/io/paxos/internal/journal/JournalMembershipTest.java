// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.Samples.A;
import static io.paxos.internal.journal.Samples.B;
import static io.paxos.internal.journal.Samples.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The journal stores the membership history in its identity file. */
final class JournalMembershipTest {
    private static final MemberId D = Samples.member(4, 0xd4d4d4d4d4d4d4d4L);
    private static final MembershipHistory CHANGING =
            new MembershipHistory(1, 10, voters(A, D), 74, Samples.FOUNDING.membership());
    private static final MembershipHistory COMPLETE = new MembershipHistory(1, 80, voters(A, D), 74, null);

    private static Membership voters(MemberId... voters) {
        return new Membership(2, List.of(voters), List.of(), new QuorumSystem.Majority(), 64);
    }

    private static DurableRecord updated(MembershipHistory history) {
        return new DurableRecord.MembershipUpdated(history);
    }

    private static SegmentedJournal open(Storage storage) throws IOException {
        return SegmentedJournal.open(storage, Samples.CLUSTER, D.node(), new JournalOptions(16 << 10, true));
    }

    private static SegmentedJournal join(Storage storage) throws IOException {
        SegmentedJournal.formatVoteless(storage, Samples.CLUSTER, D.node(), D.incarnation());
        SegmentedJournal journal = open(storage);
        journal.append(Samples.founding());
        return journal;
    }

    private static DurableState recover(Storage storage) throws IOException {
        try (SegmentedJournal journal = open(storage)) {
            return journal.recovered();
        }
    }

    private static Identity activated() {
        return Identity.fresh(Samples.CLUSTER, A)
                .withFounding(Samples.FOUNDING)
                .withActivation(2)
                .withBoot(3, new DurableWatermark(9, Samples.ballot(8, B), 3));
    }

    @Test
    void historyMatchesItsGoldenFile() throws IOException {
        ByteBuffer golden = ByteBuffer.wrap(GoldenFile.read("journal", "identity-history-v1.hex"));
        assertEquals(golden, activated().withHistory(CHANGING).encode());
        assertEquals(activated().withHistory(CHANGING), Identity.decode(golden, "identity"));
    }

    @Test
    void largestHistoryFits() throws IOException {
        Membership largest = new Membership(
                1,
                IntStream.rangeClosed(1, Membership.VOTERS_MAX)
                        .mapToObj(node -> Samples.member(node, node))
                        .toList(),
                IntStream.range(100, 100 + Membership.LEARNERS_MAX)
                        .mapToObj(NodeId::new)
                        .toList(),
                new QuorumSystem.FlexibleSizes(Membership.VOTERS_MAX, 1),
                64);
        Identity identity = Identity.fresh(new ClusterId("c".repeat(ClusterId.LENGTH_MAX)), A)
                .withFounding(new Founding(Samples.FOUNDING.id(), largest))
                .withActivation(1)
                .withHistory(new MembershipHistory(1, 10, largest, 74, largest));
        assertEquals(identity, Identity.decode(identity.encode(), "identity"));
    }

    @Test
    void shorterHistoryFitsTheReservedFileAndAnOlderOneIsIgnored() throws IOException {
        MemoryStorage storage = new MemoryStorage();
        try (SegmentedJournal journal = join(storage)) {
            for (MembershipHistory history : List.of(CHANGING, COMPLETE, CHANGING)) {
                journal.prepare();
                journal.append(List.of(updated(history)));
            }
        }
        assertEquals(COMPLETE, recover(storage).history());
        assertEquals(COMPLETE, SurvivingLog.ownerOf(storage).history());
    }

    @Test
    void onlyTheNamedIncarnationGetsAVoteAndKeepsItWhenStartedWithRejoin() throws IOException {
        MemoryStorage storage = new MemoryStorage();
        try (SegmentedJournal journal = join(storage)) {
            journal.append(List.of(updated(new MembershipHistory(1, 5, voters(A, Samples.member(4, 1)), 6, null))));
            assertTrue(recover(storage.afterKill()).voteless());
            journal.append(List.of(updated(CHANGING)));
        }
        SegmentedJournal.renounceVote(storage, Samples.CLUSTER, D.node());
        assertFalse(recover(storage).voteless());
    }

    @Test
    void powerLossKeepsTheOrderOfHistoryAndRecords() throws IOException {
        Ballot ballot = Samples.ballot(1, A);
        Set<String> outcomes = new TreeSet<>();
        for (int call = 1; call <= 20; call++) {
            MemoryStorage storage = new MemoryStorage();
            try (SegmentedJournal journal = join(storage)) {
                storage.failCall(call);
                journal.append(List.of(
                        Samples.chosen(1, ballot, Samples.value(1, 9)),
                        updated(CHANGING),
                        Samples.accepted(2, ballot, Samples.value(2, 9))));
            } catch (JournalException failed) {
                assertEquals(JournalException.Kind.FAILED, failed.kind());
            }
            for (boolean keepsEntries : new boolean[] {false, true}) {
                DurableState state = recover(storage.afterPowerLoss(keepsEntries, sector -> !keepsEntries));
                outcomes.add((state.chosen().isEmpty() ? "" : "value")
                        + (state.history() == null ? "" : " history")
                        + (state.votes().isEmpty() ? "" : " vote"));
            }
        }
        assertEquals(Set.of("", "value", "value history", "value history vote"), outcomes);
    }

    @ParameterizedTest
    @EnumSource(ScarceStorage.Resource.class)
    void historyWaitsForAMissingResource(ScarceStorage.Resource resource) throws IOException {
        ScarceStorage storage = new ScarceStorage(new MemoryStorage(), resource);
        List<DurableRecord> records = List.of(updated(CHANGING), Samples.promised(Samples.ballot(1, A), 1));
        try (SegmentedJournal journal = join(storage)) {
            storage.exhaust();
            assertEquals(0, journal.tryAppend(records));
            assertTrue(journal.space().isShort());
            storage.replenish();
            journal.prepare();
            assertEquals(2, journal.tryAppend(records));
        }
        assertEquals(CHANGING, recover(storage).history());
    }

    @Test
    void historyDecidesWhetherTheNodeIsTheOnlyVoter() {
        assertFalse(activated()
                .withHistory(new MembershipHistory(1, 10, voters(A), 74, voters(A, B, C)))
                .isOnlyVoter());
        assertTrue(activated()
                .withHistory(new MembershipHistory(1, 80, voters(A), 74, null))
                .isOnlyVoter());
        Identity single = activated().withFounding(new Founding(Samples.FOUNDING.id(), voters(A)));
        assertTrue(single.isOnlyVoter());
        assertFalse(single.withHistory(COMPLETE).isOnlyVoter());
    }

    private static Value batchOf(Command command) {
        return MembershipCommands.batchOf(command, 1).encode();
    }

    /** Writes a change and a mark above it without a history, as the first release does. */
    private static MemoryStorage withSkippedChange() throws IOException {
        MemoryStorage storage = new MemoryStorage();
        SegmentedJournal.format(storage, Samples.CLUSTER, D.node(), D.incarnation());
        Ballot first = Samples.ballot(1, A);
        Ballot second = Samples.ballot(2, B);
        try (SegmentedJournal journal = open(storage)) {
            journal.append(Samples.founding());
            journal.append(List.of(
                    Samples.chosen(1, first, batchOf(MembershipCommands.featureLevel(1))),
                    Samples.accepted(2, first, batchOf(MembershipCommands.change(voters(C)))), // never chosen
                    Samples.chosen(2, second, Samples.value(2, 9)),
                    Samples.accepted(3, second, batchOf(MembershipCommands.change(voters(A, D)))),
                    Samples.accepted(70, second, batchOf(MembershipCommands.complete(2))), // above the mark
                    Samples.knownChosen(3)));
            journal.markIdle();
        }
        return storage;
    }

    @Test
    void changeThatAnOlderReleaseMarkedAsChosenIsRecovered() throws IOException {
        MemoryStorage storage = withSkippedChange();
        DurableState inspected = InspectedJournal.of(storage, () -> 0, new InspectedJournal.Listener() {})
                .summary()
                .state();
        DurableState state = recover(storage);
        assertEquals(new MembershipHistory(1, 3, voters(A, D), 67, Samples.FOUNDING.membership()), state.history());
        assertEquals(state, inspected);
        assertEquals(
                state.history(),
                SurvivingLog.ownerOf(storage.afterPowerLoss(false, sector -> false))
                        .history());
    }

    /** Startup cannot tell this damage from any other. It must report the slots, so that the node fetches them. */
    @Test
    void skippedChangeWhoseRecordsAreAllDamagedIsRecoveredOnlyAfterItsRepair() throws IOException {
        MemoryStorage storage = withSkippedChange();
        List<InspectedJournal.Line> lines = new ArrayList<>();
        InspectedJournal.of(storage, () -> 0, new InspectedJournal.Listener() {
            @Override
            public void record(InspectedJournal.Line line) {
                lines.add(line);
            }
        });
        for (long slot : List.of(1L, 3L)) {
            InspectedJournal.Line line = lines.stream()
                    .filter(each -> each.slot() == slot)
                    .findFirst()
                    .orElseThrow();
            storage.flip(line.file(), (int) line.offset() + RecordHeader.BYTES + 5);
        }
        Ballot ballot = Samples.ballot(2, B);
        try (SegmentedJournal journal = open(storage)) {
            assertNull(journal.recovered().history());
            assertEquals(
                    List.of(new SlotRange(1, 1), new SlotRange(3, 3)),
                    journal.recovered().unknown());
            journal.append(List.of(
                    Samples.chosen(1, ballot, batchOf(MembershipCommands.featureLevel(1))),
                    Samples.chosen(3, ballot, batchOf(MembershipCommands.change(voters(A, D))))));
        }
        assertEquals(
                new MembershipHistory(1, 3, voters(A, D), 67, Samples.FOUNDING.membership()),
                recover(storage).history());
    }

    @Test
    void skippedChangeNextToADamagedSlotPreventsTheStart() throws IOException {
        MemoryStorage storage = withSkippedChange();
        storage.flip(SegmentHeader.fileName(1), SegmentHeader.BYTES + RecordHeader.BYTES + 5);
        assertEquals(
                InspectedJournal.Verdict.REFUSED,
                InspectedJournal.of(storage, () -> 0, new InspectedJournal.Listener() {})
                        .verdict());
        for (int start = 0; start < 2; start++) {
            JournalException refused = assertThrows(JournalException.class, () -> open(storage));
            assertTrue(refused.getMessage().contains("may hide a membership change"), refused::toString);
        }
    }
}
