// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Freezes the formats of failures and skips. Every later release must read these bytes. */
class FailureFormatsTest {

    private static final Skip SKIP = new Skip(new Position(40, 2), 0, "Overflow: ü");

    static byte[] golden(String name) throws IOException {
        return GoldenFile.read("failure", name + ".hex");
    }

    @Test
    void theFileIsWrittenAsInItsSampleAndReadBack() throws IOException {
        var call = new FailedCall(
                new Skip(new Position(50, 1), 3, "Odd"),
                FailedCall.Kind.CHECK,
                List.of("a".getBytes(UTF_8), "bc".getBytes(UTF_8)),
                "x.Odd");
        var origin = new Command(Command.Kind.TRANSACTION, new SessionId(0, 7), 1, 9, 0, new byte[0]);
        var file = new FailureFile(new ApplyFailure(call, 0x1a2b3c4d, origin, true, false), List.of(SKIP));
        ByteBuffer sample = ByteBuffer.wrap(golden("failed-commands-v1"));

        assertEquals(sample, file.encode());
        assertEquals(sample, FailureFile.decode(sample).encode());
    }

    @Test
    void aFileWithAPromiseIsWrittenAsInItsSampleAndReadBack() throws IOException {
        var file = new FailureFile(null, List.of(SKIP), List.of(new Skip(new Position(60, 4), 0, "")));
        ByteBuffer sample = ByteBuffer.wrap(golden("failed-commands-v2"));

        assertEquals(sample, file.encode());
        assertEquals(file, FailureFile.decode(sample));
    }

    @Test
    void theProgressIsWrittenAsInItsSampleAndReadBack() throws IOException {
        var record = new ProgressRecord(
                11, 5, 77, ProgressRecord.State.CALLING_AGAIN, new Position(41, 0), 40, new Position(41, 3));
        ByteBuffer sample = ByteBuffer.wrap(golden("applied-v1"));

        assertEquals(sample, record.encodeInto(ByteBuffer.allocate(ProgressRecord.BYTES)));
        assertEquals(record, ProgressRecord.decode(sample.duplicate()));
        assertNull(ProgressRecord.decode(sample.put(20, (byte) 1)));
    }

    @Test
    void theFileAndItsDeletionSurviveAPowerLoss() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            var disk = new SimulatedDisk("disk", new SplittableRandom(seed));
            for (FailureFile file : List.of(new FailureFile(null, List.of(SKIP)), FailureFile.EMPTY)) {
                file.writeTo(disk);
                disk.powerLoss();
                assertEquals(file, FailureFile.readFrom(disk));
            }
        }
    }

    @Test
    void aDamagedFileIsRefusedWithARemedy(@TempDir Path directory) throws IOException {
        byte[] damaged = golden("failed-commands-v1");
        damaged[20] ^= 1;
        Files.write(directory.resolve(FailureFile.NAME), damaged);

        String message = assertThrows(IOException.class, () -> FailureFile.readFrom(new FileStorage(directory)))
                .getMessage();

        assertTrue(message.endsWith("its checksum is wrong. Delete it once the other members serve again"), message);
    }

    @Test
    void aNoticeIsWrittenAsInItsSampleAndReadBack() throws IOException {
        var member = new MemberId(new NodeId(2), new Incarnation(22));
        var notice = new FailureNotice(FailureNotice.Kind.FAILED, member, 5, new Skip(SKIP.position(), 0, ""));

        assertArrayEquals(golden("notice"), notice.toCommand().payload());
        assertEquals(notice, FailureNotice.in(notice.toCommand()));
        assertNull(FailureNotice.in(Command.noOp()));
    }

    @Test
    void aSkipCountsOnlyInTheSlotThatItNames() throws IOException {
        Command command = SkipCodec.commandFor(42, SKIP);

        assertArrayEquals(golden("skip-command"), command.payload());
        assertEquals(SKIP, SkipCodec.decidedBy(command, 42));
        assertNull(SkipCodec.decidedBy(command, 43));
    }

    @Test
    void theNotesOfABackupAreWrittenAsInTheirSampleAndReadBack() throws IOException {
        List<SkipNote> notes = Stream.of(SkipNote.Kind.values())
                .map(kind -> new SkipNote(kind, SKIP))
                .toList();
        byte[] written = SkipNote.addTo(new Batch(0, 7, 1, List.of(Command.noOp())).encode(), notes)
                .bytes();

        assertArrayEquals(golden("skip-notes"), written);
        assertEquals(notes, SkipNote.in(Value.of(golden("skip-notes"))));
    }

    @Test
    void theSectionIsWrittenAsInItsSampleAndReadBack() throws IOException {
        var bytes = new ByteArrayOutputStream();
        SkipCodec.writeSection(List.of(), new DataOutputStream(bytes));
        SkipCodec.writeSection(List.of(SKIP), new DataOutputStream(bytes));

        assertArrayEquals(golden("skip-section"), bytes.toByteArray());
        assertEquals(List.of(SKIP), SkipCodec.readSection(ByteBuffer.wrap(golden("skip-section"))));
    }

    @Test
    void theReasonIsShortAndHoldsNeitherControlCharactersNorHalfAnEmoji() {
        var thrown = new Error("\u001b[2J\n" + "x".repeat(177) + "😀 and more");

        FailedCall call = FailedCall.of(SKIP.position(), 0, FailedCall.Kind.COMMAND, List.of(), thrown);

        assertEquals(
                "java.lang.Error: ?[2J " + "x".repeat(177) + "?", call.skip().reason());
    }

    @Test
    void theDeclineIsWrittenAsInItsSampleAndReadBack() throws IOException {
        byte[] sample = golden("skip-decline");

        assertArrayEquals(sample, Decline.SKIPPED.encode(SKIP.reason()));
        assertEquals(Decline.SKIPPED, Decline.decode(sample));
        assertEquals(Decline.SKIPPED.describe() + " " + SKIP.reason(), Decline.describe(sample));
    }
}
