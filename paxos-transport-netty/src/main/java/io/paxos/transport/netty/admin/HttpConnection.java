// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.internal.connect.EventLoops;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Reads one HTTP request, answers it, and ends the connection. A client has ten seconds for that. */
@SuppressWarnings("FutureReturnValueIgnored") // the deadline closes a connection that fails or stalls
final class HttpConnection extends SimpleChannelInboundHandler<Object> {
    private static final Logger LOG = Loggers.of(HttpConnection.class);
    private static final long CONNECTION_SECONDS_MAX = 10;

    /** Answers requests. Runs on the event loop, and must not block. */
    interface Routes {
        /** Returns the reply. The client's address is for the log. */
        CompletableFuture<HttpReply> answer(AdminRequest request, String client);

        /** Returns whether a request with this header may exceed the usual limit. */
        default boolean acceptsLargeBody(String path, String authorization) {
            return false;
        }
    }

    private final SocketChannel channel;
    private final Routes routes;
    private final AdminRequestDecoder decoder;
    private Future<?> deadline;
    private boolean isReplyStarted;
    private boolean isReplySent;

    HttpConnection(SocketChannel channel, AdminRequestDecoder decoder, Routes routes) {
        this.decoder = decoder;
        this.channel = channel;
        this.routes = routes;
        this.deadline = closeLater(channel);
        channel.closeFuture().addListener(closed -> deadline.cancel(false));
    }

    private static Future<?> closeLater(SocketChannel channel) {
        Runnable close = channel::close;
        return channel.eventLoop().schedule(close, CONNECTION_SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object decoded) {
        isReplyStarted = true;
        if (decoded instanceof AdminRequest request) {
            answer(request);
        } else {
            send((HttpReply) decoded);
        }
    }

    private void answer(AdminRequest request) {
        if (request.isPost()) {
            deadline.cancel(false); // A change has its own timeout, which may be longer.
        }
        CompletableFuture.completedFuture(request)
                .thenCompose(each -> routes.answer(each, String.valueOf(channel.remoteAddress())))
                .exceptionally(HttpConnection::onRouteFailure)
                .thenAccept(reply -> EventLoops.executeUnlessShutDown(channel.eventLoop(), () -> send(reply)));
    }

    private static HttpReply onRouteFailure(Throwable cause) {
        LOG.error("the admin port could not answer a request", cause);
        return HttpReply.text("500 Internal Server Error", "the request failed; see the server's log");
    }

    /** Closes only the output after the reply. Closing a socket with unread input could discard the reply. */
    private void send(HttpReply reply) {
        if (deadline.isCancelled() && channel.isOpen()) {
            deadline = closeLater(channel);
        }
        channel.writeAndFlush(Unpooled.wrappedBuffer(reply.encode(decoder.wantsBody(), Instant.now())))
                .addListener(written -> {
                    isReplySent = true;
                    if (channel.isInputShutdown()) {
                        channel.close();
                    } else {
                        endOutput();
                    }
                });
    }

    private void endOutput() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            channel.shutdownOutput();
        } else {
            tls.closeOutbound().addListener(notified -> channel.shutdownOutput());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && (isReplySent || !isReplyStarted)) {
            channel.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("closes the admin connection of {}: {}", channel.remoteAddress(), cause.toString());
        channel.close();
    }
}
