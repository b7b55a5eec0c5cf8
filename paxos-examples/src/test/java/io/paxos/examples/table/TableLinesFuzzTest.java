// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.runtime.RemoteReader;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.testing.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Input is refused with the documented exception, or survives its output unchanged. */
final class TableLinesFuzzTest {
    private static final String KEY_TYPE = "(text a, (long b, uuid c) d, instant e, date f, boolean g, int h)";
    private static final String KEY = "{\"a\":\"x\",\"d\":{\"b\":-1,\"c\":\"00000000-0000-0000-0000-000000000001\"},"
            + "\"e\":\"2027-01-05T12:33:00Z\",\"f\":\"2027-01-05\",\"g\":true,\"h\":7}";

    record Sample(String text, @Nullable Long number, List<Instant> times, Map<String, Double> ratios) {}

    private final KnownTable table = tableOfSamples();

    private static KnownTable tableOfSamples() {
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            Table<Integer, Sample> samples = Table.of("samples", Integer.class, Sample.class);
            Tables tables = cluster.machine(cluster.node(1)).tables().withTimeout(Duration.ofMinutes(1));
            tables.update(rows -> rows.put(samples, 1, new Sample("", null, List.of(), Map.of())));
            var reader = new RemoteReader(new NodeQueries(cluster.node(1)));
            try (RemoteRows state = reader.open(ReadLevel.LINEARIZABLE, () -> Duration.ofMinutes(1))) {
                return KnownTable.require(state, "samples");
            }
        }
    }

    private record NodeQueries(PaxosNode node) implements MemberLink {
        @Override
        public MemberQueries toOneMember() {
            return node::query;
        }

        @Override
        public Outcome executeAndWait(byte[] command, Duration timeout) {
            return node.execute(command, timeout).join();
        }
    }

    static Stream<byte[]> samples() {
        return Stream.of(
                        KEY,
                        KEY_TYPE,
                        new RowLines(tableOfSamples()).formatSchema(),
                        "{\"key\":1,\"value\":{\"text\":\"\\u001bü\",\"number\":null,\"ratios\":{\"a\":1e3},"
                                + "\"times\":[\"2027-01-05T12:33:00Z\"]},\"format\":2,\"if\":{\"bytes\":\"AA==\"}}",
                        "\ufeffa\r\n\r\n b\rc")
                .map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aKeyIsReadOrRefused(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        KeyText keys;
        byte[] key;
        try {
            keys = KeyText.of(text.startsWith("(") ? text : KEY_TYPE);
            key = keys.parse(text.startsWith("(") ? KEY : text, List.of());
        } catch (IllegalArgumentException refused) {
            return;
        }
        assertArrayEquals(key, keys.parse(keys.format(RowKeys.concat(table.prefix(), key)), List.of()));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aLineIsReadOrRefused(byte[] bytes) {
        var lines = new RowLines(table);
        Write row;
        try {
            JsonSlice json = JsonTexts.parse(new String(bytes, UTF_8));
            var _ = RowLines.parseSchema(json, "samples");
            row = lines.parse(json, true);
            var _ = lines.parseCondition(json);
        } catch (IllegalArgumentException refused) {
            return;
        }
        String line = "{\"key\":" + table.keys().format(row.key()) + "," + lines.contentOf(row.value()) + "}";
        Write again = lines.parse(JsonTexts.parse(line), true);
        assertArrayEquals(row.key(), again.key());
        assertArrayEquals(row.value(), again.value());
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aFileGivesSingleLinesOrIsRefused(byte[] bytes) throws IOException {
        var lines = new InputLines(new ByteArrayInputStream(bytes));
        try {
            for (String line = lines.next(); line != null; line = lines.next()) {
                assertEquals(List.of(line), line.lines().toList());
            }
        } catch (IllegalArgumentException refused) {
            assertTrue(lines.number() > 0);
        }
    }

    @Test
    void aSampleWithOneFlippedBitIsReadOrRefused() throws IOException {
        for (byte[] sample : samples().toList()) {
            for (int bit = 0; bit < Byte.SIZE * sample.length; bit++) {
                byte[] changed = sample.clone();
                changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                aKeyIsReadOrRefused(changed);
                aLineIsReadOrRefused(changed);
                aFileGivesSingleLinesOrIsRefused(changed);
            }
        }
    }
}
