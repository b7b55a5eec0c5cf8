// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.ByteProcessor;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one HTTP request, answers it, and ends the connection. It ignores the headers and any body. It also serves a
 * request without {@code Host}, because the health checks of some load balancers omit that header.
 */
@SuppressWarnings("FutureReturnValueIgnored") // HttpListener closes a connection that fails or stalls
final class HttpConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final int HEAD_BYTES_MAX = 32 << 10;
    private static final Pattern REQUEST_LINE =
            Pattern.compile("(?<method>[A-Z]++) (?:http://[^/ ]++)?(?<path>/[^? ]*+)[^ ]*+ HTTP/1\\.[01]\r?\n");
    private static final Set<String> METHODS = Set.of("GET", "HEAD");
    private static final Pattern END_OF_HEAD = Pattern.compile("\n\r?\n");

    private final SocketChannel channel;
    private final Function<String, CompletableFuture<HttpReply>> routes;
    private final StringBuilder head = new StringBuilder();
    private boolean isReplyStarted;
    private boolean isReplySent;

    HttpConnection(SocketChannel channel, Function<String, CompletableFuture<HttpReply>> routes) {
        this.channel = channel;
        this.routes = routes;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        if (isReplyStarted) {
            return;
        }
        if (head.isEmpty()) {
            skipEmptyLines(bytes);
        }
        int searchFrom = Math.max(0, head.length() - 2);
        head.append(bytes.toString(ISO_8859_1));
        boolean beginsWithMethod = head.isEmpty() || Character.isUpperCase(head.charAt(0));
        if (!beginsWithMethod || END_OF_HEAD.matcher(head).find(searchFrom)) {
            isReplyStarted = true;
            answer(REQUEST_LINE.matcher(head));
        } else if (head.length() > HEAD_BYTES_MAX) {
            isReplyStarted = true;
            send(HttpReply.text("431 Request Header Fields Too Large", "the request exceeds 32 KiB"));
        }
    }

    private static void skipEmptyLines(ByteBuf bytes) {
        int start = bytes.forEachByte(ByteProcessor.FIND_NON_CRLF);
        bytes.readerIndex(start < 0 ? bytes.writerIndex() : start);
    }

    private void answer(Matcher request) {
        if (!request.lookingAt()) {
            send(HttpReply.text("400 Bad Request", "this port speaks HTTP/1.1 without TLS"));
        } else if (!METHODS.contains(request.group("method"))) {
            send(HttpReply.text("405 Method Not Allowed", "only GET and HEAD are supported"));
        } else {
            CompletableFuture.completedFuture(request.group("path"))
                    .thenCompose(routes)
                    .exceptionally(HttpConnection::onRouteFailure)
                    .thenAccept(this::send);
        }
    }

    private static HttpReply onRouteFailure(Throwable cause) {
        LOG.error("the admin port could not answer a request", cause);
        return HttpReply.text("500 Internal Server Error", "the request failed; see the server's log");
    }

    /** Closes only the output after the reply. Closing a socket with unread input could discard the reply. */
    private void send(HttpReply reply) {
        boolean withBody = head.lastIndexOf("HEAD ", 0) < 0;
        channel.writeAndFlush(Unpooled.wrappedBuffer(reply.encode(withBody, Instant.now())))
                .addListener(written -> {
                    isReplySent = true;
                    if (channel.isInputShutdown()) {
                        channel.close();
                    } else {
                        channel.shutdownOutput();
                    }
                });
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
