// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.relay.RelayMessage.Answer;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Value;
import io.paxos.message.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RelayStreamTest {

    private static final RelaySettings SETTINGS = new RelaySettings(400, 60_000, 16, 1 << 20, 1_000);

    private final RelayStream sender = new RelayStream(SETTINGS);
    private final RelayStream receiver = new RelayStream(SETTINGS);

    private static List<Message.Relayed> flush(RelayStream stream, long nowMillis) {
        List<Message.Relayed> frames = new ArrayList<>();
        stream.flush(
                nowMillis,
                (offset, acknowledged, chunk) ->
                        frames.add(new Message.Relayed(false, 1, 1, offset, acknowledged, chunk)));
        return frames;
    }

    @Test
    void aLongElectionTimeoutDoesNotStretchTheTickBeyondAReservation() {
        assertEquals(10, SETTINGS.tickMillis());
        assertEquals(100, new RelaySettings(30_000, 60_000, 16, 1 << 20, 1_000).tickMillis());
    }

    @Test
    void messagesArriveOnceAndInOrderThroughLossDuplicatesAndReordering() {
        SplittableRandom random = new SplittableRandom(1);
        LongStream.range(0, 200).forEach(id -> sender.add(new Answer(id, new byte[random.nextInt(3_000)])));
        List<Long> received = new ArrayList<>();
        List<Message.Relayed> inFlight = new ArrayList<>();
        for (long now = 0; now < 60_000 && sender.backlogBytes() > 0; now += 10) {
            inFlight.addAll(flush(sender, now));
            for (int left = inFlight.size(); left > 0; left--) {
                int index = random.nextInt(inFlight.size());
                Message.Relayed frame = random.nextInt(5) == 0 ? inFlight.get(index) : inFlight.remove(index);
                if (random.nextInt(5) > 0) {
                    receiver.receive(frame, now).forEach(message -> received.add(message.id()));
                }
            }
            for (Message.Relayed acknowledgement : flush(receiver, now)) {
                if (random.nextInt(5) > 0) {
                    sender.receive(acknowledgement, now);
                }
            }
        }

        assertEquals(LongStream.range(0, 200).boxed().toList(), received);
        assertEquals(Long.MAX_VALUE, sender.flush(60_000, (offset, acknowledged, chunk) -> {}));
    }

    @Test
    void aSilentPeerGetsOneWindowAndThenOneChunkPerTimeout() {
        sender.add(new Answer(1, new byte[3 << 20]));

        assertEquals(1_049, flush(sender, 0).size());
        assertEquals(0, flush(sender, 199).size());
        assertEquals(1, flush(sender, 200).size());
        assertFalse(sender.isStalled(3_199));
        assertTrue(sender.isStalled(3_200));
    }

    @Test
    void aRepeatedChunkThatArrivesBringsAllOtherLostOnesAtOnce() {
        sender.add(new Answer(1, new byte[5_500]));
        assertEquals(6, flush(sender, 0).size());

        flush(sender, 200).forEach(frame -> receiver.receive(frame, 200));
        flush(receiver, 399).forEach(frame -> sender.receive(frame, 399));

        assertEquals(5, flush(sender, 399).size());
    }

    @Test
    void anImpossibleLengthOrAcknowledgementEndsTheStream() {
        var tooLong = new Message.Relayed(false, 1, 1, 0, 0, Value.of(new byte[] {127, 0, 0, 0}));
        var ahead = new Message.Relayed(false, 1, 1, 0, 1, Value.of(new byte[0]));

        assertThrows(MalformedFrameException.class, () -> receiver.receive(tooLong, 0));
        assertThrows(MalformedFrameException.class, () -> sender.receive(ahead, 0));
    }
}
