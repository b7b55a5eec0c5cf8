// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.Incarnation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The stored form of the notes never changes, and any bytes are decoded or refused. */
final class DormantNotesFuzzTest {
    private static byte[] golden() throws IOException {
        return GoldenFile.read("dormant", "notes-v1.hex");
    }

    static Stream<byte[]> samples() throws IOException {
        byte[] negativeAge = golden();
        negativeAge[36] = -1;
        return Stream.of(golden(), negativeAge, Arrays.copyOf(golden(), 40), new byte[0]);
    }

    @Test
    void versionOneIsWrittenAndRead() throws IOException {
        var notes = new DormantNotes(
                List.of(new DormantNotes.Note(7, new Incarnation(11), 42, 4_000, new LogAccount(0x300, 0x200, 0x400))));

        assertArrayEquals(golden(), notes.encode());
        assertEquals(notes, DormantNotes.decode(ByteBuffer.wrap(golden())));
    }

    @Test
    void laterVersionIsRefused() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(golden()).putInt(Long.BYTES, 2);

        assertThrows(MalformedFrameException.class, () -> DormantNotes.decode(bytes));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        DormantNotes notes;
        try {
            notes = DormantNotes.decode(ByteBuffer.wrap(bytes));
        } catch (MalformedFrameException refused) {
            return;
        }
        assertArrayEquals(bytes, notes.encode());
    }
}
