// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.tables.remote.ChangesAnswer;
import io.paxos.internal.tables.remote.RowsAnswer;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.internal.tables.remote.UsageAnswer;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The messages of remote tables keep their bytes, and any other bytes are read or refused. */
final class RemoteFormatsFuzzTest {
    private static final List<Function<byte[], ?>> READERS = List.of(
            RemoteFormatsFuzzTest::answerOf,
            RowsAnswer::decode,
            UsageAnswer::decode,
            ChangesAnswer::decode,
            UpdateBatchCodec::decode);

    private static byte[] answerOf(byte[] query) {
        var member = new RemoteReadsFixture();
        member.put(1, new byte[] {5});
        return member.queries.answer(query, 0);
    }

    private static Map<String, byte[]> messages() {
        byte[] key = RemoteReadsFixture.key(1);
        var update = new UpdateRecord(
                true,
                List.of(new UpdateRecord.Read(key, UpdateRecord.Read.PRESENT)),
                List.of(),
                List.of(new Write(key, new byte[] {6})),
                List.of());
        byte[] rows = new TableQuery.ReadRows(9, -1, 32, false, List.of(KeySpan.of(key))).encode();
        byte[] usage = new TableQuery.ReadUsage(List.of(RemoteReadsFixture.PREFIX)).encode();
        var change = new ChangesAnswer.RowChange(4, new Write(key, null));
        return new TreeMap<>(Map.of(
                "batch-2",
                UpdateBatchCodec.encodeRemote(BatchSender.ofRemoteCall(1 << 30, 1_000), 7, 3, update),
                "query-rows",
                rows,
                "query-end",
                new TableQuery.EndReads(List.of(9L)).encode(),
                "query-version",
                new TableQuery.ReadVersion(RemoteReadsFixture.PREFIX).encode(),
                "query-usage",
                usage,
                "query-changes",
                new TableQuery.ReadChanges(2, key).encode(),
                "answer-rows",
                answerOf(rows),
                "answer-usage",
                answerOf(usage),
                "query-turn",
                new TableQuery.ReadTurn(1 << 30).encode(),
                "answer-changes",
                new ChangesAnswer(3, List.of(change)).encode()));
    }

    static Stream<byte[]> samples() {
        return messages().values().stream();
    }

    @Test
    void eachMessageEqualsItsSample() throws IOException {
        for (Map.Entry<String, byte[]> message : messages().entrySet()) {
            byte[] sample = GoldenFile.read("tables", message.getKey() + ".hex");
            assertEquals(GoldenFile.print(sample), GoldenFile.print(message.getValue()), message.getKey());
        }
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aMessageIsReadOrRefused(byte[] bytes) {
        for (Function<byte[], ?> reader : READERS) {
            try {
                assertNotNull(reader.apply(bytes));
            } catch (IllegalArgumentException refused) {
                assertNotNull(refused.getMessage());
            }
        }
    }

    @Test
    void aSampleWithOneFlippedBitIsReadOrRefused() {
        samples().forEach(sample -> {
            for (int bit = 0; bit < Byte.SIZE * sample.length; bit++) {
                byte[] changed = sample.clone();
                changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                aMessageIsReadOrRefused(changed);
            }
        });
    }
}
