// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.channel.Channel;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.transport.netty.admin.member.MemberListing;
import io.paxos.transport.netty.admin.member.MemberReply;
import io.paxos.transport.netty.admin.member.MemberRequest;
import io.paxos.transport.netty.admin.member.MemberService;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Answers the {@code MEMBER} commands of all connections. Thread-safe; no method blocks. */
record RedisMembers(MemberService service, MemberAccess access) {

    CompletableFuture<byte[]> list() {
        return service.list().thenApply(RedisMembers::encodeListing);
    }

    /** Answers with one simple string for each line of the listing. */
    static byte[] encodeListing(Optional<MemberListing> listing) {
        return listing.map(found -> RespReply.array(
                        found.lines().stream().map(RespReply::status).toList()))
                .orElseGet(() -> encode(MemberReply.NOT_A_MEMBER));
    }

    /** Requests a change for the client of this connection. */
    CompletableFuture<byte[]> change(MemberRequest request, Channel connection) {
        if (!access.allows(connection.remoteAddress(), connection.localAddress())) {
            return CompletableFuture.completedFuture(access.refusal());
        }
        return service.change(request, String.valueOf(connection.remoteAddress()))
                .thenApply(RedisMembers::encode);
    }

    static byte[] encode(MemberReply reply) {
        return reply.kind() == MemberReply.Kind.DONE ? RespReply.status(reply.text()) : RespReply.error(reply.text());
    }
}
