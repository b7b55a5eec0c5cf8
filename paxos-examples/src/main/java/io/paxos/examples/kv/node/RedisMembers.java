// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.netty.channel.Channel;
import io.paxos.examples.kv.redis.MemberAccess;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.transport.netty.internal.operator.MemberListing;
import io.paxos.transport.netty.internal.operator.MemberReply;
import io.paxos.transport.netty.internal.operator.MemberRequest;
import io.paxos.transport.netty.internal.operator.MemberService;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Answers the {@code MEMBER} commands of all connections. Thread-safe; no method blocks. */
public record RedisMembers(MemberService service, MemberAccess access) {

    public CompletableFuture<byte[]> list() {
        return service.list().thenApply(RedisMembers::encodeListing);
    }

    /** Answers with one simple string for each line of the listing. */
    public static byte[] encodeListing(Optional<MemberListing> listing) {
        return listing.map(found -> RespReply.array(
                        found.lines().stream().map(RespReply::status).toList()))
                .orElseGet(() -> encode(MemberReply.NOT_A_MEMBER));
    }

    /** Requests a change for the client of this connection. */
    public CompletableFuture<byte[]> change(MemberRequest request, Channel connection) {
        if (!access.allows(connection.remoteAddress(), connection.localAddress())) {
            return CompletableFuture.completedFuture(access.refusal());
        }
        return service.change(request, String.valueOf(connection.remoteAddress()))
                .thenApply(RedisMembers::encode);
    }

    public static byte[] encode(MemberReply reply) {
        return reply.kind() == MemberReply.Kind.DONE ? RespReply.status(reply.text()) : RespReply.error(reply.text());
    }
}
