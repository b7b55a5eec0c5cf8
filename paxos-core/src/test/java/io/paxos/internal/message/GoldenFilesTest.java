// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.GoldenFile;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCodec;
import io.paxos.internal.model.Value;
import io.paxos.model.QuorumSystem;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * The formats are frozen: these files were written once and are read by every later version. If a test here fails, the
 * code is wrong, not the file; a change of format is a new version with files of its own.
 */
class GoldenFilesTest {

    @Test
    void everyMessageIsWrittenAsInItsFileAndReadBack() throws IOException {
        for (Message message : SampleFrames.messages()) {
            String name = fileOf(MessageKind.of(message));
            byte[] golden = GoldenFile.read("wire", name);
            assertEquals(GoldenFile.print(golden), GoldenFile.print(SampleFrames.encoded(message)), name);
            assertEquals(SampleFrames.frame(message), FrameFormat.decode(ByteBuffer.wrap(golden)), name);
        }
    }

    @Test
    void aNodeWithoutALimitOfItsReleaseReportsZero() throws IOException {
        var message = new Message.LimitedState(0, new Message.MemberState(88, 89, true, false));
        byte[] golden = GoldenFile.read("wire", "limited-state-unset.hex");

        assertEquals(GoldenFile.print(golden), GoldenFile.print(SampleFrames.encoded(message)));
        assertEquals(SampleFrames.frame(message), FrameFormat.decode(ByteBuffer.wrap(golden)));
    }

    @Test
    void theBatchIsWrittenAsInItsFileAndReadBack() throws IOException {
        byte[] golden = GoldenFile.read("wire", "batch.hex");
        assertEquals(
                GoldenFile.print(golden),
                GoldenFile.print(SampleFrames.batch().encode().bytes()));
        assertEquals(SampleFrames.batch(), Batch.decode(Value.of(golden)));
    }

    @Test
    void batchWithATimestampHasVersionTwo() throws IOException {
        Value golden = Value.of(GoldenFile.read("wire", "batch-v2.hex"));
        assertEquals(golden, SampleFrames.batchWithTimestamp().encode());
        assertEquals(SampleFrames.batchWithTimestamp(), Batch.decode(golden));
    }

    @Test
    void membershipsAreWrittenAsInTheirFilesAndReadBack() throws IOException {
        assertMembership("membership-flexible.hex", SampleFrames.MEMBERSHIP);
        assertMembership("membership-majority.hex", majority());
    }

    @Test
    void everyKindHasAFileAndNoFileIsUnused() throws IOException, URISyntaxException {
        TreeSet<String> expected = new TreeSet<>(List.of(
                "batch.hex",
                "batch-v2.hex",
                "bundle.hex",
                "limited-state-unset.hex",
                "membership-flexible.hex",
                "membership-majority.hex"));
        for (MessageKind kind : MessageKind.values()) {
            expected.add(fileOf(kind));
        }
        assertEquals(List.copyOf(expected), GoldenFile.names("wire"));
    }

    private static void assertMembership(String name, Membership membership) throws IOException {
        byte[] golden = GoldenFile.read("wire", name);
        ByteBuffer out = ByteBuffer.allocate(MembershipCodec.encodedLength(membership));
        MembershipCodec.encode(membership, out);
        assertEquals(GoldenFile.print(golden), GoldenFile.print(out.array()), name);
        assertEquals(membership, MembershipCodec.decode(ByteBuffer.wrap(golden)), name);
    }

    private static Membership majority() {
        return new Membership(
                1,
                List.of(SampleFrames.N1, SampleFrames.N2, SampleFrames.N3),
                List.of(),
                new QuorumSystem.Majority(),
                64);
    }

    private static String fileOf(MessageKind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + ".hex";
    }
}
