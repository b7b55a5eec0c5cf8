// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.build.GoldenFile;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.SentMessage;
import io.paxos.model.GroupMessage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The sample is a record of a store, which every later release must replay. */
class MachineTapeTest {
    @Test
    void aReplayGetsTheRecordedAnswersAndMessages() throws IOException {
        var message = GroupMessage.toGroup(2, new byte[] {7}).ifRefused(new byte[] {8});
        MachineTape live = new MachineTape();
        live.beginLive(true);
        live.record(SentMessage.of(3, message, SentMessage.KeyOwners.INCLUDE_SENDER, command -> List.of()));
        live.answer(() -> 42, FieldBuffer::putInt, FieldBuffer::getInt);
        byte[] stored = live.take();
        assertArrayEquals(GoldenFile.read("exchange", "tape-v1.hex"), stored);

        MachineTape replay = new MachineTape();
        replay.beginReplay(stored);
        assertNull(replay.takeSent(2));
        assertArrayEquals(new byte[] {7}, replay.takeSent(3).envelope().command());
        assertEquals(42, replay.<Integer>answer(() -> 0, FieldBuffer::putInt, FieldBuffer::getInt));
    }
}
