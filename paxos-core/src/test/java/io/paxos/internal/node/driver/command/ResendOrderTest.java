// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A {@link NodeSession} sends no needless copy of a large chunk. */
class ResendOrderTest {

    @Test
    void aNewLeaderGetsTheFirstChunkOnce() {
        NodeSession session = sessionWithThreeChunksInFlight();
        session.onLeaderChanged(false);
        session.onLeaderChanged(true);
        assertEquals(List.of(1L, 3L, 4L), firstSequences(session, 600));
    }

    @Test
    void aPostponedProbeDoesNotResendAllChunks() {
        NodeSession session = sessionWithThreeChunksInFlight();
        session.onChunkPostponed(session.nextChunk(600), 601);
        assertEquals(List.of(1L), firstSequences(session, 601));
    }

    private static NodeSession sessionWithThreeChunksInFlight() {
        NodeSession session = new NodeSession(
                new SessionId(1, 11), 3, 77, 1_000, new SubmissionLimiter(9, 9_000), new RetryBackoff(100, 800, 42));
        session.onLeaderChanged(true);
        for (int i = 0; i < 3; i++) {
            session.submit(new SubmittedCommand(new byte[800], 30_000, 0, outcome -> {}), 0);
        }
        assertEquals(List.of(1L, 3L, 4L), firstSequences(session, 0));
        return session;
    }

    private static List<Long> firstSequences(NodeSession session, long now) {
        List<Long> firsts = new ArrayList<>();
        for (List<Command> chunk = session.nextChunk(now); !chunk.isEmpty(); chunk = session.nextChunk(now)) {
            firsts.add(chunk.get(0).sequence());
            session.onChunkAccepted(chunk, now);
        }
        return firsts;
    }
}
