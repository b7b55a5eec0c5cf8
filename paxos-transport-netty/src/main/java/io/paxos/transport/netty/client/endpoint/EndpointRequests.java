// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.endpoint;

import io.netty.channel.Channel;
import io.paxos.transport.netty.client.wire.ClientCodec;
import io.paxos.transport.netty.client.wire.ClientMessage;
import io.paxos.transport.netty.client.wire.ClientMessageKind;
import io.paxos.transport.netty.connect.FailureText;
import io.paxos.transport.netty.guard.MemoryAccount;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection. Passes them to the node, and converts the node's reports into answers.
 * Commands that arrive together go to the node as one batch. Runs on the event loop.
 */
final class EndpointRequests {
    private final EndpointContext endpoint;
    private final EndpointConnection connection;
    private final Channel channel;
    private final MemoryAccount memory;
    private final CommandIntake intake;
    private final EndpointSessions sessions;
    private final EndpointReads reads;
    private final EndpointLog log;
    private @Nullable Future<?> retryTimer;

    /** Null unless the protocol version has watches. */
    private @Nullable EndpointWatches watches;

    EndpointRequests(EndpointContext endpoint, EndpointConnection connection, Channel channel, MemoryAccount memory) {
        this.endpoint = endpoint;
        this.connection = connection;
        this.channel = channel;
        this.memory = memory;
        this.intake = new CommandIntake(endpoint.gateway());
        this.sessions = new EndpointSessions(endpoint, connection, intake);
        this.reads = new EndpointReads(endpoint.gateway(), memory, connection::enqueue);
        this.log = new EndpointLog(endpoint, connection, channel, memory);
    }

    void allowWatches() {
        watches = new EndpointWatches(endpoint, channel, memory, connection::enqueue);
    }

    /** Drops all requests, after the connection has closed. */
    void clear() {
        if (retryTimer != null) {
            retryTimer.cancel(false);
        }
        sessions.detachAll();
        intake.clear();
        reads.clear();
        log.clear();
        if (watches != null) {
            watches.clear();
        }
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    void serve(ClientMessage message) {
        if (message instanceof ClientMessage.Submit submit) {
            refuseIfViolation(sessions.submit(submit.commands()));
            if (intake.isFull()) {
                submitBatch();
            }
        } else if (message instanceof ClientMessage.Reads request) {
            reads.submit(request.reads());
        } else if (message instanceof ClientMessage.Attach attach) {
            sessions.detach(attach.session());
            submitBatch(); // commands of other sessions need not wait until this one is attached
            refuseIfViolation(sessions.attach(attach.session(), attach.boot()));
        } else if (message instanceof ClientMessage.Detach detach) {
            sessions.detach(detach.session());
        } else if (message instanceof ClientMessage.Subscribe subscribe && watches != null) {
            watches.add(subscribe.id(), subscribe.query());
        } else if (message instanceof ClientMessage.Unsubscribe unsubscribe && watches != null) {
            watches.remove(unsubscribe.id());
        } else if (message instanceof ClientMessage.Fetch fetch && hasLogMessages()) {
            log.fetch(fetch);
        } else if (message instanceof ClientMessage.Locate locate && hasLogMessages()) {
            log.locate(locate);
        } else if (message instanceof ClientMessage.Hold hold && hasLogMessages()) {
            log.hold(hold);
        } else {
            connection.onViolation("a message that clients of version " + connection.version() + " do not send: "
                    + ClientMessageKind.of(message));
        }
    }

    private boolean hasLogMessages() {
        return connection.version() >= ClientCodec.VERSION_WITH_LOG;
    }

    private void refuseIfViolation(@Nullable String violation) {
        if (violation != null) {
            connection.onViolation(violation);
        }
    }

    /** Offers the collected commands to the node. If the node is overloaded, offers them again after a pause. */
    void submitBatch() {
        if (!intake.isReady() || !connection.isServing()) {
            return;
        }
        try {
            if (!intake.offer(sessions)) {
                retryTimer = channel.eventLoop().schedule(this::retry, intake.nextPauseMillis(), TimeUnit.MILLISECONDS);
                connection.scheduleBusyPong();
            }
        } catch (IllegalArgumentException invalid) {
            connection.onViolation("a command that the node cannot accept: " + FailureText.of(invalid));
        }
    }

    private void retry() {
        if (connection.isServing()) {
            intake.endPause();
            submitBatch();
            connection.updateAutoRead();
        }
    }

    /** Continues the deferred reads, watches and fetches, if the client can receive their answers. */
    void resume() {
        if (connection.isServing() && channel.isWritable()) {
            reads.resume();
            resumeWatches();
        }
        resumeFetches();
    }

    void resumeFetches() {
        log.resume();
    }

    void resumeWatches() {
        if (connection.isServing() && watches != null) {
            watches.resume();
        }
    }

    /** Converts an entry of the {@link UpdateQueue} into answers. */
    void pack(Object update, ResponsePacker answers) {
        if (update instanceof EndpointReads.GroupResult group) {
            reads.onGroupResult(group);
            group.answers().forEach(answers::read);
        } else if (update instanceof EndpointWatches.Evaluated evaluated && watches != null) {
            watches.onEvaluated(evaluated, answers);
        } else if (update instanceof ClientMessage.ReadAnswer answer) {
            answers.read(answer);
        } else if (update instanceof ClientMessage message) {
            answers.message(message);
        } else if (update instanceof EndpointSession.Update sessionUpdate) {
            sessions.report(sessionUpdate, answers);
        }
    }

    // ---- load -------------------------------------------------------------------------------------------------------

    /**
     * Returns whether the connection may accept more requests. It stops only above the limits, because a client that is
     * exactly at them must still be able to resend commands and to ping.
     */
    boolean isWithinLimits() {
        return !intake.isRefused()
                && sessions.load().commands() <= endpoint.limits().commandsMax()
                && sessions.load().bytes() <= endpoint.limits().commandBytesMax()
                && reads.unansweredCount() <= endpoint.limits().readsMax()
                && channel.isWritable();
    }

    /** Returns whether commands wait because the node is overloaded. */
    boolean isRefused() {
        return intake.isRefused();
    }

    /** See {@link MemoryAccount.Connection#isBusy}. */
    boolean isBusy() {
        return intake.isRefused() || reads.isBusy() || log.isBusy() || (watches != null && watches.isBusy());
    }

    /** See {@link MemoryAccount.Connection#heldBytes}. */
    long heldBytes() {
        return intake.heldBytes() + reads.heldBytes() + keptBytes();
    }

    /** See {@link MemoryAccount.Connection#keptBytes}. */
    long keptBytes() {
        return watches == null ? 0 : watches.heldBytes();
    }
}
