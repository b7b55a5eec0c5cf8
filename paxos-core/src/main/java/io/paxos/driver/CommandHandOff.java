// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Message.RefusalReason;
import io.paxos.model.Command;
import io.paxos.protocol.Event;
import java.util.ArrayList;
import java.util.List;

/**
 * Hands commands to the core, once at the end of each turn, in chunks that a leader's queue can hold: those of this node's own
 * session, and those of clients whose sessions are attached here.
 *
 * <p>Owned by the driver's thread.
 */
final class CommandHandOff {

    private final CoreSteps core;
    private final OwnSession session;
    private final TurnClock clock;
    private final int chunkBytesMax;

    /** Commands of clients that came in this turn. */
    private final List<Command> ofClients = new ArrayList<>();

    CommandHandOff(CoreSteps core, OwnSession session, TurnClock clock, int chunkBytesMax) {
        this.core = core;
        this.session = session;
        this.clock = clock;
        this.chunkBytesMax = chunkBytesMax;
    }

    void ofClients(List<Command> commands) {
        ofClients.addAll(commands);
    }

    void endTurn() {
        handOnOwn();
        handOnThoseOfClients();
    }

    private void handOnOwn() {
        List<Command> chunk = session.nextChunk(clock.turnMillis());
        while (!chunk.isEmpty() && !core.isStopped()) {
            RefusalReason refusal = core.submit(session.id(), chunk);
            if (refusal == null) {
                session.handedOn(chunk, clock.turnMillis());
            } else {
                session.refusedHere(chunk, refusal, clock.turnMillis());
            }
            core.drainSelf();
            chunk = session.nextChunk(clock.turnMillis());
        }
    }

    private void handOnThoseOfClients() {
        int from = 0;
        while (from < ofClients.size() && !core.isStopped()) {
            int to = from;
            long bytes = 0;
            while (to < ofClients.size()
                    && (to == from || bytes + ofClients.get(to).encodedLength() <= chunkBytesMax)) {
                bytes += ofClients.get(to).encodedLength();
                to++;
            }
            core.stepAndDrain(new Event.CommandsSubmitted(ofClients.subList(from, to)));
            from = to;
        }
        ofClients.clear();
    }
}
