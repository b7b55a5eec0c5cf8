// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.base.log.Loggers;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Reason;
import io.paxos.transport.netty.internal.wire.ClientMessageKind;
import io.paxos.transport.netty.internal.wire.OutgoingFrames;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;

/**
 * The server side of a client's connection. {@link ClientMessage} describes the hello and the other messages.
 * <pre>
 * AWAITING_HELLO ── hello ──▶ CHECKING_LOGIN ── accepted ──▶ SERVING
 * any state ── refusal, timeout, protocol violation, unread answers ──▶ CLOSED
 * </pre>
 *
 * <p>{@link ConnectionRequests} passes the requests to the node. The node's threads queue the answers, and one task of
 * the event loop sends them all.
 *
 * <p>The connection stops reading if the node is overloaded. It also stops if the client has too much in flight or does
 * not read its answers, or if it must wait for {@linkplain MemoryAccount memory}. TCP then slows the client down.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive handles a failed write or close
public final class EndpointConnection extends ByteToMessageDecoder {
    private static final Logger LOG = Loggers.of(EndpointConnection.class);

    private enum State {
        AWAITING_HELLO,
        CHECKING_LOGIN,
        SERVING,
        CLOSED
    }

    final EndpointContext endpoint;
    private final EndpointHandshake handshake;
    private final UpdateQueue updates;
    private final OutgoingFrames frames = new OutgoingFrames();
    private final StallDetector stalls = new StallDetector();
    private final Runnable scheduleUpdates = this::scheduleUpdates;

    @SuppressWarnings("NullAway.Init") // handlerAdded sets it
    private MemoryAccount memory;

    @SuppressWarnings("NullAway.Init") // handlerAdded sets it
    private ConnectionRequests requests;

    @SuppressWarnings("NullAway.Init") // handlerAdded sets it
    private EndpointLogin login;

    @SuppressWarnings("NullAway.Init") // handlerAdded sets it
    private volatile ChannelHandlerContext context;

    private State state = State.AWAITING_HELLO;
    private String remote = "an unknown address";
    private String clientName = "";
    private int clientFrameBytesMax = ClientCodec.HELLO_BYTES_MAX;
    private int version;
    private int frameLength;

    /** Whether the input may contain complete frames, which had to wait. */
    private boolean decodingPaused;

    private boolean busyPongScheduled;

    /** Whether the client was welcomed before the node had a cluster, and so lacks its id. */
    private boolean lacksFounding;

    public EndpointConnection(EndpointContext endpoint) {
        this.endpoint = endpoint;
        this.handshake = new EndpointHandshake(endpoint, this::onHandshakeFailed);
        this.updates = new UpdateQueue(endpoint);
    }

    // ---- opening and closing ----------------------------------------------------------------------------------------

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        memory = endpoint.memory.open(ctx.channel(), new MemoryUse(), endpoint.limits.frameBytesMax());
        login = new EndpointLogin(endpoint, ctx.channel(), this::refuseClient);
        requests = endpoint.newRequests(this);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        remote = String.valueOf(ctx.channel().remoteAddress());
        handshake.begin(ctx.channel());
        super.channelActive(ctx);
    }

    private void onHandshakeFailed(String why) {
        if (state == State.AWAITING_HELLO) {
            closeUnidentified(why);
        } else if (state == State.CHECKING_LOGIN) {
            refuseClient(new ClientMessage.Refusal(Reason.CLOSING, "the check of the login took too long"));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        close();
        handshake.end(ctx.channel());
        endpoint.onConnectionClosed(this);
        login.cancel();
        requests.clear();
    }

    private void close() {
        state = State.CLOSED;
        context.close();
    }

    private void closeUnidentified(String why) {
        warn(RateLimitedLog.Kind.UNIDENTIFIED, "closed a connection from " + remote + ": " + why);
        close();
    }

    /** Closes the connection, because the client has violated the protocol. */
    void onViolation(String violation) {
        warn(
                RateLimitedLog.Kind.MISBEHAVING_PEER,
                "closed the connection of client '" + clientName + "' from " + remote + ": it sent " + violation);
        refuse(Reason.MISBEHAVED, violation);
    }

    private void refuse(Reason reason, String text) {
        state = State.CLOSED;
        frames.add(new ClientMessage.Refusal(reason, text));
        frames.flush(channel());
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private void warn(RateLimitedLog.Kind kind, String line) {
        endpoint.warnings.warn(kind, endpoint.name() + ": " + line);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Throwable reason = FailureText.unwrap(cause);
        if (state == State.AWAITING_HELLO && reason instanceof SSLException) {
            closeUnidentified("the TLS handshake failed: " + FailureText.of(reason));
        } else if (!(reason instanceof MalformedFrameException)) {
            // Usually the client has reset the connection.
            LOG.debug("{}: the connection from {} failed", endpoint.name(), remote, reason);
            close();
        } else if (state == State.SERVING) {
            onViolation("a malformed frame, " + reason.getMessage());
        } else if (state == State.AWAITING_HELLO) {
            closeUnidentified("its hello is malformed, " + reason.getMessage());
        }
    }

    /** Notifies the client that the endpoint is closing, and closes the connection. Any thread may call this. */
    public void sendClosing() {
        runOnLoop(() -> {
            if (state == State.SERVING) {
                requests.beforeClosing();
                refuse(Reason.CLOSING, "the endpoint is closing");
            } else {
                close();
            }
        });
    }

    // ---- reading ----------------------------------------------------------------------------------------------------

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (state == State.CLOSED) {
            in.skipBytes(in.readableBytes());
        } else if (state == State.CHECKING_LOGIN
                || (state == State.SERVING && !(requests.isWithinLimits() && memory.mayProcess()))) {
            decodingPaused = true;
            return; // the bytes stay in the buffer until reading resumes
        } else if (state == State.AWAITING_HELLO && !handshake.checkMagic(in)) {
            return;
        } else {
            decodeFrame(in);
        }
    }

    private void decodeFrame(ByteBuf in) {
        if (frameLength == 0) {
            if (in.readableBytes() < ClientCodec.HEADER_BYTES) {
                return;
            }
            int bytesMax =
                    state == State.AWAITING_HELLO ? ClientCodec.HELLO_BYTES_MAX : endpoint.limits.frameBytesMax();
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
        if (state == State.SERVING && message instanceof ClientMessage.Ping ping) {
            frames.add(new ClientMessage.Pong(ping.nonce(), endpoint.gateway.agreedTimeMillis()));
        } else if (state == State.SERVING && message instanceof ClientMessage.Time time) {
            endpoint.gateway.observeTime(time.micros());
        } else if (state == State.SERVING) {
            requests.serve(message);
        } else if (message instanceof ClientMessage.Hello hello) {
            answerHello(hello);
        } else if (!(message instanceof ClientMessage.Login first && login.offer(first))) {
            closeUnidentified("expected a hello, but received " + ClientMessageKind.of(message));
        }
    }

    /** Returns the protocol version of this connection. */
    int version() {
        return version;
    }

    private void answerHello(ClientMessage.Hello hello) {
        clientName = hello.name();
        version = Math.min(hello.versionMax(), ClientCodec.VERSION_MAX);
        ClientMessage.Refusal mismatch = handshake.refusalIfIncompatible(channel(), hello, version);
        if (mismatch != null) {
            refuseClient(mismatch);
            return;
        }
        state = State.CHECKING_LOGIN;
        login.check(() -> welcome(hello));
        if (state == State.CHECKING_LOGIN) {
            channel().config().setAutoRead(false);
        }
    }

    private void welcome(ClientMessage.Hello hello) {
        if (state != State.CHECKING_LOGIN) {
            return;
        }
        handshake.end(channel());
        if (endpoint.gateway.isRemoved()) {
            redirect();
        } else if (endpoint.hasGroups() && endpoint.gateway.founding().isNone()) {
            // Without the id, the client could mix the routes of two clusters.
            refuse(Reason.CLOSING, endpoint.gateway.node() + " has not founded or joined its cluster yet");
        } else if (!endpoint.admit(this)) {
            String text = "the node has reached connectionsMax, which is " + endpoint.limits.connectionsMax();
            refuseClient(new ClientMessage.Refusal(Reason.TOO_MANY_CONNECTIONS, text));
        } else {
            state = State.SERVING;
            requests.onWelcome();
            clientFrameBytesMax = Math.max(hello.frameBytesMax(), ClientCodec.HELLO_BYTES_MAX);
            LOG.debug("{}: client '{}' is connected from {}", endpoint.name(), clientName, remote);
            FoundingId founding = endpoint.gateway.founding();
            lacksFounding = founding.isNone();
            if (!lacksFounding) {
                frames.add(new ClientMessage.Founded(founding));
            }
            if (endpoint.guard != null) {
                frames.add(new ClientMessage.LoggedIn(login.right()));
            }
            frames.add(endpoint.newWelcome(version));
            frames.flush(channel());
            frames.sendTimeOf(endpoint.gateway::presentMicros);
            if (!channel().config().isAutoRead()) {
                updateAutoRead();
            }
        }
    }

    /** Sends the client to the leader, because this node was removed from the cluster. */
    private void redirect() {
        frames.add(
                0,
                new ClientMessage.Leader(
                        endpoint.leaderHint(endpoint.gateway.leader().orElse(null))));
        refuse(Reason.REMOVED, endpoint.gateway.node() + " was removed from the cluster");
    }

    private void refuseClient(ClientMessage.Refusal refusal) {
        if (state == State.CLOSED) {
            return;
        }
        warn(RateLimitedLog.Kind.REFUSED, "refused client '" + clientName + "' from " + remote + ": " + refusal.text());
        refuse(refusal.reason(), refusal.text());
    }

    /** Lets the guard check the client again. Any thread may call this. */
    void recheckLogin() {
        runOnLoop(() -> login.recheck());
    }

    EndpointLogin login() {
        return login;
    }

    Channel channel() {
        return context.channel();
    }

    MemoryAccount memory() {
        return memory;
    }

    int clientFrameBytesMax() {
        return clientFrameBytesMax;
    }

    long keptBytes() {
        return requests.keptBytes();
    }

    boolean isServing() {
        return state == State.SERVING;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        finishDecoding();
        updateAutoRead();
        super.channelReadComplete(ctx);
    }

    private void finishDecoding() {
        requests.onDecoded();
        frames.flush(channel());
    }

    // ---- flow control -----------------------------------------------------------------------------------------------

    /** Pauses or resumes reading, and reports the connection's memory. It decodes the buffered bytes first. */
    void updateAutoRead() {
        while (state == State.SERVING && decodingPaused && requests.isWithinLimits() && memory.mayProcess()) {
            decodingPaused = false;
            try {
                channelRead(context, Unpooled.EMPTY_BUFFER);
                discardSomeReadBytes();
                finishDecoding();
            } catch (Exception failed) {
                exceptionCaught(context, failed);
            }
        }
        if (state == State.SERVING) {
            boolean mayRead = !decodingPaused && requests.isWithinLimits() && memory.mayRead();
            channel().config().setAutoRead(mayRead);
            if (memory.isPaused()) {
                scheduleBusyPong();
            }
        }
        memory.update();
    }

    /**
     * Sends unsolicited pongs while the node is overloaded or short of memory. The endpoint reads no pings during that
     * time, so the client would otherwise consider the node dead.
     */
    void scheduleBusyPong() {
        if (!busyPongScheduled) {
            busyPongScheduled = true;
            context.executor()
                    .schedule(this::sendBusyPong, EndpointLimits.BUSY_PONG_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void sendBusyPong() {
        busyPongScheduled = false;
        if (state != State.SERVING || !(requests.isRefused() || memory.isPaused())) {
            return;
        }
        if (channel().isWritable()) { // otherwise the unread answers show that the node is alive
            frames.add(new ClientMessage.Pong(0, endpoint.gateway.agreedTimeMillis()));
            frames.flush(channel());
        }
        scheduleBusyPong();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) throws Exception {
        requests.resume();
        updateAutoRead();
        super.channelWritabilityChanged(ctx);
    }

    // ---- answers ----------------------------------------------------------------------------------------------------

    /** Queues an update for the client. Any thread may call this. One task sends all updates that have accumulated. */
    void enqueue(Object update) {
        if (updates.add(update)) {
            Pass.ofCurrentThread().runAtEnd(scheduleUpdates);
        }
    }

    private void scheduleUpdates() {
        runOnLoop(this::sendUpdates);
    }

    /** Adds a message about the whole connection to the next flush. */
    void send(ClientMessage message) {
        frames.add(message);
    }

    /** Adds a message about a group to the next flush. */
    void send(int group, ClientMessage message) {
        frames.add(group, message);
    }

    /** Sends the added messages, outside the handling of requests and updates. */
    void flush() {
        frames.flush(channel());
    }

    /** Writes a message. The callback runs once the socket has accepted it, or the connection has failed. */
    void sendNow(int group, ClientMessage message, Runnable onSent) {
        try {
            frames.add(group, message);
            frames.flush(channel());
        } catch (RuntimeException | OutOfMemoryError failed) {
            exceptionCaught(context, failed);
        }
        if (frames.unsentBytes() == 0) {
            onSent.run();
        } else {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(done -> onSent.run());
        }
    }

    private void runOnLoop(Runnable task) {
        EventLoops.executeUnlessShutDown(channel().eventLoop(), task);
    }

    private void sendUpdates() {
        // The first leader causes an update. Only a new handshake can report the id to clients of all releases.
        if (lacksFounding
                && state == State.SERVING
                && !endpoint.gateway.founding().isNone()) {
            refuse(Reason.CLOSING, endpoint.gateway.node() + " now belongs to a cluster; connect again");
        }
        try {
            ResponsePacker answers =
                    new ResponsePacker(frames, clientFrameBytesMax, endpoint.gateway.agreedTimeMillis());
            boolean hasResults = updates.drain(update -> {
                if (state == State.SERVING) {
                    requests.pack(update, answers);
                }
            });
            if (state == State.SERVING) {
                answers.finish();
                flushAnswers(hasResults);
            }
        } finally {
            updates.releaseDrained();
        }
    }

    private void flushAnswers(boolean hasResults) {
        if (endpoint.gateway.isRemoved()) {
            requests.beforeClosing();
            redirect();
            return;
        }
        frames.flush(channel());
        if (frames.unsentBytes() > endpoint.limits.answerBytesMax()) {
            closeForUnreadAnswers();
        } else if (hasResults) {
            memory.closeIfExhausted(); // the client gets the results when it attaches its sessions again
        }
        requests.resume();
        updateAutoRead();
    }

    /** Closes the connection if the client has stopped reading. Any thread may call this. */
    void closeIfStalled() {
        runOnLoop(() -> {
            if (stalls.check(channel(), frames)) {
                closeForUnreadAnswers();
            }
        });
    }

    /** See {@link ConnectionRequests#pollEpochs}. Any thread may call this. */
    void pollEpochs() {
        runOnLoop(() -> {
            if (isServing()) {
                requests.pollEpochs();
            }
        });
    }

    private void closeForUnreadAnswers() {
        warn(
                RateLimitedLog.Kind.MISBEHAVING_PEER,
                "closed the connection of client '" + clientName + "' from " + remote + ": it leaves "
                        + frames.unsentBytes() + " bytes of answers unread");
        close();
    }

    private final class MemoryUse implements MemoryAccount.Connection {
        @Override
        public ByteBuf input() {
            return internalBuffer();
        }

        @Override
        public long heldBytes() {
            return requests.heldBytes();
        }

        @Override
        public long keptBytes() {
            return requests.keptBytes();
        }

        @Override
        public boolean isBusy() {
            return requests.isBusy();
        }

        @Override
        public void resume() {
            requests.resume();
            updateAutoRead();
        }
    }
}
