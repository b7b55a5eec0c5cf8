// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.guard.TlsHandshakeLimit;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;

/**
 * Finds out whether a new TLS connection to a connected peer would succeed. It performs a handshake, and sends no
 * hello. The open connections are therefore not affected.
 *
 * <p>In TLS 1.3, the connecting end finishes its handshake before the other end has checked its certificate. The next
 * record has the result: an alert for a refusal, and otherwise a session ticket.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every path ends in closing the channel, which completes the result
final class TlsProbe extends ChannelInboundHandlerAdapter {

    static final String REFUSED_HERE = "this node refuses its certificate: ";

    /** The result of a probe that got an answer. */
    sealed interface Verdict {}

    /** Both ends accept each other. The chain is the one that the peer presents now. */
    record Accepted(List<X509Certificate> chain) implements Verdict {}

    record Refused(String reason) implements Verdict {}

    /** Completes on the event loop. It completes exceptionally if the peer gave no clear answer. */
    final CompletableFuture<Verdict> result = new CompletableFuture<>();

    private final Function<SslHandler, Verdict> authentication;

    /** @param authentication checks the names in the certificate of the other end */
    TlsProbe(Function<SslHandler, Verdict> authentication) {
        this.authentication = authentication;
    }

    /** Connects to the other end of an open outbound channel, and returns the new channel. */
    Channel start(Channel open, Sockets sockets, Function<Channel, MemberTlsHandler> handlers, long timeoutMillis) {
        ChannelFuture attempt = new Bootstrap()
                .group(open.eventLoop())
                .channelFactory(sockets.dialling())
                .option(ChannelOption.ALLOCATOR, open.alloc())
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        MemberTlsHandler tls = handlers.apply(channel);
                        channel.pipeline()
                                .addLast(new TlsHandshakeLimit(tls), new AnswerDetector(tls), tls, TlsProbe.this);
                        Future<?> timeout = channel.eventLoop()
                                .schedule(() -> channel.close(), timeoutMillis, TimeUnit.MILLISECONDS);
                        channel.closeFuture().addListener(closed -> timeout.cancel(false));
                    }
                })
                .connect(open.remoteAddress());
        attempt.addListener(connected -> {
            if (!connected.isSuccess()) {
                result.completeExceptionally(connected.cause());
            }
        });
        return attempt.channel();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        ctx.flush(); // sends the first handshake message, which the engine has prepared
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            onFailure(handshake.cause()); // the TLS handler sends its alert and closes the connection
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        onFailure(FailureText.unwrap(cause));
        ctx.close();
    }

    private void onFailure(Throwable failure) {
        if (failure instanceof SSLHandshakeException) {
            String side = failure.getCause() instanceof CertificateException
                    ? REFUSED_HERE
                    : "it refuses the certificate of this node: ";
            result.complete(new Refused(side + FailureText.of(failure)));
        } else {
            result.completeExceptionally(failure);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        result.cancel(false);
    }

    /** Ends the probe when the TLS handler has accepted a record that follows the handshake. */
    private final class AnswerDetector extends ChannelInboundHandlerAdapter {
        private final MemberTlsHandler tls;

        AnswerDetector(MemberTlsHandler tls) {
            this.tls = tls;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            boolean afterHandshake = tls.handshakeFuture().isSuccess();
            ctx.fireChannelRead(message);
            if (afterHandshake && !result.isDone() && !tls.holdsPartOfARecord()) {
                if (!tls.engine().isInboundDone()) {
                    result.complete(authentication.apply(tls));
                }
                ctx.channel().close();
            }
        }
    }
}
