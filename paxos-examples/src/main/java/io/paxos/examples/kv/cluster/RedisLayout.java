// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.netty.channel.Channel;
import io.paxos.examples.kv.node.RedisMembers;
import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.redis.MemberAccess;
import io.paxos.transport.netty.internal.operator.LayoutRequest;
import io.paxos.transport.netty.internal.operator.LayoutService;
import io.paxos.transport.netty.internal.operator.MemberListing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Answers the commands {@code HOST}, {@code GROUP} and {@code TRANSACTION}. Thread-safe; no method blocks. */
public record RedisLayout(LayoutService service, MemberAccess access) {
    public static Action parseHost(List<String> arguments) {
        return parse(arguments, LayoutService::listHosts, LayoutRequest::parseHost);
    }

    public static Action parseGroup(List<String> arguments) {
        return parse(arguments, LayoutService::listGroups, LayoutRequest::parseGroup);
    }

    public static Action parseTransaction(List<String> arguments) {
        return parse(arguments, LayoutService::listTransactions, LayoutRequest::parseTransaction);
    }

    private static Action parse(
            List<String> arguments,
            Function<LayoutService, CompletableFuture<Optional<MemberListing>>> listing,
            Function<List<String>, LayoutRequest> parser) {
        if (arguments.get(0).equalsIgnoreCase("LIST")) {
            return arguments.size() == 1
                    ? new Action.UseLayout((layout, connection) ->
                            listing.apply(layout.service).thenApply(RedisMembers::encodeListing))
                    : new Action.Reject("ERR INVALID LIST takes no arguments");
        }
        try {
            LayoutRequest request = parser.apply(arguments);
            return new Action.UseLayout((layout, connection) -> layout.change(request, connection));
        } catch (IllegalArgumentException invalid) {
            return new Action.Reject("ERR INVALID " + invalid.getMessage());
        }
    }

    private CompletableFuture<byte[]> change(LayoutRequest request, Channel connection) {
        if (request.changesCluster() && !access.allows(connection.remoteAddress(), connection.localAddress())) {
            return CompletableFuture.completedFuture(access.refusal());
        }
        return service.change(request, String.valueOf(connection.remoteAddress()))
                .thenApply(RedisMembers::encode);
    }
}
