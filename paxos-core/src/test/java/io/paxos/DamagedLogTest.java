// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.facade.node.JournalFinding;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.testing.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Flips bits in the logs of real nodes. Checks how damage is reported and repaired, and how a cluster handles a slot
 * that every node has lost (hazards S9 and S10).
 */
@Tag("slow")
@Timeout(120)
class DamagedLogTest {

    private static final String NEEDLE = "the-value-that-is-damaged";
    private static final int AFTER = 3;

    @TempDir
    Path directory;

    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> listening = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.ERROR) {
                errors.add(event.getFormattedMessage());
            }
        }
    };

    @BeforeEach
    void listen() {
        listening.start();
        ((Logger) LoggerFactory.getLogger("io.paxos")).addAppender(listening);
    }

    @AfterEach
    void listenNoMore() {
        ((Logger) LoggerFactory.getLogger("io.paxos")).detachAppender(listening);
    }

    /** Records the applied commands by slot. */
    private static final class Placing implements StateMachine {
        private final ConcurrentSkipListMap<Long, String> bySlot = new ConcurrentSkipListMap<>();

        @Override
        public byte[] apply(Entry entry) {
            bySlot.put(entry.position().slot(), text(entry.command()));
            return entry.command();
        }

        long slotOf(String command) {
            return bySlot.entrySet().stream()
                    .filter(each -> each.getValue().equals(command))
                    .findFirst()
                    .orElseThrow()
                    .getKey();
        }
    }

    /** Starts the nodes without waiting, because damage may stall them. */
    private TestCluster<Placing> start(int size) {
        var cluster = TestCluster.builder(Placing::new)
                .voters(size)
                .directory(directory)
                .build();
        IntStream.rangeClosed(1, size).forEach(cluster::start);
        return cluster;
    }

    /** Unlike {@link TestCluster#startAll}, this fails if a node has stopped. */
    private static void awaitReady(TestCluster<Placing> cluster, int size) {
        IntStream.rangeClosed(1, size).forEach(number -> cluster.node(number).awaitReady(TIMEOUT));
    }

    /**
     * Returns a status without lost values. A ready node can still report one: a read that overlaps the write of the
     * repaired value finds the damage again, and the node fetches the value once more.
     */
    private static NodeStatus awaitRepair(PaxosNode node) {
        NodeStatus[] last = new NodeStatus[1];
        eventually(node.status().node() + " has repaired its log", () -> {
            last[0] = node.status();
            return DetailedStatus.of(last[0]).heldUpAt().isEmpty()
                    && DetailedStatus.of(last[0]).unknownSlots().isEmpty();
        });
        return last[0];
    }

    /** Applies one command per slot on all nodes. Returns the needle's slot once every log contains it. */
    private static long fill(TestCluster<Placing> cluster, int size) {
        awaitReady(cluster, size);
        PaxosNode first = cluster.node(1);
        first.submitAndWait(bytes("before"), TIMEOUT);
        first.submitAndWait(bytes(NEEDLE), TIMEOUT);
        for (int i = 0; i < AFTER; i++) {
            first.submitAndWait(bytes("after-" + i), TIMEOUT);
        }
        for (int number = 1; number <= size; number++) {
            Placing machine = cluster.machine(cluster.node(number));
            eventually("all is applied at n" + number, () -> machine.bySlot.containsValue("after-" + (AFTER - 1)));
            // A node can apply a value that the others have chosen before its own write completes.
            Path log = cluster.directory(number);
            eventually("the needle is in the log of n" + number, () -> holdsNeedle(log));
        }
        return cluster.machine(first).slotOf(NEEDLE);
    }

    // ---- bytes on the disk ----------------------------------------------------------------------------------

    private static List<Path> segments(Path node) throws IOException {
        try (Stream<Path> files = Files.list(node)) {
            return files.filter(file -> file.getFileName().toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private static boolean holdsNeedle(Path node) {
        try {
            for (Path segment : segments(node)) {
                if (Files.readString(segment, StandardCharsets.ISO_8859_1).contains(NEEDLE)) {
                    return true;
                }
            }
            return false;
        } catch (IOException thrown) {
            throw new UncheckedIOException(thrown);
        }
    }

    /** Flips one bit in each copy of the needle and returns the number of copies. A second call undoes it. */
    private int flipNeedle(int node) throws IOException {
        int copies = 0;
        for (Path segment : segments(directory.resolve("n" + node))) {
            byte[] content = Files.readAllBytes(segment);
            String text = new String(content, StandardCharsets.ISO_8859_1);
            // Search without the first letter, which may already be flipped.
            for (int at = text.indexOf(NEEDLE.substring(1)); at >= 0; at = text.indexOf(NEEDLE.substring(1), at + 1)) {
                content[at - 1] ^= 1;
                copies++;
            }
            Files.write(segment, content);
        }
        return copies;
    }

    // ---- the tests ------------------------------------------------------------------------------------------

    @Test
    void damageOnOneNodeIsReportedAndRepairedFromAPeer() throws IOException {
        long slot;
        try (var cluster = start(3)) {
            slot = fill(cluster, 3);
            assertEquals(List.of(), DetailedStatus.of(cluster.node(1).status()).journalDamage());
            assertEquals(List.of(), DetailedStatus.of(cluster.node(1).status()).unknownSlots());
        }
        assertTrue(flipNeedle(2) >= 1);
        try (var cluster = start(3)) {
            awaitReady(cluster, 3);
            assertEquals(NEEDLE, cluster.machine(cluster.node(2)).bySlot.get(slot));
            DetailedStatus status = DetailedStatus.of(awaitRepair(cluster.node(2)));
            assertEquals(List.of(), DetailedStatus.of(cluster.node(1).status()).journalDamage());
            List<JournalFinding> damage = status.journalDamage();
            assertTrue(damage.size() >= 1, damage::toString);
            JournalFinding finding = damage.get(0);
            assertEquals("segment-0000000000000001.log", finding.file());
            assertTrue(finding.offset() > 0);
            assertEquals("value damaged", finding.kind());
            assertEquals(List.of(new SlotRange(slot, slot)), finding.slots());
            assertEquals(List.of(), finding.unknown());
            assertEquals(List.of(new SlotRange(slot, slot)), finding.refilled());
            assertTrue(status.toString().contains("damaged places in the log " + damage.size() + ", unknown slots []"));
            assertEquals("live, ready", cluster.node(2).health().toString());
        }
    }

    /** Hazard S10: every node has lost a chosen value. No other value may ever fill its slot. */
    @Test
    void slotDamagedOnAllNodesStallsTheClusterAndIsNotOverwritten() throws IOException {
        long slot;
        try (var cluster = start(3)) {
            slot = fill(cluster, 3);
        }
        for (int number = 1; number <= 3; number++) {
            assertTrue(flipNeedle(number) >= 1);
        }
        try (var cluster = start(3)) {
            for (int number = 1; number <= 3; number++) {
                int node = number;
                eventually(
                        "n" + node + " is held up",
                        () -> isHeldUpAt(
                                slot, DetailedStatus.of(cluster.node(node).status())));
            }
            List<String> said = IntStream.rangeClosed(1, 3)
                    .mapToObj(number -> "n" + number + ": stalled at slot " + slot + ": ")
                    .toList();
            eventually(
                    "the slot is named in each log",
                    () -> said.stream().allMatch(line -> errors.stream().anyMatch(error -> error.startsWith(line))));
            for (int number = 1; number <= 3; number++) {
                assertStandsStill(cluster, number, slot);
            }

            // After one log is repaired, every node recovers the chosen value.
            cluster.stop(cluster.node(2));
            assertTrue(flipNeedle(2) >= 1);
            cluster.start(2);
            awaitReady(cluster, 3);
            for (int number = 1; number <= 3; number++) {
                assertEquals(
                        NEEDLE, cluster.machine(cluster.node(number)).bySlot.get(slot));
                awaitRepair(cluster.node(number));
            }
            assertEquals("at last", text(cluster.node(3).submitAndWait(bytes("at last"), TIMEOUT)));
        }
    }

    private static boolean isHeldUpAt(long slot, DetailedStatus status) {
        boolean next = status.knownChosen() < slot || status.applied() == slot - 1;
        return next && status.heldUpAt().equals(OptionalLong.of(slot));
    }

    private static void assertStandsStill(TestCluster<Placing> cluster, int number, long slot) {
        PaxosNode node = cluster.node(number);
        assertEquals(
                List.of(new SlotRange(slot, slot)),
                DetailedStatus.of(node.status()).unknownSlots());
        JournalFinding finding =
                DetailedStatus.of(node.status()).journalDamage().get(0);
        assertEquals(List.of(new SlotRange(slot, slot)), finding.unknown());
        assertEquals(List.of(), finding.refilled());
        assertTrue(cluster.machine(cluster.node(number)).bySlot.lastKey() < slot);
        NodeHealth health = node.health();
        assertTrue(health.isLive() && !health.isReady(), health::toString);
        assertTrue(health.reasons().get(0).contains("slot " + slot + " "), health::toString);
        assertTrue(
                health.reasons().get(1).contains("journal file segment-0000000000000001.log at offset "),
                health::toString);
        // The node cannot open its session, so it applies no command. A waiting caller gets the reason.
        NoLeaderException notReady =
                assertThrows(NoLeaderException.class, () -> node.awaitReady(Duration.ofMillis(10)));
        assertTrue(notReady.getMessage().contains("slot " + slot + " "), notReady::getMessage);
        PaxosException refused =
                assertThrows(PaxosException.class, () -> node.submitAndWait(bytes("in vain"), Duration.ofMillis(300)));
        assertTrue(
                refused instanceof NoLeaderException || refused instanceof UnknownOutcomeException,
                () -> "not clear: " + refused);
    }

    private static final MemberId A = new MemberId(new NodeId(1), new Incarnation(11));
    private static final MemberId B = new MemberId(new NodeId(2), new Incarnation(12));
    private static final MemberId C = new MemberId(new NodeId(3), new Incarnation(13));
    private static final Ballot ONE = new Ballot(1, A);
    private static final int VOTED = 777;

    private static Value noOp(long timeMillis) {
        return Batch.noOp(timeMillis).encode();
    }

    private void writeLog(MemberId self) throws IOException {
        Founding founding = new Founding(
                new FoundingId(5, 5), new Membership(1, List.of(A, B, C), List.of(), new QuorumSystem.Majority(), 64));
        FileStorage storage = storage(self);
        ClusterId cluster = new ClusterId("test");
        SegmentedJournal.format(storage, cluster, self.node(), self.incarnation());
        try (SegmentedJournal journal = SegmentedJournal.open(storage, cluster, self.node(), JournalOptions.DEFAULT)) {
            journal.append(List.of(
                    new DurableRecord.FoundingAdopted(founding), new DurableRecord.FoundingActivated(founding.id())));
            journal.append(List.of(
                    new DurableRecord.Accepted(new Proposal(1, ONE, noOp(1))),
                    new DurableRecord.Accepted(new Proposal(2, ONE, noOp(VOTED))),
                    new DurableRecord.Accepted(new Proposal(3, ONE, noOp(778))),
                    new DurableRecord.KnownChosen(1)));
            journal.markIdle();
        }
    }

    private FileStorage storage(MemberId member) {
        return new FileStorage(directory.resolve(member.node().toString()));
    }

    /** Flips a bit of the value voted for in slot 2. */
    private void flipVote(MemberId member) throws IOException {
        Path segment = segments(directory.resolve(member.node().toString())).get(0);
        byte[] content = Files.readAllBytes(segment);
        String text = new String(content, StandardCharsets.ISO_8859_1);
        // Without its last four bytes, one of which is flipped.
        byte[] value = noOp(VOTED).bytes();
        int at = text.indexOf(new String(value, 0, value.length - 4, StandardCharsets.ISO_8859_1));
        assertTrue(at > 0);
        content[at + value.length - 1] ^= 1;
        Files.write(segment, content);
    }

    /** The damaged slot is above the known-chosen mark, so no node can determine whether a value was chosen. */
    @Test
    void noNodeProposesInASlotWhoseVotesAreAllDamaged() throws IOException {
        for (MemberId member : List.of(A, B, C)) {
            writeLog(member);
            flipVote(member);
        }
        try (var cluster = start(3)) {
            eventually(
                    "a node reports slot 2",
                    () -> IntStream.rangeClosed(1, 3)
                            .anyMatch(number -> isHeldUpAt(
                                            2,
                                            DetailedStatus.of(
                                                    cluster.node(number).status()))
                                    && cluster.node(number)
                                            .health()
                                            .reasons()
                                            .get(0)
                                            .contains("in slot 2 to damage")));
            for (int number = 1; number <= 3; number++) {
                DetailedStatus status = DetailedStatus.of(cluster.node(number).status());
                assertEquals(1, status.knownChosen());
                assertEquals(List.of(new SlotRange(2, 2)), status.unknownSlots());
                assertFalse(status.isReady());
            }
            assertThrows(
                    NoLeaderException.class,
                    () -> cluster.node(1).submitAndWait(bytes("in vain"), Duration.ofMillis(300)));

            // The leader needs the votes of a quorum, because a lost vote may have had a higher ballot.
            cluster.stop(cluster.node(1));
            flipVote(A);
            cluster.start(1);
            assertThrows(NoLeaderException.class, () -> cluster.node(1).awaitReady(Duration.ofSeconds(2)));
            assertEquals(1, DetailedStatus.of(cluster.node(1).status()).knownChosen());

            cluster.stop(cluster.node(2));
            flipVote(B);
            cluster.start(2);
            awaitReady(cluster, 3);
            for (int number = 1; number <= 3; number++) {
                int node = number;
                eventually(
                        "n" + node + " has no unknown slot",
                        () -> DetailedStatus.of(cluster.node(node).status())
                                .unknownSlots()
                                .isEmpty());
            }
        }
        for (MemberId member : List.of(A, B, C)) {
            try (SegmentedJournal journal = SegmentedJournal.open(
                    storage(member), new ClusterId("test"), member.node(), JournalOptions.DEFAULT)) {
                // A node that was closed a moment later may not have written its known-chosen mark.
                TreeMap<Long, Value> bySlot = new TreeMap<>();
                DurableState held = journal.recovered();
                Stream.of(journal.readChosen(new SlotRange(1, 3), 1_000), held.chosen(), held.votes())
                        .flatMap(List::stream)
                        .forEach(each -> bySlot.putIfAbsent(each.slot(), each.value()));
                List<Value> values = List.copyOf(bySlot.headMap(4L).values());
                assertEquals(List.of(noOp(1), noOp(VOTED), noOp(778)), values);
            }
        }
    }

    @Test
    void aClusterOfOneRefusesToStartAndNamesFileOffsetAndSlot() throws IOException {
        long slot;
        try (var cluster = start(1)) {
            slot = fill(cluster, 1);
        }
        assertTrue(flipNeedle(1) >= 1);
        NodeStartException refused = assertThrows(NodeStartException.class, () -> start(1).close());
        String message = String.valueOf(refused.getMessage());
        assertTrue(message.contains(directory.resolve("n1").toString()), message);
        assertTrue(message.matches(".*journal file segment-[0-9]{16}\\.log at offset [0-9]+: .*"), message);
        assertTrue(message.contains("slots concerned: " + slot + ";"), message);
        flipNeedle(1);
        try (var cluster = start(1)) {
            awaitReady(cluster, 1);
            assertEquals(NEEDLE, cluster.machine(cluster.node(1)).bySlot.get(slot));
        }
    }
}
