// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.Samples.accepted;
import static io.paxos.internal.journal.Samples.ballot;
import static io.paxos.internal.journal.Samples.promised;
import static io.paxos.internal.journal.Samples.value;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the records that an interrupted start could leave in a spare file. In the segment of the next start, these
 * leftovers have valid checksums and plausible sequence numbers.
 */
final class LeftoverRecordsTest {

    private static final Ballot OLD = ballot(1, Samples.A);
    private static final Ballot NEW = ballot(2, Samples.B);
    private static final String SECOND = SegmentHeader.fileName(2);
    private static final int LEFTOVER_GENERATION = 1;
    private static final int CURRENT_GENERATION = 2;

    @Test
    void interruptedStartLeavesNoRecordsInASpareFile() throws IOException {
        MemoryStorage stopped = new MemoryStorage();
        openWithSpare(stopped).close();
        String spare = spareOf(stopped).orElseThrow();
        MemoryStorage undisturbed = stopped.afterKill();
        open(undisturbed).close();
        int rename = undisturbed.calls().indexOf("rename " + JournalDirectory.temporaryName(SECOND)) + 1;
        assertTrue(rename > 0, undisturbed.calls()::toString);

        for (int call = 1; call <= rename; call++) {
            MemoryStorage starting = stopped.afterKill();
            starting.failCall(call);
            assertThrows(IOException.class, () -> open(starting).close());
            MemoryStorage crashed = starting.afterPowerLoss(false, sector -> true);
            if (crashed.list().contains(spare)) {
                assertArrayEquals(stopped.bytes(spare), crashed.bytes(spare), "call " + call);
            }
        }
    }

    @Test
    void leftoversDoNotHideTheLossOfAPromise() throws IOException {
        MemoryStorage storage = promiseFollowedByLeftovers();
        for (int offset : recordOffsets(storage, CURRENT_GENERATION)) {
            storage.flip(SECOND, offset);
        }
        JournalException refused =
                assertThrows(JournalException.class, () -> open(storage).close());
        assertTrue(refused.getMessage().contains("the promise is lost"), refused.getMessage());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageHasTheSameOutcomeWithAndWithoutLeftovers(boolean damagesSegmentHeader) throws IOException {
        MemoryStorage storage = promiseFollowedByLeftovers();
        int[] records = recordOffsets(storage, CURRENT_GENERATION);
        int firstLeftover = recordOffsets(storage, LEFTOVER_GENERATION)[0];
        if (damagesSegmentHeader) {
            storage.flip(SECOND, 20);
        }
        // The first record stays intact. Without it and the segment header, nothing states the generation.
        for (int record = records.length - 1; record > 0; record--) {
            storage.flip(SECOND, records[record]);
            byte[] withoutLeftovers = storage.bytes(SECOND);
            Arrays.fill(withoutLeftovers, firstLeftover, withoutLeftovers.length, (byte) 0);
            assertEquals(
                    outcome(storage, withoutLeftovers),
                    outcome(storage, storage.bytes(SECOND)),
                    "damage from record " + record);
        }
    }

    private static SegmentedJournal open(MemoryStorage storage) throws IOException {
        return SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), new JournalOptions(32 << 10, true));
    }

    private static Optional<String> spareOf(MemoryStorage storage) {
        return storage.list().stream().filter(SpareFiles::isSpare).findFirst();
    }

    private static SegmentedJournal openWithSpare(MemoryStorage storage) throws IOException {
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        SegmentedJournal journal = open(storage);
        journal.append(Samples.founding());
        for (long slot = 1; spareOf(storage).isEmpty(); slot++) {
            journal.append(List.of(accepted(slot, OLD, value(slot, 900))));
            journal.prepare();
        }
        return journal;
    }

    /**
     * Builds a directory that the first release can leave. A start copies unforced votes into a spare file. A power
     * loss undoes the votes and the rename. The next start reuses the file, and the node promises a new ballot.
     */
    private static MemoryStorage promiseFollowedByLeftovers() throws IOException {
        MemoryStorage running = new MemoryStorage();
        MemoryStorage durable;
        try (SegmentedJournal journal = openWithSpare(running)) {
            durable = running.afterKill();
            journal.append(List.of(accepted(100, OLD, value(100, 5_000)), accepted(101, OLD, value(101, 10))));
        }
        MemoryStorage restarted = running.afterKill();
        open(restarted).close();
        durable.replace(spareOf(durable).orElseThrow(), restarted.bytes(SECOND));
        try (SegmentedJournal journal = open(durable)) {
            journal.append(List.of(promised(NEW, 7)));
            journal.markIdle();
        }
        return durable;
    }

    private static int[] recordOffsets(MemoryStorage storage, int generation) {
        ByteBuffer segment = ByteBuffer.wrap(storage.bytes(SECOND));
        return IntStream.range(SegmentHeader.BYTES, segment.limit() - RecordHeader.BYTES)
                .filter(offset -> RecordHeader.claimedGeneration(segment.position(offset)) == generation)
                .toArray();
    }

    /** Opens a copy with the given second segment, and returns the recovered state or the reason for the refusal. */
    private static Object outcome(MemoryStorage storage, byte[] second) throws IOException {
        MemoryStorage copy = storage.afterKill();
        copy.replace(SECOND, second);
        try (SegmentedJournal journal = open(copy)) {
            return journal.recovered();
        } catch (JournalException refused) {
            return refused.getMessage();
        }
    }
}
