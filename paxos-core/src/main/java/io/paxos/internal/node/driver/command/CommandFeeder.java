// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes commands to the core (the protocol logic) at the end of each {@link Driver} iteration. They come from local
 * callers, through the {@link NodeSession}, and from remote clients. Splits the commands into chunks that fit into the
 * leader's queue. While the link to the leader has a {@link Backlog}, timeouts cause no second copy of a command.
 * A {@link ForwardThrottle} limits the copies that refusals cause.
 *
 * <p>Used only by the driver's thread.
 */
public final class CommandFeeder {

    private enum Mode {
        FEEDS,
        HOLDS,
        REFUSES_CLIENTS
    }

    private final EffectExecutor core;
    private final NodeSession session;
    private final PauseAwareClock clock;
    private final int ownChunkBytesMax;
    private int chunkBytesMax;
    private final long heartbeatMillis;
    private final Backlog backlog;
    private final ForwardedCommands forwarded;
    private final ForwardThrottle throttle;
    private NodeId leader = NodeId.NONE;
    private Mode mode = Mode.FEEDS;
    private Runnable beforeCommands = () -> {};

    /** Client commands that arrived in this iteration. */
    private final List<Command> clientCommands = new ArrayList<>();

    public CommandFeeder(
            EffectExecutor core, NodeSession session, PauseAwareClock clock, int chunkBytesMax, Timing timing) {
        this.core = core;
        this.session = session;
        this.clock = clock;
        this.ownChunkBytesMax = chunkBytesMax;
        this.chunkBytesMax = chunkBytesMax;
        this.heartbeatMillis = timing.heartbeatMillis();
        this.backlog = new Backlog(timing.electionTimeoutMinMillis());
        this.forwarded = new ForwardedCommands(backlog);
        this.throttle = new ForwardThrottle(chunkBytesMax, timing);
        core.setForwardListener(throttle::onForwarded);
    }

    /** Sets the step that may put its own entries ahead of the commands. Call it before the first iteration. */
    public void runBeforeCommands(Runnable step) {
        beforeCommands = step;
    }

    public void onLeaderChanged(NodeId newLeader) {
        leader = newLeader;
        backlog.clear();
        forwarded.clear();
        throttle.onLeaderChanged();
    }

    /** Keeps the chunks within the size that each member can receive. */
    public void limitChunksTo(int bytes) {
        chunkBytesMax = Math.min(ownChunkBytesMax, bytes);
        session.setChunkBytesMax(chunkBytesMax);
    }

    public void onBacklog(NodeId peer) {
        if (peer.equals(leader)) {
            backlog.report(clock.iterationMillis());
        }
    }

    public void onCongestion(Event.LinkCongested link) {
        if (link.peer().equals(leader)) {
            backlog.reportCongestion(link.delayMillisMax(), clock.iterationMillis());
        }
    }

    /** Records that this node's data is still arriving at the peer. */
    public void onOutboundBacklog(NodeId peer) {
        throttle.onOutboundBacklog(peer, clock.iterationMillis());
    }

    /** Records that another member has refused forwarded commands. */
    public void onForwardRefused() {
        throttle.onRefused(clock.iterationMillis());
    }

    public void onClientRefused(SessionId client) {
        forwarded.onRefused(client);
    }

    public void addClientCommands(List<Command> commands) {
        for (int i = 0; i < commands.size(); i++) {
            if (forwarded.admit(commands.get(i), clock.iterationMillis())) {
                clientCommands.add(commands.get(i));
            }
        }
    }

    /** Keeps all commands, while the state machine pauses for a skip. That needs an idle log. */
    public void hold() {
        mode = Mode.HOLDS;
    }

    /** While the state machine has failed, local commands wait, and clients are sent elsewhere. */
    public void refuseClients() {
        mode = Mode.REFUSES_CLIENTS;
    }

    /** Passes on the held commands at once, because the next pause can begin within this iteration. */
    public void resume() {
        boolean hasHeld = mode == Mode.HOLDS;
        mode = Mode.FEEDS;
        if (hasHeld) {
            endIteration();
        }
    }

    public void endIteration() {
        if (mode == Mode.FEEDS) {
            if (!session.isEmpty() || !clientCommands.isEmpty()) {
                beforeCommands.run();
            }
            feedOwnCommands();
            feedClientCommands();
        } else if (mode == Mode.REFUSES_CLIENTS) {
            core.refuse(clientCommands, RefusalReason.NO_LEADER);
            clientCommands.clear();
        }
    }

    private void feedOwnCommands() {
        session.deferProbeDuring(backlog, clock.iterationMillis());
        List<Command> chunk = session.nextChunk(clock.iterationMillis());
        while (!chunk.isEmpty() && !core.isStopped()) {
            if (!throttle.admit(chunk, clock.iterationMillis())) {
                session.onChunkPostponed(chunk, clock.iterationMillis() + heartbeatMillis);
                return;
            }
            RefusalReason refusal = core.submit(session.id(), session.forLeader(chunk));
            if (refusal == null) {
                session.onChunkAccepted(chunk, clock.iterationMillis());
            } else {
                session.onChunkRejected(chunk, refusal, clock.iterationMillis());
            }
            core.deliverToSelf();
            chunk = session.nextChunk(clock.iterationMillis());
        }
    }

    private void feedClientCommands() {
        int from = 0;
        while (from < clientCommands.size() && !core.isStopped()) {
            int to = from;
            long bytes = 0;
            while (to < clientCommands.size()
                    && (to == from || bytes + clientCommands.get(to).encodedLength() <= chunkBytesMax)) {
                bytes += clientCommands.get(to).encodedLength();
                to++;
            }
            List<Command> chunk = clientCommands.subList(from, to);
            if (throttle.admit(chunk, clock.iterationMillis())) {
                core.stepAndDrain(new Event.CommandsSubmitted(chunk));
            } else {
                core.refuse(chunk, RefusalReason.OVERLOADED);
            }
            from = to;
        }
        clientCommands.clear();
    }
}
