// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ReadLevel;
import io.paxos.internal.model.Command;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FramePackerTest {

    /** Three commands without payload fill a frame of this size exactly. */
    private static final int FRAME_BYTES_MAX = ClientCodec.HEADER_BYTES
            + ClientFields.LIST_HEADER_BYTES_MAX
            + 3 * command(0).encodedLength();

    private static Command command(int bytes) {
        return new Command(Command.Kind.COMMAND, ClientSamples.SESSION, 1, 7, 1, new byte[bytes]);
    }

    private static List<Integer> packed(int... payloads) {
        List<Command> all = new ArrayList<>();
        for (int bytes : payloads) {
            all.add(command(bytes));
        }
        List<Command> arrived = new ArrayList<>();
        List<Integer> frames = new ArrayList<>();
        FramePacker.packCommands(all, FRAME_BYTES_MAX, message -> {
            List<Command> commands = ((ClientMessage.Submit) message).commands();
            assertTrue(commands.size() == 1 || ClientCodec.encodedLength(message) <= FRAME_BYTES_MAX);
            frames.add(commands.size());
            arrived.addAll(commands);
        });
        assertEquals(all, arrived);
        return frames;
    }

    @Test
    void aFrameIsFilledToItsLastByteAndNoFurther() {
        assertEquals(List.of(3, 3, 1), packed(0, 0, 0, 0, 0, 0, 0));
        assertEquals(List.of(3), packed(0, 0, 0));
        assertEquals(List.of(2, 1), packed(0, 1, 0));
    }

    @Test
    void oversizedCommandGetsItsOwnFrame() {
        assertEquals(List.of(1, 1, 2), packed(0, 10_000, 0, 0));
        assertEquals(List.of(1), packed(10_000));
    }

    @Test
    void emptyListProducesNoFrame() {
        assertEquals(List.of(), packed());
    }

    @Test
    void readsArePackedByQueryLength() {
        List<ReadRequest> all = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            all.add(new ReadRequest(i, ReadLevel.LOCAL, 1_000, new byte[100]));
        }
        int two = ClientCodec.HEADER_BYTES
                + ClientFields.LIST_HEADER_BYTES_MAX
                + 2 * (ClientFields.READ_OVERHEAD_BYTES + 100);
        List<Integer> frames = new ArrayList<>();
        FramePacker.packReads(all, two, message -> {
            assertTrue(ClientCodec.encodedLength(message) <= two);
            frames.add(((ClientMessage.Reads) message).reads().size());
        });
        assertEquals(List.of(2, 2, 1), frames);
    }
}
