// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.Effort;
import io.paxos.cost.CountedStorage;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Block writes produce the same bytes as unaligned writes, padded with zeros to the end of the last block. */
final class SegmentWriterTest {

    private static final int BLOCK_BYTES = 4096;

    private static List<DurableRecord> batch(Random random, long slot) {
        int bytes = random.nextInt(10) == 0 ? random.nextInt(700_000) : random.nextInt(6_000);
        return List.of(
                Samples.accepted(slot, Samples.ballot(1, Samples.A), Samples.value(slot, bytes)),
                Samples.knownChosen(slot));
    }

    private static SegmentedJournal founded(Storage storage, JournalOptions options) throws IOException {
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        SegmentedJournal journal = SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), options);
        journal.append(Samples.founding());
        return journal;
    }

    @Test
    void anIdleJournalReservesLittleSpaceAndABusyOneMore() throws IOException {
        MemoryStorage storage = new MemoryStorage(BLOCK_BYTES);
        try (SegmentedJournal journal = founded(storage, new JournalOptions(8 << 20, true, 32 << 10))) {
            journal.prepare();
            assertEquals(128 << 10, largestFileBytes(storage));
            journal.append(List.of(Samples.accepted(1, Samples.ballot(1, Samples.A), Samples.value(1, 1_600_000))));
            journal.prepare();
            assertEquals(3 << 20, largestFileBytes(storage));
        }
    }

    private static long largestFileBytes(Storage storage) throws IOException {
        long largest = 0;
        for (String name : storage.list()) {
            try (StorageFile file = storage.open(name)) {
                largest = Math.max(largest, file.size());
            }
        }
        return largest;
    }

    /**
     * Compares after each append, because any append may be the last. Segments of 1 MiB allow batches that enlarge the
     * write buffer and end anywhere in it.
     */
    @RepeatedTest(8)
    void blocksHoldTheSameBytes(RepetitionInfo repetition) throws IOException {
        Random random = new Random(repetition.getCurrentRepetition());
        JournalOptions options = new JournalOptions(1 << 20, repetition.getCurrentRepetition() % 2 == 0);
        MemoryStorage bytewise = new MemoryStorage();
        MemoryStorage inBlocks = new MemoryStorage(BLOCK_BYTES);
        try (SegmentedJournal one = founded(bytewise, options);
                SegmentedJournal other = founded(inBlocks, options)) {
            for (long slot = 1; slot <= Effort.of(30, 60); slot++) {
                List<DurableRecord> batch = batch(random, slot);
                one.append(batch);
                other.append(batch);
                if (random.nextBoolean()) {
                    one.prepare();
                    other.prepare();
                }
                assertSameSegments(bytewise, inBlocks);
            }
        }
    }

    /** Each direct write waits for the disk. */
    @ParameterizedTest
    @CsvSource({"1, 1", "30, 1", "50, 2"})
    void aBatchNeedsOneWriteForEachFullBuffer(int values, int writes) throws IOException {
        MemoryStorage files = new MemoryStorage(BLOCK_BYTES);
        CountedStorage counted = new CountedStorage(files);
        JournalOptions options = new JournalOptions(16 << 20);
        List<DurableRecord> batch = new ArrayList<>();
        for (long slot = 1; slot <= values; slot++) {
            batch.add(Samples.accepted(slot, Samples.ballot(1, Samples.A), Samples.value(slot, 100_001)));
        }
        try (SegmentedJournal journal = founded(counted, options)) {
            long before = counted.writes();
            journal.append(batch);
            assertEquals(writes, counted.writes() - before);
        }
        try (SegmentedJournal reopened = SegmentedJournal.open(files, Samples.CLUSTER, Samples.A.node(), options)) {
            assertEquals(
                    batch,
                    reopened.recovered().votes().stream()
                            .map(DurableRecord.Accepted::new)
                            .toList());
        }
    }

    private static void assertSameSegments(MemoryStorage bytewise, MemoryStorage inBlocks) {
        assertEquals(bytewise.list(), inBlocks.list());
        for (String name : bytewise.list()) {
            if (SegmentHeader.sequenceOf(name) > 0) {
                byte[] bytes = bytewise.bytes(name);
                byte[] blocks = inBlocks.bytes(name);
                assertEquals(0, blocks.length % BLOCK_BYTES, name);
                int padded = Math.max(bytes.length, blocks.length);
                assertEquals(-1, Arrays.mismatch(Arrays.copyOf(bytes, padded), Arrays.copyOf(blocks, padded)), name);
            }
        }
    }
}
