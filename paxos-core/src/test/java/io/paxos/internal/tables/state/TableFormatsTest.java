// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.model.Entry;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The formats stay as {@code docs/reference/tables-format.md} gives them, and no input makes {@code apply} throw. */
final class TableFormatsTest {
    private static final long HEAP_BYTES = 1 << 30;

    @Test
    void theSamplesOfFormatOneAreWrittenAndRead() throws IOException {
        byte[] command = UpdateBatchCodec.encode(SampleBatches.complete());
        var replica = new TableReplica(HEAP_BYTES);
        Entry entry = SampleBatches.entryOf(command, 50);

        assertEquals("0000010000", HexFormat.of().formatHex(replica.apply(entry)));

        assertArrayEquals(new byte[] {4, 5}, entry.events().get(0));
        assertEquals(GoldenFile.print(GoldenFile.read("tables", "batch-1.hex")), GoldenFile.print(command));
        byte[] snapshot = GoldenFile.read("tables", "snapshot-1.hex");
        assertEquals(GoldenFile.print(snapshot), GoldenFile.print(SampleBatches.snapshotOf(replica)));
        assertEquals(
                replica.digest(), SampleBatches.restored(snapshot, HEAP_BYTES).digest());
        assertEquals(865999449959307735L, replica.digest().orElseThrow());
    }

    @Test
    void theSampleWithACompactRequestIsWrittenAndRead() throws IOException {
        var replica = new TableReplica(HEAP_BYTES);

        SampleBatches.apply(replica, SampleBatches.batch(1, 0, SampleBatches.request(7)), 50);

        byte[] snapshot = GoldenFile.read("tables", "snapshot-compact-request.hex");
        assertEquals(GoldenFile.print(snapshot), GoldenFile.print(SampleBatches.snapshotOf(replica)));
        assertEquals(
                replica.digest(), SampleBatches.restored(snapshot, HEAP_BYTES).digest());
    }

    @Test
    void aStateThatCannotFitIntoTheHeapIsRefusedBeforeItIsRead() throws IOException {
        byte[] snapshot = GoldenFile.read("tables", "snapshot-1.hex");

        var refused = assertThrows(IOException.class, () -> SampleBatches.restored(snapshot, 200));

        assertTrue(refused.getMessage().endsWith("but the heap has only 200; raise -Xmx"), refused.getMessage());
    }

    /** Returns the sample, each of its beginnings, and a copy with each byte changed. */
    private static Stream<byte[]> variantsOf(String name) throws IOException {
        byte[] sample = GoldenFile.read("tables", name);
        var random = new SplittableRandom(1);
        return IntStream.range(0, sample.length).boxed().flatMap(at -> {
            byte[] changed = sample.clone();
            changed[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            return Stream.of(changed, Arrays.copyOf(sample, at + 1));
        });
    }

    static Stream<byte[]> commands() throws IOException {
        return variantsOf("batch-1.hex");
    }

    static Stream<byte[]> snapshots() throws IOException {
        return Stream.concat(variantsOf("snapshot-1.hex"), variantsOf("snapshot-compact-request.hex"));
    }

    @MethodSource("commands")
    @FuzzTest(maxDuration = "1m")
    void aCommandIsAppliedOrChangesNothing(byte[] command) throws IOException {
        TableReplica replica = SampleBatches.restored(GoldenFile.read("tables", "snapshot-1.hex"), HEAP_BYTES);
        OptionalLong before = replica.digest();

        UpdateVerdict.decode(replica.apply(SampleBatches.entryOf(command, 5_000)));

        try {
            assertArrayEquals(command, UpdateBatchCodec.encode(UpdateBatchCodec.decode(command)));
        } catch (IllegalArgumentException refused) {
            assertEquals(before, replica.digest());
        }
        assertEquals(
                replica.digest(),
                SampleBatches.restored(SampleBatches.snapshotOf(replica), HEAP_BYTES)
                        .digest());
    }

    @MethodSource("snapshots")
    @FuzzTest(maxDuration = "1m")
    void aSnapshotIsRestoredOrRefused(byte[] snapshot) throws IOException {
        TableReplica replica;
        try {
            replica = SampleBatches.restored(snapshot, HEAP_BYTES);
        } catch (IOException refused) {
            return;
        }
        SampleBatches.apply(replica, SampleBatches.complete(), 5_000);
        assertEquals(
                replica.digest(),
                SampleBatches.restored(SampleBatches.snapshotOf(replica), HEAP_BYTES)
                        .digest());
    }
}
