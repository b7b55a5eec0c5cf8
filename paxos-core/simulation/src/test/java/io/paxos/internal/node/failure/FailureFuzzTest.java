// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import static io.paxos.internal.node.failure.FailureFormatsTest.golden;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes are refused with an {@link IOException}, or are read as a value that survives a round trip. */
final class FailureFuzzTest {

    static Stream<byte[]> samples() throws IOException {
        return Stream.of(
                golden("failed-commands-v1"),
                golden("failed-commands-v2"),
                golden("applied-v1"),
                golden("notice"),
                golden("skip-section"),
                GoldenFile.read("switch", "attendance-out.hex"),
                GoldenFile.read("switch", "attendance-in.hex"),
                GoldenFile.read("switch", "attendance-passed.hex"),
                GoldenFile.read("switch", "attendance-section.hex"),
                new byte[0]);
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "3m")
    void bytesAreReadOrRefused(byte[] bytes) {
        var command = new Command(Command.Kind.NO_OP, SessionId.NONE, 0, 0, 0, bytes);
        FailureNotice notice = FailureNotice.in(command);
        assertEquals(command, notice == null ? command : notice.toCommand());

        AttendanceNotice attendance = AttendanceNotice.in(command);
        assertEquals(command, attendance == null ? command : attendance.toCommand());
        assertEquals(List.of(command), Batch.noOpsOf(new Batch(0, 0, 0, List.of(command)).encode()));
        try {
            assertTrue(Batch.noOpsOf(Value.of(bytes)).size() <= bytes.length / Command.OVERHEAD_BYTES);
        } catch (CorruptValueException refused) {
            assertNotNull(refused.getMessage());
        }
        ByteBuffer file = ByteBuffer.wrap(bytes.clone());
        if (bytes.length >= 4) { // Correct the checksum, so that the decoder reaches the fields.
            file.putInt(bytes.length - 4, Crc32c.of(file, 0, bytes.length - 4));
        }
        ProgressRecord progress = ProgressRecord.decode(file.duplicate());
        if (progress != null) {
            assertEquals(
                    progress, ProgressRecord.decode(progress.encodeInto(ByteBuffer.allocate(ProgressRecord.BYTES))));
        }
        try {
            assertNotNull(Attendance.readSection(ByteBuffer.wrap(bytes)));
            List<Skip> skips = SkipCodec.readSection(ByteBuffer.wrap(bytes));
            assertEquals(skips, SkipCodec.decode(ByteBuffer.wrap(SkipCodec.encode(skips))));
            ByteBuffer encoded = FailureFile.decode(file).encode();
            assertEquals(encoded, FailureFile.decode(encoded).encode());
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
    }
}
