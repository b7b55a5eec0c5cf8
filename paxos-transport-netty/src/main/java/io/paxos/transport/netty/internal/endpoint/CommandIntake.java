// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that a connection has received, and that the node has not accepted yet. They go to the node as one
 * batch. If the node is overloaded, the batch is offered again after growing pauses. Runs on the event loop.
 */
final class CommandIntake {

    /** A batch normally goes to the node at the end of a socket read. At this size, it goes at once. */
    private static final int BATCH_BYTES = 1 << 20;

    private final SessionGateway gateway;
    private List<Command> batch = new ArrayList<>();
    private long batchBytes;
    private boolean refused;
    private int pauseMillis = EndpointLimits.RETRY_MILLIS_MIN;

    CommandIntake(SessionGateway gateway) {
        this.gateway = gateway;
    }

    void add(Command command) {
        batch.add(command);
        batchBytes += command.encodedLength();
    }

    /** Estimates the memory of the batch. The node has its own limit for the commands that it accepts. */
    long heldBytes() {
        return batchBytes + (long) MemoryAccount.REQUEST_BYTES * batch.size();
    }

    /** Returns whether the batch has reached {@link #BATCH_BYTES}. */
    boolean isFull() {
        return batchBytes >= BATCH_BYTES;
    }

    /** Returns whether there is a batch to offer. */
    boolean isReady() {
        return !batch.isEmpty() && !refused;
    }

    /** Returns whether the node refused the batch, and the pause has not ended yet. */
    boolean isRefused() {
        return refused;
    }

    /**
     * Offers the batch to the node. Commands that the state machine rejects are reported to their sessions instead.
     *
     * @return false if the node is overloaded
     * @throws IllegalArgumentException if the batch contains a command that no client may send
     */
    boolean offer(EndpointSessions sessions) {
        // A check at the arrival could reject a copy as never forwarded, while an earlier copy waits in this batch.
        if (sessions.filtersAny(batch)) {
            batch = sessions.rejectInvalid(batch);
        }
        try {
            refused = !gateway.submit(batch);
        } catch (IllegalArgumentException invalid) {
            // The gateway accepts all commands or none, and does not report which one is invalid.
            batch = sessions.rejectInvalid(batch);
            refused = !batch.isEmpty() && !gateway.submit(batch);
        }
        if (!refused) {
            sessions.onForwarded(batch);
            batch = new ArrayList<>(batch.size()); // the node owns the old list
            batchBytes = 0;
            pauseMillis = EndpointLimits.RETRY_MILLIS_MIN;
        }
        return !refused;
    }

    /** Returns the pause before the next offer, and doubles the following one up to a limit. */
    int nextPauseMillis() {
        int current = pauseMillis;
        pauseMillis = Math.min(2 * pauseMillis, EndpointLimits.RETRY_MILLIS_MAX);
        return current;
    }

    /** Removes and returns the refused batch, instead of a pause. */
    List<Command> takeRefused() {
        List<Command> commands = batch;
        clear();
        refused = false;
        return commands;
    }

    /** Ends the pause. */
    void endPause() {
        refused = false;
    }

    /** Drops the commands of a session. The client resends them when it resumes the session on this or another node. */
    void dropCommandsOf(SessionId session) {
        batch.removeIf(command -> command.session().equals(session));
        batchBytes = 0;
        for (Command command : batch) {
            batchBytes += command.encodedLength();
        }
    }

    /** Drops all commands. */
    void clear() {
        batch = new ArrayList<>();
        batchBytes = 0;
    }
}
