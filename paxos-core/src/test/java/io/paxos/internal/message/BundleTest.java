// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.build.GoldenFile;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class BundleTest {
    /** Each frame differs from its predecessor in one part of the replica, or in none. */
    private static List<MessageFrame> frames() {
        Message accept = new Message.Accept(SampleFrames.proposal(44, SampleFrames.HIGH));
        Message learned = new Message.Learned(46);
        FoundingId other = new FoundingId(5, 6);
        MemberId next = new MemberId(SampleFrames.N1.node(), new Incarnation(9));
        return List.of(
                new MessageFrame(SampleFrames.FOUNDING, 7, SampleFrames.N1, 3, accept),
                new MessageFrame(SampleFrames.FOUNDING, 7, SampleFrames.N1, 3, learned),
                new MessageFrame(SampleFrames.FOUNDING, 8, SampleFrames.N1, 3, accept),
                new MessageFrame(other, 8, SampleFrames.N1, 3, learned),
                new MessageFrame(other, 8, next, 3, learned),
                new MessageFrame(other, 8, next, 4, learned));
    }

    static byte[] encoded(List<MessageFrame> frames) {
        ByteBuffer out = ByteBuffer.allocate(
                1 + frames.stream().mapToInt(FrameFormat::encodedLength).sum());
        FrameFormat.encodeBundle(frames, out.order(ByteOrder.LITTLE_ENDIAN).position(1));
        return Arrays.copyOfRange(out.array(), 1, out.position());
    }

    @Test
    void aBundleIsWrittenAsInItsFileAndEachMessageKeepsItsReplica() throws IOException {
        byte[] golden = GoldenFile.read("wire", "bundle.hex");
        assertEquals(GoldenFile.print(golden), GoldenFile.print(encoded(frames())));
        assertEquals(frames(), FrameFormat.decodeBundle(ByteBuffer.wrap(golden)));
    }

    @Test
    void everyKindOfMessageCanBeBundled() {
        List<MessageFrame> all =
                SampleFrames.messages().stream().map(SampleFrames::frame).toList();
        assertEquals(all, FrameFormat.decodeBundle(ByteBuffer.wrap(encoded(all))));
    }

    @Test
    void aBundleNeedsTwoFramesOfOneHost() {
        MessageFrame first = frames().get(0);
        MessageFrame foreign = new MessageFrame(first.founding(), 7, SampleFrames.N2, 3, first.message());
        assertThrows(IllegalArgumentException.class, () -> encoded(List.of(first)));
        assertThrows(IllegalArgumentException.class, () -> encoded(List.of(first, foreign)));
    }

    @Test
    void everyDamagedByteIsDetected() {
        byte[] intact = encoded(frames());
        for (int at = 0; at < intact.length; at++) {
            byte[] damaged = intact.clone();
            damaged[at] ^= 1;
            assertThrows(MalformedFrameException.class, () -> FrameFormat.decodeBundle(ByteBuffer.wrap(damaged)));
        }
    }
}
