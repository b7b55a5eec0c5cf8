// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import io.paxos.transport.CopyRefusal;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connecting end of a connection. It sends the hello, waits for the welcome, and then reads receipts and pongs.
 * {@link ControlFrame} describes these messages. {@link OutboundLink} writes the frames.
 * <pre>
 * AUTHENTICATING --certificate names the peer, or plain TCP--> HELLO_SENT --welcome--> OPEN
 * any state --refusal, failure or timeout--> CLOSED
 * </pre>
 *
 * <p>With TLS, this node sends its hello only after it has checked the name in the peer's certificate. An impostor
 * therefore never sees the hello, and cannot refuse it. A forged refusal could otherwise stop this node, by claiming
 * that it runs on a copied data directory.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive handles a failed write or close
public final class OutboundConnection extends ByteToMessageDecoder {

    /** Receives the events of a connection, on its event loop. */
    public interface Owner {
        /** Reports the open connection. Its handshakes have measured an upper bound of the round trip. */
        void onWelcome(Channel channel, HandshakeInfo answer, long roundTripNanos);

        void onReceipt();

        void onPong(ControlFrame.Pong pong);

        /**
         * Called once, when the connection is closed.
         *
         * @param tlsRejected whether the attempt failed in a way that plain TCP might avoid
         */
        void onClosed(String reason, boolean tlsRejected);
    }

    private enum State {
        AUTHENTICATING,
        HELLO_SENT,
        OPEN,
        CLOSED
    }

    private final TransportContext local;
    private final NodeId peer;
    private final Owner owner;
    private State state = State.AUTHENTICATING;
    private String closeReason = "the other end closed the connection";

    /** Whether TLS is the likely cause if the connection closes at this point. */
    private boolean tlsMayBeRejected;

    private Announcement sentAnnouncement = Announcement.NONE;
    private long createdNanos;
    private long connectNanos;
    private long helloSentNanos;
    private @Nullable Future<?> timeout;

    public OutboundConnection(TransportContext local, NodeId peer, Owner owner) {
        this.local = local;
        this.peer = peer;
        this.owner = owner;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        createdNanos = ctx.executor().ticker().nanoTime();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        connectNanos = ctx.executor().ticker().nanoTime() - createdNanos;
        int millis = local.limits().helloTimeoutMillis();
        timeout = ctx.executor().schedule(() -> onTimeout(ctx, millis), millis, TimeUnit.MILLISECONDS);
        tlsMayBeRejected = ChannelSecurity.of(ctx.channel()) == ConnectionSecurity.TLS;
        if (tlsMayBeRejected) {
            ctx.flush(); // sends the first handshake message, which the engine has prepared
        } else {
            sendHello(ctx);
        }
        super.channelActive(ctx);
    }

    private void onTimeout(ChannelHandlerContext ctx, int millis) {
        String request = state == State.AUTHENTICATING ? "TLS handshake" : "hello";
        close(ctx, "no answer to the " + request + " in " + millis + " ms");
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake && state == State.AUTHENTICATING) {
            if (handshake.isSuccess()) {
                sendHello(ctx);
            } else {
                // The TLS handler sends its alert and closes the connection.
                state = State.CLOSED;
                closeReason = FailureText.of(handshake.cause());
            }
        }
        super.userEventTriggered(ctx, event);
    }

    private void sendHello(ChannelHandlerContext ctx) {
        String failure = local.authenticate(ctx.channel(), peer);
        if (failure != null) {
            local.metrics().hellosRefused.increment();
            close(ctx, failure);
            return;
        }
        state = State.HELLO_SENT;
        HandshakeInfo greeting = local.greetingFor(peer);
        sentAnnouncement = greeting.announcement();
        ControlFrame hello = new ControlFrame.Hello(greeting);
        helloSentNanos = ctx.executor().ticker().nanoTime();
        ctx.writeAndFlush(Unpooled.wrappedBuffer(ControlCodec.encode(hello)));
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (state == State.CLOSED || !ctx.channel().isActive()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        ControlFrame frame = ControlCodec.read(in);
        if (frame instanceof ControlFrame.Welcome welcome && state == State.HELLO_SENT) {
            onWelcome(ctx, welcome.greeting(), welcome.seen());
        } else if (frame instanceof ControlFrame.Refusal refusal && state == State.HELLO_SENT) {
            onRefusal(ctx, refusal);
        } else if (frame instanceof ControlFrame.Receipt && state == State.OPEN) {
            owner.onReceipt();
        } else if (frame instanceof ControlFrame.Pong pong && state == State.OPEN) {
            owner.onPong(pong);
        } else if (frame != null) {
            throw new MalformedFrameException("hello: " + frame + " was not expected here");
        }
    }

    private void onWelcome(ChannelHandlerContext ctx, HandshakeInfo answer, @Nullable DirectoryAge seen) {
        tlsMayBeRejected = false;
        ControlFrame.Refusal refusal = local.registry()
                .verify(answer, peer, String.valueOf(ctx.channel().remoteAddress()));
        if (refusal != null) {
            closeRefused(ctx, refusal.text());
            return;
        }
        // Any peer's evidence counts, because an old copy does not know the members that were added since.
        CopyRefusal asCopy = local.ages() == null ? null : local.ages().refusalOf(peer, seen);
        if (asCopy != null) {
            closeRefused(ctx, asCopy.detail());
            local.receiver().refusedAsCopy(asCopy);
            return;
        }
        state = State.OPEN;
        EventLoops.cancel(timeout);
        long helloNanos = ctx.executor().ticker().nanoTime() - helloSentNanos;
        owner.onWelcome(ctx.channel(), answer, Math.min(connectNanos, helloNanos));
    }

    private void onRefusal(ChannelHandlerContext ctx, ControlFrame.Refusal refusal) {
        if (refusal.reason() == ControlFrame.Reason.NOT_AUTHENTICATED) {
            closeRefused(ctx, peer + " refused the certificate of this node; its log has the reason");
            return;
        }
        tlsMayBeRejected = false;
        if (refusal.isExpectedBy(sentAnnouncement)) {
            local.metrics().hellosRefused.increment();
            close(ctx, "it admits this node once the node is added as a member");
            return;
        }
        if (refusal.reason() == ControlFrame.Reason.NOT_CONFIRMED) {
            local.metrics().hellosRefused.increment();
            close(ctx, refusal.text());
            return;
        }
        local.foundings().onRefusal(peer, Address.describe(ctx.channel().remoteAddress()), refusal);
        local.duplicates().onRefusal(local.greeting().self().node(), refusal);
        closeRefused(ctx, "refused by " + peer + " (" + refusal.reason() + "): " + refusal.text());
        CopyRefusal.Why why = refusal.reason().copyEvidence();
        // This refusal can stop the local node, so ignore it if it comes from a removed or unknown node.
        if (why != null && local.directory().activePeers().contains(peer)) {
            local.receiver().refusedAsCopy(new CopyRefusal(peer, why, refusal.text()));
        }
    }

    private void closeRefused(ChannelHandlerContext ctx, String reason) {
        local.metrics().hellosRefused.increment();
        local.warn(
                RateLimitedLog.Kind.REFUSED,
                "cannot connect to " + peer + " at " + ctx.channel().remoteAddress() + ": " + reason);
        close(ctx, reason);
    }

    private void close(ChannelHandlerContext ctx, String reason) {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            closeReason = reason;
        }
        ctx.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close(ctx, FailureText.of(cause));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        EventLoops.cancel(timeout);
        // A rejection of TLS can cause a fallback to plain TCP, but a slow handshake must not. The peer closes the
        // connection in both cases. A close therefore counts as a rejection only if it comes before the hello timeout.
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(ctx.executor().ticker().nanoTime() - createdNanos);
        owner.onClosed(
                closeReason, tlsMayBeRejected && ageMillis < local.limits().helloTimeoutMillis());
    }
}
