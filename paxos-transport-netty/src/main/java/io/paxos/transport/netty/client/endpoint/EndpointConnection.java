// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.endpoint;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.transport.netty.client.wire.ClientCodec;
import io.paxos.transport.netty.client.wire.ClientMessage;
import io.paxos.transport.netty.client.wire.ClientMessage.Reason;
import io.paxos.transport.netty.client.wire.ClientMessageKind;
import io.paxos.transport.netty.client.wire.OutgoingFrames;
import io.paxos.transport.netty.connect.FailureText;
import io.paxos.transport.netty.guard.MemoryAccount;
import io.paxos.transport.netty.guard.RateLimitedLog;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of a client's connection. {@link ClientMessage} describes the hello and the other messages.
 * <pre>
 * AWAITING_HELLO ── hello accepted ──▶ SERVING ── protocol violation, unread answers ──▶ CLOSED
 * AWAITING_HELLO ── hello refused, missing or malformed ───────────────────────────────▶ CLOSED
 * </pre>
 *
 * <p>Commands that arrive together are passed to the node as one batch. The node's threads queue the answers, and one
 * task of the event loop sends them all.
 *
 * <p>The connection stops reading if the node is overloaded. It also stops if the client has too much in flight or does
 * not read its answers, or if it must wait for {@linkplain MemoryAccount memory}. TCP then slows the client down.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive handles a failed write or close
public final class EndpointConnection extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointConnection.class);

    private enum State {
        AWAITING_HELLO,
        SERVING,
        CLOSED
    }

    private final EndpointContext endpoint;
    private final EndpointHandshake handshake;
    private final CommandIntake intake;
    private final EndpointSessions sessions;
    private final OutgoingFrames frames = new OutgoingFrames();
    private final StallDetector stalls = new StallDetector();
    private final Queue<Object> updates = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean sendScheduled = new AtomicBoolean();

    @SuppressWarnings("NullAway.Init") // handlerAdded sets it
    private MemoryAccount memory;

    @SuppressWarnings("NullAway.Init") // handlerAdded sets it
    private EndpointReads reads;

    private State state = State.AWAITING_HELLO;
    private @Nullable ChannelHandlerContext context;
    private volatile @Nullable Channel channel;
    private String remote = "an unknown address";
    private String clientName = "";
    private @Nullable Future<?> retryTimer;
    private int clientFrameBytesMax = ClientCodec.HELLO_BYTES_MAX;
    private int version;

    /** Null unless the protocol version has watches. */
    private @Nullable EndpointWatches watches;

    private int frameLength;

    /** Whether the input may contain complete frames, which had to wait. */
    private boolean decodingPaused;

    private boolean busyPongScheduled;

    public EndpointConnection(EndpointContext endpoint) {
        this.endpoint = endpoint;
        this.handshake = new EndpointHandshake(endpoint, this::onHandshakeFailed);
        this.intake = new CommandIntake(endpoint.gateway());
        this.sessions = new EndpointSessions(endpoint, this, intake);
    }

    // ---- opening and closing ----------------------------------------------------------------------------------------

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        memory = endpoint.memory()
                .open(ctx.channel(), new MemoryUse(ctx), endpoint.limits().frameBytesMax());
        reads = new EndpointReads(endpoint.gateway(), memory, this::enqueue);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        context = ctx;
        channel = ctx.channel();
        remote = String.valueOf(ctx.channel().remoteAddress());
        handshake.begin(ctx.channel());
        super.channelActive(ctx);
    }

    private void onHandshakeFailed(String why) {
        if (state == State.AWAITING_HELLO && context != null) {
            closeUnidentified(context, why);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        close(ctx);
        handshake.end(ctx.channel());
        endpoint.onConnectionClosed(this);
        if (retryTimer != null) {
            retryTimer.cancel(false);
        }
        sessions.detachAll();
        intake.clear();
        reads.clear();
        if (watches != null) {
            watches.clear();
        }
        updates.clear();
    }

    private void close(ChannelHandlerContext ctx) {
        state = State.CLOSED;
        ctx.close();
    }

    private void closeUnidentified(ChannelHandlerContext ctx, String why) {
        warn(RateLimitedLog.Kind.UNIDENTIFIED, "closed a connection from " + remote + ": " + why);
        close(ctx);
    }

    private void onViolation(ChannelHandlerContext ctx, String violation) {
        warn(
                RateLimitedLog.Kind.MISBEHAVING_PEER,
                "closed the connection of client '" + clientName + "' from " + remote + ": it sent " + violation);
        refuse(ctx, Reason.MISBEHAVED, violation);
    }

    private void refuse(ChannelHandlerContext ctx, Reason reason, String text) {
        state = State.CLOSED;
        frames.add(new ClientMessage.Refusal(reason, text));
        frames.flush(ctx.channel());
        ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private void warn(RateLimitedLog.Kind kind, String line) {
        endpoint.warnings().warn(kind, endpoint.name() + ": " + line);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Throwable reason = FailureText.unwrap(cause);
        if (state == State.AWAITING_HELLO && reason instanceof SSLException) {
            closeUnidentified(ctx, "the TLS handshake failed: " + FailureText.of(reason));
        } else if (!(reason instanceof MalformedFrameException)) {
            // Usually the client has reset the connection.
            LOG.debug("{}: the connection from {} failed", endpoint.name(), remote, reason);
            close(ctx);
        } else if (state == State.SERVING) {
            onViolation(ctx, "a malformed frame, " + reason.getMessage());
        } else if (state == State.AWAITING_HELLO) {
            closeUnidentified(ctx, "its hello is malformed, " + reason.getMessage());
        }
    }

    /** Notifies the client that the endpoint is closing, and closes the connection. Any thread may call this. */
    public void sendClosing() {
        runOnLoop(ctx -> {
            if (state == State.SERVING) {
                refuse(ctx, Reason.CLOSING, "the endpoint is closing");
            } else {
                close(ctx);
            }
        });
    }

    // ---- reading ----------------------------------------------------------------------------------------------------

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (state == State.CLOSED) {
            in.skipBytes(in.readableBytes());
        } else if (state == State.SERVING && !(isWithinLimits() && memory.mayProcess())) {
            decodingPaused = true;
            return; // the bytes stay in the buffer until reading resumes
        } else if (state == State.AWAITING_HELLO && !handshake.checkMagic(in)) {
            return;
        } else {
            decodeFrame(ctx, in);
        }
    }

    private void decodeFrame(ChannelHandlerContext ctx, ByteBuf in) {
        if (frameLength == 0) {
            if (in.readableBytes() < ClientCodec.HEADER_BYTES) {
                return;
            }
            int bytesMax = state == State.AWAITING_HELLO
                    ? ClientCodec.HELLO_BYTES_MAX
                    : endpoint.limits().frameBytesMax();
            frameLength =
                    ClientCodec.lengthOf(in.internalNioBuffer(in.readerIndex(), ClientCodec.HEADER_BYTES), bytesMax);
        }
        int length = frameLength;
        if (in.readableBytes() < length) {
            return;
        }
        ClientMessage message = ClientCodec.decode(in.internalNioBuffer(in.readerIndex(), length));
        in.skipBytes(length);
        frameLength = 0;
        memory.onRequestComplete();
        if (state == State.SERVING) {
            serve(ctx, message);
        } else if (message instanceof ClientMessage.Hello hello) {
            answerHello(ctx, hello);
        } else {
            closeUnidentified(ctx, "expected a hello, but received " + ClientMessageKind.of(message));
        }
    }

    private void answerHello(ChannelHandlerContext ctx, ClientMessage.Hello hello) {
        handshake.end(ctx.channel());
        clientName = hello.name();
        version = Math.min(hello.versionMax(), ClientCodec.VERSION_MAX);
        ClientMessage.Refusal mismatch = handshake.refusalIfIncompatible(hello, version);
        if (mismatch != null) {
            refuseHello(ctx, mismatch.reason(), mismatch.text());
        } else if (mustRedirect()) {
            redirect(ctx);
        } else if (!endpoint.admit(this)) {
            refuseHello(
                    ctx,
                    Reason.TOO_MANY_CONNECTIONS,
                    "the node has reached connectionsMax, which is "
                            + endpoint.limits().connectionsMax());
        } else {
            state = State.SERVING;
            if (version >= ClientCodec.VERSION_WITH_WATCHES) {
                watches = new EndpointWatches(endpoint, ctx.channel(), memory, this::enqueue);
            }
            clientFrameBytesMax = Math.max(hello.frameBytesMax(), ClientCodec.HELLO_BYTES_MAX);
            LOG.debug("{}: client '{}' is connected from {}", endpoint.name(), clientName, remote);
            FoundingId founding = endpoint.gateway().founding();
            if (version >= ClientCodec.VERSION_WITH_FOUNDING && !founding.isNone()) {
                frames.add(new ClientMessage.Founded(founding));
            }
            frames.add(endpoint.newWelcome(version));
            frames.flush(ctx.channel());
        }
    }

    /**
     * Returns whether to send the client to the leader, because this node was removed from the cluster. Clients of
     * older protocol versions stay connected, because they cannot learn the leader's address from a redirect.
     */
    private boolean mustRedirect() {
        return version >= ClientCodec.VERSION_WITH_WATCHES && endpoint.gateway().isRemoved();
    }

    private void redirect(ChannelHandlerContext ctx) {
        frames.add(new ClientMessage.Leader(
                endpoint.leaderHint(endpoint.gateway().leader().orElse(null))));
        refuse(ctx, Reason.REMOVED, endpoint.gateway().node() + " was removed from the cluster");
    }

    private void refuseHello(ChannelHandlerContext ctx, Reason reason, String text) {
        warn(RateLimitedLog.Kind.REFUSED, "refused client '" + clientName + "' from " + remote + ": " + text);
        refuse(ctx, reason, text);
    }

    /** Returns the protocol version of this connection. */
    int version() {
        return version;
    }

    private void serve(ChannelHandlerContext ctx, ClientMessage message) {
        if (message instanceof ClientMessage.Submit submit) {
            refuseIfViolation(ctx, sessions.submit(submit.commands()));
            if (intake.isFull()) {
                submitBatch();
            }
        } else if (message instanceof ClientMessage.Reads request) {
            reads.submit(request.reads());
        } else if (message instanceof ClientMessage.Ping ping) {
            frames.add(new ClientMessage.Pong(ping.nonce(), endpoint.gateway().agreedTimeMillis()));
        } else if (message instanceof ClientMessage.Attach attach) {
            sessions.detach(attach.session());
            submitBatch(); // commands of other sessions need not wait until this one is attached
            refuseIfViolation(ctx, sessions.attach(attach.session(), attach.boot()));
        } else if (message instanceof ClientMessage.Detach detach) {
            sessions.detach(detach.session());
        } else if (message instanceof ClientMessage.Subscribe subscribe && watches != null) {
            watches.add(subscribe.id(), subscribe.query());
        } else if (message instanceof ClientMessage.Unsubscribe unsubscribe && watches != null) {
            watches.remove(unsubscribe.id());
        } else {
            onViolation(
                    ctx,
                    "a message that clients of version " + version + " do not send: " + ClientMessageKind.of(message));
        }
    }

    private void refuseIfViolation(ChannelHandlerContext ctx, @Nullable String violation) {
        if (violation != null) {
            onViolation(ctx, violation);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        finishDecoding(ctx);
        updateAutoRead();
        super.channelReadComplete(ctx);
    }

    private void finishDecoding(ChannelHandlerContext ctx) {
        submitBatch();
        resumeWatches();
        frames.flush(ctx.channel());
    }

    // ---- flow control -----------------------------------------------------------------------------------------------

    private void submitBatch() {
        if (!intake.isReady() || state != State.SERVING) {
            return;
        }
        try {
            if (!intake.offer(sessions)) {
                retryLater();
            }
        } catch (IllegalArgumentException invalid) {
            ChannelHandlerContext ctx = context;
            if (ctx != null) {
                onViolation(ctx, "a command that the node cannot accept: " + FailureText.of(invalid));
            }
        }
    }

    private void retryLater() {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            retryTimer = ctx.executor().schedule(this::retry, intake.nextPauseMillis(), TimeUnit.MILLISECONDS);
            scheduleBusyPong(ctx);
        }
    }

    private void retry() {
        ChannelHandlerContext ctx = context;
        if (state != State.SERVING || ctx == null) {
            return;
        }
        intake.endPause();
        submitBatch();
        updateAutoRead();
    }

    /**
     * Returns whether to continue reading from the socket. Reading stops only above the limits, because a client that
     * is exactly at them must still be able to resend commands and to ping.
     */
    private boolean isWithinLimits() {
        Channel current = channel;
        return !intake.isRefused()
                && sessions.load().commands() <= endpoint.limits().commandsMax()
                && sessions.load().bytes() <= endpoint.limits().commandBytesMax()
                && reads.unansweredCount() <= endpoint.limits().readsMax()
                && current != null
                && current.isWritable();
    }

    /** Pauses or resumes reading, and reports the connection's memory. It decodes the buffered bytes first. */
    private void updateAutoRead() {
        ChannelHandlerContext ctx = context;
        if (ctx == null) {
            return;
        }
        while (state == State.SERVING && decodingPaused && isWithinLimits() && memory.mayProcess()) {
            decodingPaused = false;
            try {
                channelRead(ctx, Unpooled.EMPTY_BUFFER);
                discardSomeReadBytes();
                finishDecoding(ctx);
            } catch (Exception failed) {
                exceptionCaught(ctx, failed);
            }
        }
        if (state == State.SERVING) {
            boolean mayRead = !decodingPaused && isWithinLimits() && memory.mayRead();
            ctx.channel().config().setAutoRead(mayRead);
            if (memory.isPaused()) {
                scheduleBusyPong(ctx);
            }
        }
        memory.update();
    }

    /**
     * Sends unsolicited pongs while the node is overloaded or short of memory. The endpoint reads no pings during that
     * time, so the client would otherwise consider the node dead.
     */
    private void scheduleBusyPong(ChannelHandlerContext ctx) {
        if (!busyPongScheduled) {
            busyPongScheduled = true;
            ctx.executor()
                    .schedule(() -> sendBusyPong(ctx), EndpointLimits.BUSY_PONG_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void sendBusyPong(ChannelHandlerContext ctx) {
        busyPongScheduled = false;
        if (state != State.SERVING || !(intake.isRefused() || memory.isPaused())) {
            return;
        }
        if (ctx.channel().isWritable()) { // otherwise the unread answers show that the node is alive
            frames.add(new ClientMessage.Pong(0, endpoint.gateway().agreedTimeMillis()));
            frames.flush(ctx.channel());
        }
        scheduleBusyPong(ctx);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) throws Exception {
        resumeDeferredReads(ctx);
        updateAutoRead();
        super.channelWritabilityChanged(ctx);
    }

    // ---- answers ----------------------------------------------------------------------------------------------------

    /** Queues an update for the client. Any thread may call this. One task sends all updates that have accumulated. */
    void enqueue(Object update) {
        updates.add(update);
        if (sendScheduled.compareAndSet(false, true)) {
            runOnLoop(this::sendUpdates);
        }
    }

    private void runOnLoop(Consumer<ChannelHandlerContext> task) {
        Channel current = channel;
        if (current == null) {
            return;
        }
        try {
            current.eventLoop().execute(() -> {
                ChannelHandlerContext ctx = context;
                if (ctx != null) {
                    task.accept(ctx);
                }
            });
        } catch (RejectedExecutionException shutDown) {
            LOG.debug("{}: the event loop of {} is shut down", endpoint.name(), remote);
        }
    }

    private void sendUpdates(ChannelHandlerContext ctx) {
        sendScheduled.set(false);
        ResponsePacker answers = new ResponsePacker(
                frames, clientFrameBytesMax, endpoint.gateway().agreedTimeMillis());
        boolean hasResults = false;
        for (Object update = updates.poll(); update != null; update = updates.poll()) {
            hasResults |= update instanceof EndpointSession.Update;
            if (state == State.SERVING) {
                pack(update, answers);
            }
        }
        if (state != State.SERVING) {
            return;
        }
        answers.finish();
        if (mustRedirect()) {
            redirect(ctx);
            return;
        }
        frames.flush(ctx.channel());
        if (frames.unsentBytes() > endpoint.limits().answerBytesMax()) {
            closeForUnreadAnswers(ctx);
        } else if (hasResults) {
            memory.closeIfExhausted(); // the client gets the results when it attaches its sessions again
        }
        resumeDeferredReads(ctx);
        updateAutoRead();
    }

    /** Closes the connection if the client has stopped reading. Any thread may call this. */
    void closeIfStalled() {
        runOnLoop(ctx -> {
            if (stalls.check(ctx.channel(), frames)) {
                closeForUnreadAnswers(ctx);
            }
        });
    }

    private void closeForUnreadAnswers(ChannelHandlerContext ctx) {
        warn(
                RateLimitedLog.Kind.MISBEHAVING_PEER,
                "closed the connection of client '" + clientName + "' from " + remote + ": it leaves "
                        + frames.unsentBytes() + " bytes of answers unread");
        close(ctx);
    }

    private void resumeDeferredReads(ChannelHandlerContext ctx) {
        if (state == State.SERVING && ctx.channel().isWritable()) {
            reads.resume();
            resumeWatches();
        }
    }

    private void resumeWatches() {
        if (state == State.SERVING && watches != null) {
            watches.resume();
        }
    }

    private void pack(Object update, ResponsePacker answers) {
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

    private final class MemoryUse implements MemoryAccount.Connection {
        private final ChannelHandlerContext ctx;

        MemoryUse(ChannelHandlerContext ctx) {
            this.ctx = ctx;
        }

        @Override
        public ByteBuf input() {
            return internalBuffer();
        }

        @Override
        public long heldBytes() {
            return intake.heldBytes() + reads.heldBytes() + keptBytes();
        }

        @Override
        public long keptBytes() {
            return watches == null ? 0 : watches.heldBytes();
        }

        @Override
        public boolean isBusy() {
            return intake.isRefused() || reads.isBusy() || (watches != null && watches.isBusy());
        }

        @Override
        public void resume() {
            resumeDeferredReads(ctx);
            updateAutoRead();
        }
    }
}
