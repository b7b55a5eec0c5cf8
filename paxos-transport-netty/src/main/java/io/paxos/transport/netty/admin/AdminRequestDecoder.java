// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.MessageToMessageDecoder;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns the first HTTP request of a connection into an {@link AdminRequest}, or into the {@link HttpReply} that refuses
 * it. It accepts a request without {@code Host}, because the health checks of some load balancers omit that header.
 */
final class AdminRequestDecoder extends MessageToMessageDecoder<HttpObject> {

    /** Bounds the first line, and the headers. */
    private static final int HEAD_BYTES_MAX = 32 << 10;

    private static final int BODY_BYTES_MAX = 16 << 10;

    /** Holds the largest update of tables in Base64. */
    private static final int LARGE_BODY_BYTES_MAX = 2 << 20;

    /** A request through a proxy also names the server. */
    private static final Pattern ABSOLUTE_TARGET = Pattern.compile("(?i)^https?://([^/]++)");

    private final Predicate<String> hosts;
    private final BiPredicate<String, String> acceptsLargeBody;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private @Nullable HttpRequest head;
    private boolean isDone;

    private AdminRequestDecoder(Predicate<String> hosts, BiPredicate<String, String> acceptsLargeBody) {
        this.hosts = hosts;
        this.acceptsLargeBody = acceptsLargeBody;
    }

    /**
     * @param hosts accepts the hosts that a request may name, each with an optional port
     * @param acceptsLargeBody gets the path and the authorization
     */
    static AdminRequestDecoder addTo(
            ChannelPipeline pipeline, Predicate<String> hosts, BiPredicate<String, String> acceptsLargeBody) {
        var decoder = new AdminRequestDecoder(hosts, acceptsLargeBody);
        pipeline.addLast(new HttpRequestDecoder(HEAD_BYTES_MAX, HEAD_BYTES_MAX, BODY_BYTES_MAX), decoder);
        return decoder;
    }

    /** Returns whether the reply may have a body, even if the request is refused. */
    boolean wantsBody() {
        return head == null || !head.method().equals(HttpMethod.HEAD);
    }

    @Override
    protected void decode(ChannelHandlerContext context, HttpObject part, List<Object> out) {
        Object result = isDone ? null : add(part);
        if (result != null) {
            isDone = true;
            out.add(result);
        }
    }

    /** Returns null while the request is incomplete. */
    private @Nullable Object add(HttpObject part) {
        if (part instanceof HttpRequest first) {
            head = first;
        }
        HttpRequest request = head;
        if (part.decoderResult().cause() instanceof TooLongFrameException) {
            return HttpReply.text("431 Request Header Fields Too Large", "the request exceeds 32 KiB");
        }
        if (request == null || part.decoderResult().isFailure() || !isServed(request)) {
            return HttpReply.text("400 Bad Request", "the request is malformed; this port speaks HTTP/1.1");
        }
        if (part instanceof HttpRequest && !namesOnlyThisServer(request)) {
            return HttpReply.text(
                    "403 Forbidden",
                    "NOPERM this port is on loopback; use localhost or an IP address as the Host of the request");
        }
        if (!request.method().equals(HttpMethod.POST)) {
            return toAdminRequest(request);
        }
        if (part instanceof HttpContent content) {
            body.writeBytes(ByteBufUtil.getBytes(content.content()));
        }
        long bytes = Math.max(body.size(), HttpUtil.getContentLength(request, 0L));
        if (bytes > BODY_BYTES_MAX && !acceptsLargeBody.test(pathOf(request), authorizationOf(request))) {
            return HttpReply.text("413 Content Too Large", "the body exceeds 16 KiB");
        }
        if (bytes > LARGE_BODY_BYTES_MAX) {
            return HttpReply.text("413 Content Too Large", "the body exceeds 2 MiB");
        }
        return part instanceof LastHttpContent ? toAdminRequest(request) : null;
    }

    private static boolean isServed(HttpRequest request) {
        return request.protocolVersion().majorVersion() == 1 && pathOf(request).startsWith("/");
    }

    private boolean namesOnlyThisServer(HttpRequest request) {
        Matcher target = ABSOLUTE_TARGET.matcher(request.uri());
        return (!target.find() || hosts.test(target.group(1)))
                && request.headers().getAll(HttpHeaderNames.HOST).stream().allMatch(hosts);
    }

    private static String pathOf(HttpRequest request) {
        return new QueryStringDecoder(ABSOLUTE_TARGET.matcher(request.uri()).replaceFirst("")).rawPath();
    }

    /** A repeated header holds no valid secret. */
    private static String authorizationOf(HttpRequest request) {
        List<String> secrets = request.headers().getAll(HttpHeaderNames.AUTHORIZATION);
        return secrets.size() == 1 ? secrets.get(0) : "";
    }

    private AdminRequest toAdminRequest(HttpRequest request) {
        return new AdminRequest(
                request.method().name(),
                pathOf(request),
                authorizationOf(request),
                request.headers().contains(HttpHeaderNames.ORIGIN),
                body.toString(UTF_8));
    }
}
