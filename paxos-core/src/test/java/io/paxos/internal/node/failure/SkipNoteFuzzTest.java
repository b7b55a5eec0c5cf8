// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.LogGap;
import io.paxos.internal.snapshot.RestoreMark;
import io.paxos.model.Position;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Any entry of an old log has notes or none, and never fails the search for them. */
final class SkipNoteFuzzTest {
    private static final Skip SKIP = new Skip(new Position(7, 0), 0, "x");
    private static final List<SkipNote> NOTES = Stream.of(SkipNote.Kind.values())
            .map(kind -> new SkipNote(kind, SKIP))
            .toList();
    private static final Value NOTED = SkipNote.addTo(Batch.noOp(5).encode(), NOTES);

    private static byte[] bytesOf(Value value) {
        byte[] bytes = new byte[value.length()];
        value.buffer().get(bytes);
        return bytes;
    }

    static Stream<byte[]> entries() {
        Value mark = new RestoreMark(RestoreMark.Kind.EXTEND_SESSIONS, 9).encode();
        return Stream.of(bytesOf(NOTED), bytesOf(mark), bytesOf(new LogGap(9).encode()), new byte[0]);
    }

    @MethodSource("entries")
    @FuzzTest(maxDuration = "3m")
    void theNotesOfAnEntrySurviveAnotherCopy(byte[] bytes) {
        List<SkipNote> notes = SkipNote.in(Value.of(bytes));
        List<SkipNote> some = notes.subList(0, Math.min(notes.size(), 100));
        assertEquals(some, SkipNote.in(SkipNote.addTo(Batch.noOp(5).encode(), some)));
    }

    @Test
    void aNoteFollowsTheReferenceAndDecidesNothing() {
        List<Command> commands = Batch.decode(NOTED).commands();
        String skip = "0000000000000007" + "00000000" + "00000000" + "0000000178";
        assertEquals(
                List.of(
                        "ffffffffffffffff" + skip,
                        "fffffffffffffffe" + skip,
                        "fffffffffffffffd" + skip,
                        "fffffffffffffffc" + skip),
                commands.stream()
                        .skip(1)
                        .map(note -> HexFormat.of().formatHex(note.payload()))
                        .toList());
        assertNull(SkipCodec.decidedBy(commands.get(1), 7));
        assertEquals(NOTES, SkipNote.in(NOTED));
    }
}
