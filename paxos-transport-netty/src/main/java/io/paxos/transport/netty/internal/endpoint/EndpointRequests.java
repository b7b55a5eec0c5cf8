// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.channel.Channel;
import io.paxos.ReadRefusal;
import io.paxos.internal.model.EpochList;
import io.paxos.model.FoundingId;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessageKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection to one node. Passes them on, and converts the node's reports into answers.
 * Commands that arrive together go to the node as one batch. Runs on the event loop.
 */
final class EndpointRequests implements ConnectionRequests {
    /** An update that only makes {@link #pack} report the epochs. */
    private static final Object EPOCHS_CHANGED = new Object();

    private final EndpointContext endpoint;
    private final EndpointConnection connection;
    private final NodeChannel node;
    private final Channel channel;

    private final CommandIntake intake;
    private final EndpointSessions sessions;
    private final EndpointReads reads;
    private final EndpointLog log;
    private final EndpointOutcomes outcomes;
    private final EndpointWatches watches;
    private @Nullable Future<?> retryTimer;

    /** The epochs that the client has from this connection. */
    private EpochList reportedEpochs = EpochList.UNKNOWN;

    EndpointRequests(NodeChannel node) {
        this.node = node;
        this.connection = node.connection;
        this.endpoint = connection.endpoint;
        this.channel = connection.channel();
        this.intake = new CommandIntake(node.gateway());
        this.sessions = new EndpointSessions(endpoint, node, intake);
        this.reads = new EndpointReads(node.gateway(), connection.memory(), node::enqueue);
        this.log = new EndpointLog(node);
        this.outcomes = new EndpointOutcomes(node, endpoint.limits.readsMax());
        this.watches = new EndpointWatches(node);
    }

    @Override
    public void clear() {
        EventLoops.cancel(retryTimer);
        sessions.detachAll();
        intake.clear();
        reads.clear();
        log.clear();
        outcomes.clear();
        watches.clear();
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    @Override
    public void serve(ClientMessage message) {
        switch (message) {
            case ClientMessage.Submit submit -> {
                refuseIfViolation(sessions.submit(submit.commands()));
                if (intake.isFull()) {
                    submitBatch();
                }
            }
            case ClientMessage.Reads request -> submitReads(request.reads());
            case ClientMessage.Attach attach -> {
                sessions.detach(attach.session());
                submitBatch(); // commands of other sessions need not wait until this one is attached
                refuseIfViolation(sessions.attach(attach.session(), attach.boot()));
            }
            case ClientMessage.Detach detach -> sessions.detach(detach.session());
            case ClientMessage.Subscribe subscribe -> watches.add(subscribe.id(), subscribe.query());
            case ClientMessage.Unsubscribe unsubscribe -> watches.remove(unsubscribe.id());
            case ClientMessage.Fetch fetch -> log.fetch(fetch);
            case ClientMessage.Locate locate -> log.locate(locate);
            case ClientMessage.Hold hold -> log.hold(hold);
            case ClientMessage.Await await -> outcomes.add(await);
            default -> connection.onViolation("a message that clients do not send: " + ClientMessageKind.of(message));
        }
    }

    /** A client repeats unanswered reads, so a stalled group would otherwise stop the shared connection. */
    private void submitReads(List<ClientMessage.ReadRequest> received) {
        List<ClientMessage.ReadRequest> requests = new ArrayList<>(received.size());
        for (ClientMessage.ReadRequest read : received) {
            String denial = node.denialOfQuery("a read", read.query());
            if (denial == null) {
                requests.add(read);
            } else {
                node.enqueue(EndpointReads.denial(read.id(), denial));
            }
        }
        int free = node.isShared() ? endpoint.limits.readsMax() - reads.unansweredCount() : Integer.MAX_VALUE;
        if (requests.size() <= free) {
            reads.submit(requests);
            return;
        }
        reads.submit(requests.subList(0, free));
        for (ClientMessage.ReadRequest read : requests.subList(free, requests.size())) {
            node.enqueue(EndpointReads.refusal(read.id(), ReadRefusal.OVERLOADED, "too many reads wait for the group"));
        }
    }

    private void refuseIfViolation(@Nullable String violation) {
        if (violation != null) {
            connection.onViolation(violation);
        }
    }

    @Override
    public void onDecoded() {
        submitBatch();
        resumeWatches();
        log.resume();
    }

    /**
     * Offers the collected commands to the node. If the node is overloaded, offers them again after a pause. A shared
     * connection cannot pause, so it refuses them, and the client pauses instead.
     */
    private void submitBatch() {
        if (!intake.isReady() || !node.isServing()) {
            return;
        }
        try {
            if (intake.offer(sessions)) {
                return;
            }
            if (node.isShared()) {
                sessions.refuseAsOverloaded(intake.takeRefused());
            } else {
                retryTimer = channel.eventLoop().schedule(this::retry, intake.nextPauseMillis(), TimeUnit.MILLISECONDS);
                connection.scheduleBusyPong();
            }
        } catch (IllegalArgumentException invalid) {
            connection.onViolation("a command that the node cannot accept: " + FailureText.of(invalid));
        }
    }

    private void retry() {
        if (node.isServing()) {
            intake.endPause();
            submitBatch();
            connection.updateAutoRead();
        }
    }

    @Override
    public void resume() {
        if (node.isServing() && channel.isWritable()) {
            reads.resume();
            resumeWatches();
        }
        log.resume();
    }

    private void resumeWatches() {
        if (node.isServing()) {
            watches.resume();
        }
    }

    /** Releases the memory of an update whose group is no longer joined. */
    static void discard(Object update, MemoryAccount memory) {
        if (update instanceof EndpointReads.GroupResult group) {
            group.releaseAnswers(memory);
        } else if (update instanceof EndpointWatches.Evaluated evaluated) {
            evaluated.group().releaseAnswers(memory);
        } else if (update instanceof EndpointOutcomes.Finished finished) {
            finished.release(memory);
        }
    }

    @Override
    public void pack(Object update, ResponsePacker answers) {
        reportEpochs(answers);
        if (update instanceof EndpointReads.GroupResult group) {
            reads.onGroupResult(group);
            group.answers().forEach(answers::read);
        } else if (update instanceof EndpointWatches.Evaluated evaluated) {
            watches.onEvaluated(evaluated, answers);
        } else if (update instanceof EndpointOutcomes.Finished finished) {
            outcomes.onFinished(finished, answers);
        } else if (update instanceof ClientMessage.ReadAnswer answer) {
            answers.read(answer);
        } else if (update instanceof ClientMessage message) {
            answers.message(message);
        } else if (update instanceof EndpointSession.Update sessionUpdate) {
            sessions.report(sessionUpdate, answers);
        }
    }

    /** Reads the epochs after the update has left its queue, so that they cover its slots. */
    private void reportEpochs(ResponsePacker answers) {
        EpochList epochs = node.gateway().epochs();
        if (needsReport(epochs)) {
            FoundingId founding = node.gateway().founding();
            if (!founding.isNone()) {
                reportedEpochs = epochs;
                answers.message(new ClientMessage.Epochs(founding, epochs));
            }
        }
    }

    private boolean needsReport(EpochList epochs) {
        return !epochs.equals(reportedEpochs) && connection.version() >= ClientCodec.EPOCHS_VERSION;
    }

    @Override
    public void pollEpochs() {
        if (needsReport(node.gateway().epochs())) {
            node.enqueue(EPOCHS_CHANGED);
        }
    }

    /** Call it for a repeated join, because the client has then forgotten the epochs. */
    void repeatEpochs() {
        reportedEpochs = EpochList.UNKNOWN;
    }

    // ---- load -------------------------------------------------------------------------------------------------------

    /**
     * Returns whether the connection may accept more requests. It stops only above the limits, because a client that is
     * exactly at them must still be able to resend commands and to ping.
     */
    @Override
    public boolean isWithinLimits() {
        return !intake.isRefused()
                && sessions.load.commands() <= endpoint.limits.commandsMax()
                && sessions.load.bytes() <= endpoint.limits.commandBytesMax()
                && reads.unansweredCount() <= endpoint.limits.readsMax()
                && channel.isWritable();
    }

    @Override
    public boolean isRefused() {
        return intake.isRefused();
    }

    @Override
    public boolean isBusy() {
        return intake.isRefused() || reads.isBusy() || log.isBusy() || !outcomes.isEmpty() || watches.isBusy();
    }

    @Override
    public long heldBytes() {
        return intake.heldBytes() + reads.heldBytes() + outcomes.heldBytes() + keptBytes();
    }

    @Override
    public long keptBytes() {
        return watches.heldBytes();
    }

    /** Returns whether there is a read, a watch, a fetch or an await. Only {@link #serve} can add one. */
    boolean isReading() {
        return reads.unansweredCount() > 0 || log.hasFetched() || !outcomes.isEmpty() || !watches.isEmpty();
    }
}
