// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.host.placement.HostUsage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCodec;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.ClusterId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Bytes are refused with the documented exception, or are usable and encode to the same bytes again. */
final class PlacementFuzzTest {

    static Stream<byte[]> samples() throws IOException {
        return Stream.of(
                GoldenFile.read("placement", "plan-v1.hex"),
                GoldenFile.read("placement", "plan-v2.hex"),
                GoldenFile.read("placement", "plan-split.hex"),
                GoldenFile.read("placement", "plan-witness.hex"),
                GoldenFile.read("placement", "reports-split.hex"),
                GoldenFile.read("placement", "snapshot-split.hex"),
                GoldenFile.read("placement", "snapshot-witness.hex"),
                GoldenFile.read("placement", "reports-v1.hex"),
                GoldenFile.read("placement", "snapshot-v1.hex"),
                GoldenFile.read("placement", "identity-v2.hex"),
                "orders.g7of12".getBytes(UTF_8),
                "7-1234".getBytes(UTF_8),
                "1000,2000,5,7=300".getBytes(UTF_8),
                new byte[0]);
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "3m")
    void bytesAreDecodedOrRefused(byte[] bytes) throws IOException {
        checkCommand(bytes, PlacementCodec.decodePlacement(GoldenFile.read("placement", "snapshot-v1.hex")));
        checkSnapshot(bytes);
        checkIdentity(bytes);
        checkNames(new String(bytes, UTF_8));
    }

    /** A command that passes validation must never stop group 0. */
    private static void checkCommand(byte[] bytes, Placement placement) {
        PlacementCommand command;
        try {
            command = PlacementCodec.decodeCommand(bytes);
        } catch (CorruptValueException refused) {
            return;
        }
        assertArrayEquals(bytes, PlacementCodec.encode(command));
        assertTrue(placement.after(command).revision() >= placement.revision());
        assertTrue(Placement.EMPTY.after(command).revision() <= 1);
    }

    private static void checkSnapshot(byte[] bytes) {
        byte[] encoded;
        try {
            encoded = PlacementCodec.encode(PlacementCodec.decodePlacement(bytes));
        } catch (CorruptValueException refused) {
            return;
        }
        assertArrayEquals(encoded, PlacementCodec.encode(PlacementCodec.decodePlacement(encoded)));
    }

    private static void checkIdentity(byte[] bytes) {
        ByteBuffer file = ByteBuffer.wrap(bytes.clone());
        if (bytes.length >= 4) { // Correct the checksum, so that the decoder reaches the fields.
            file.putInt(bytes.length - 4, Crc32c.of(file, 0, bytes.length - 4));
        }
        try {
            assertEquals(
                    file, HostIdentity.decode(file.duplicate(), "directory").encode());
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
    }

    private static void checkNames(String text) {
        HostUsage usage = HostUsage.parse(text);
        assertEquals(usage, HostUsage.parse(usage.toText()));
        ReplicaDirectory.named(text).ifPresent(directory -> assertEquals(text, directory.name()));
        if (text.matches("[A-Za-z0-9._-]{1,64}")) {
            GroupName.parse(new ClusterId(text)).ifPresent(name -> assertEquals(text, name.toString()));
        }
    }
}
