// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogIndexTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId SESSION = SessionId.ofNode(SELF);

    private final List<Entry> applied = new ArrayList<>();
    private final LogApplier applier = Appliers.of(
            entry -> {
                applied.add(entry);
                return new byte[0];
            },
            SESSION,
            1);

    /** Sequence 1 opens the session. */
    private static Proposal slot(long slot, long timeMillis, int... sequences) {
        List<Command> commands = IntStream.of(sequences)
                .mapToObj(sequence -> new Command(
                        sequence == 1 ? Command.Kind.SESSION_OPEN : Command.Kind.COMMAND,
                        SESSION,
                        1,
                        sequence,
                        0,
                        sequence == 1 ? new byte[0] : new byte[] {(byte) sequence}))
                .toList();
        return new Proposal(slot, new Ballot(1, SELF), new Batch(0, timeMillis, 0, commands).encode());
    }

    private static List<String> describe(List<Entry> entries) {
        return entries.stream()
                .map(entry -> entry.position() + "=" + entry.command()[0] + "@" + entry.agreedTimeMillis())
                .toList();
    }

    @Test
    void duplicatesCommandsAfterAGapAndLateTimestampsReadAsTheyWereApplied() {
        List<Proposal> log =
                List.of(slot(1, 500, 1, 2, 3), slot(2, 600, 2, 3, 4, 6, 7, 5, 4), slot(3, 400, 6), slot(4, 700, 6));
        LogSlice slice = new LogSlice(log, applier.apply(log).logIndex());

        List<String> expected = List.of("1:1=2@500", "1:2=3@500", "2:2=4@600", "2:5=5@600", "3:0=6@600");
        assertEquals(expected, describe(applied));
        assertEquals(expected, describe(slice.entriesFrom(Position.FIRST, applier.rules())));
        assertEquals(expected.subList(1, 5), describe(slice.entriesFrom(new Position(1, 2), applier.rules())));
        assertEquals(new Position(5, 0), slice.next());
    }

    @Test
    void anEarlierIndexDoesNotChange() {
        LogIndex earlier = applier.apply(List.of(slot(1, 0, 1, 2, 2))).logIndex();
        applier.apply(List.of(slot(2, 0, 2)));
        applier.recording().trimIndex(1);

        assertEquals(List.of(new LogIndex.Note(1, 2, 1, 0, 0)), earlier.notes());
        assertEquals(
                List.of(new LogIndex.Note(2, 0, 1, 0, 0)),
                applier.recording().index().notes());
    }

    @Test
    void aStoredIndexIsCutAtTheSnapshotOrDiscardedIfItDoesNotReachIt() {
        var notes = List.of(
                new LogIndex.Note(12, 0, 1, 0, 0),
                new LogIndex.Note(20, 0, 1, 0, 0),
                new LogIndex.Note(21, 0, 1, 0, 0));
        var samples =
                List.of(new LogIndex.Sample(10, 0, 1), new LogIndex.Sample(20, 70, 2), new LogIndex.Sample(30, 90, 3));
        LogIndex stored = LogIndex.of(10, notes, samples);

        LogIndex cut = stored.cutAt(20, 2);
        assertEquals(10, cut.start());
        assertEquals(notes.subList(0, 2), cut.notes());
        assertEquals(samples.subList(0, 2), cut.samples());
        assertEquals(10, stored.cutAt(30, 3).start());
        assertEquals(31, stored.cutAt(31, 3).start());
        assertEquals(5, stored.cutAt(5, 0).start());
    }

    @Test
    void tooManyNotesAdvanceTheStart() {
        var builder = new LogIndexBuilder(LogIndex.startingAfter(0, 0));
        Proposal any = slot(1, 0, 2);
        for (int slot = 1; slot <= LogIndexBuilder.NOTES_MAX + 1; slot++) {
            builder.endSlot(new Proposal(slot, any.ballot(), any.value()), 1, true);
        }

        LogIndex index = builder.build();
        assertEquals(65_537, index.start());
        assertEquals(65_538, index.notes().get(0).slot());
    }

    @Test
    void samplesAreThinnedOutButKeepBothEnds() {
        var builder = new LogIndexBuilder(LogIndex.startingAfter(0, 0));
        for (int slot = 1; slot <= 5_000; slot++) {
            builder.sample(slot, slot);
            assertTrue(builder.build().samples().size() <= LogIndexBuilder.SAMPLES_MAX);
        }

        assertEquals(0, builder.build().samples().get(0).slot());
        assertEquals(4_999, builder.build().sampleUpTo(4_999).slot());
    }
}
