// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.tables.queue.ItemPlace.Section;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The rows of a queue stay as {@code docs/reference/tables-format.md} gives them. */
final class QueueFormatsTest {
    private static List<StoredRow> sampleRows() {
        var rows = new QueueFixture();
        var item = new StoredItem(new ItemPlace(Section.TIMED, 5, "id"), new UUID(1, 2), "no", new byte[] {7});
        rows.update(update -> {
            rows.queue.enqueue(update, item);
            return rows.queue.claim(update, item.place(), ItemLease.freeAfter(0), new ItemLease(1, 9, 3, 10_000));
        });
        List<StoredRow> all = new ArrayList<>();
        rows.replica.capture().visit(new KeySpan(new byte[] {0}, new byte[] {-1}), all::add);
        return all;
    }

    @Test
    void theSampleIsWrittenAsOrdinaryRows() throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (StoredRow row : sampleRows()) {
            assertTrue(RowKeys.isRow(row.key()));
            bytes.writeBytes(RowKeys.concat(row.key(), row.value()));
        }

        assertEquals(
                GoldenFile.print(GoldenFile.read("tables", "queue-rows.hex")), GoldenFile.print(bytes.toByteArray()));
    }

    @Test
    void extremeTimesKeepTheirOrder() {
        List<Long> micros = Stream.of(Instant.MIN, Instant.ofEpochMilli(-1), Instant.EPOCH, Instant.MAX)
                .map(QueueTime::microsOf)
                .toList();

        assertEquals(List.of(-9_000_000_000_000_000_000L, -1_000L, 0L, 9_000_000_000_000_999_999L), micros);
    }

    static Stream<byte[]> parts() {
        return sampleRows().stream()
                .flatMap(row ->
                        Stream.of(Arrays.copyOfRange(row.key(), RowKeys.PREFIX_BYTES, row.key().length), row.value()))
                .flatMap(part -> IntStream.rangeClosed(0, part.length).mapToObj(end -> Arrays.copyOf(part, end)));
    }

    @MethodSource("parts")
    @FuzzTest(maxDuration = "1m")
    void aRowIsDecodedOrRefused(byte[] bytes) {
        List<Runnable> parsers = List.of(
                () -> assertArrayEquals(bytes, ItemLease.decode(bytes).encode()),
                () -> assertEquals(
                        ItemPlace.decode(bytes, 0),
                        ItemPlace.decode(ItemPlace.decode(bytes, 0).encode(), 0)),
                () -> assertTrue(StoredItem.decode("id", bytes).value().length < bytes.length));
        for (Runnable parser : parsers) {
            try {
                parser.run();
            } catch (IllegalArgumentException refused) {
                assertTrue(refused.getMessage().contains("of an item"), refused.getMessage());
            }
        }
    }
}
