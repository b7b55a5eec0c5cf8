// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Message.RefusalReason;
import io.paxos.model.Command;
import io.paxos.protocol.Event;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes commands of the node's session and of attached clients to the core at the end of each iteration. Splits them
 * into chunks that fit into the leader's queue.
 *
 * <p>Used only by the driver's thread.
 */
final class CommandHandOff {

    private final CoreSteps core;
    private final OwnSession session;
    private final TurnClock clock;
    private final int chunkBytesMax;

    /** Client commands that arrived in this iteration. */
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
