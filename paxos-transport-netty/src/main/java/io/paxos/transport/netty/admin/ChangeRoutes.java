// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.InvalidCommandException;
import io.paxos.NodeStatus;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.internal.base.log.Loggers;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.operator.LayoutRequest;
import io.paxos.transport.netty.internal.operator.MemberListing;
import io.paxos.transport.netty.internal.operator.MemberReply;
import io.paxos.transport.netty.internal.operator.MemberRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Answers the requests that change the members, the layout or the leader, or take a snapshot. No method blocks.
 *
 * <p>A web page cannot make a browser send {@code Authorization} to another origin, because the preflight fails here.
 * A page can become the same origin through DNS rebinding. It still lacks the secret, and requests with an
 * {@code Origin} are refused as well.
 */
record ChangeRoutes(@Nullable AdminSecret secret) {

    private static final Logger LOG = Loggers.of(AdminServer.class);
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(20);

    private static final Pattern SPACES = Pattern.compile("\\s+");

    CompletableFuture<HttpReply> answer(
            AdminPath path, AdminRequest request, String client, @Nullable AdminSubject subject) {
        HttpReply refusal = refusalOf(request);
        if (refusal != null) {
            return refusal.now();
        }
        if (subject == null) {
            return replyOf(MemberReply.NOT_A_MEMBER).now();
        }
        try {
            if (path == AdminPath.TABLES) {
                return TableRoutes.answer(subject, request.body(), client);
            }
            List<String> words = SPACES.splitAsStream(request.body().strip())
                    .filter(word -> !word.isEmpty())
                    .toList();
            if (path == AdminPath.FAILED_COMMAND || path == AdminPath.SKIP) {
                return FailedCommandRoutes.answer(subject, path, String.join(" ", words), client);
            }
            return subject instanceof AttachedHost host
                    ? change(host, path, words, client)
                    : change((AttachedNode) subject, path, words, client);
        } catch (IllegalArgumentException invalid) {
            return HttpReply.text("400 Bad Request", "ERR INVALID " + invalid.getMessage())
                    .now();
        }
    }

    private static CompletableFuture<HttpReply> change(
            AttachedNode node, AdminPath path, List<String> words, String client) {
        return switch (path) {
            case MEMBERS ->
                node.members().change(MemberRequest.parse(words), client).thenApply(ChangeRoutes::replyOf);
            case RELEASE -> confirmRelease(node.node(), words, client);
            case LEADER -> transfer(node.node(), words, client);
            case SNAPSHOT -> snapshot(node.node(), client).now();
            default -> replyOf(MemberReply.HAS_ONE_LOG).now();
        };
    }

    private static CompletableFuture<HttpReply> change(
            AttachedHost host, AdminPath path, List<String> words, String client) {
        Function<LayoutRequest, CompletableFuture<HttpReply>> change =
                request -> host.layout().change(request, client).thenApply(ChangeRoutes::replyOf);
        return switch (path) {
            case HOSTS -> change.apply(LayoutRequest.parseHost(words));
            case GROUPS -> change.apply(LayoutRequest.parseGroup(words));
            case TRANSACTIONS -> change.apply(LayoutRequest.parseTransaction(words));
            case RELEASE -> confirmRelease(host.host(), words, client);
            case SNAPSHOT -> snapshotAll(host.host(), client).now();
            default -> replyOf(MemberReply.HAS_GROUPS).now();
        };
    }

    private @Nullable HttpReply refusalOf(AdminRequest request) {
        if (!request.isPost()) {
            return HttpReply.text("405 Method Not Allowed", "a change needs POST");
        }
        if (secret == null) {
            return HttpReply.text("403 Forbidden", "NOPERM changes are off; give the server's admin port a secret");
        }
        if (request.hasOrigin()) {
            return HttpReply.text("403 Forbidden", "NOPERM a web page cannot request a change");
        }
        return secret.isIn(request.authorization())
                ? null
                : HttpReply.text("401 Unauthorized", "NOPERM the secret is missing or wrong");
    }

    /** Lists the members, hosts, groups or transactions. Any client may do that. */
    static CompletableFuture<HttpReply> list(AdminPath path, @Nullable AdminSubject subject) {
        CompletableFuture<Optional<MemberListing>> listing;
        switch (subject) {
            case AttachedNode node
            when path == AdminPath.MEMBERS -> listing = node.members().list();
            case AttachedHost host
            when path != AdminPath.MEMBERS ->
                listing = switch (path) {
                    case HOSTS -> host.layout().listHosts();
                    case GROUPS -> host.layout().listGroups();
                    default -> host.layout().listTransactions();
                };
            case null -> listing = CompletableFuture.completedFuture(Optional.empty());
            default -> {
                MemberReply refusal =
                        subject instanceof AttachedHost ? MemberReply.HAS_GROUPS : MemberReply.HAS_ONE_LOG;
                return replyOf(refusal).allowingPost().now();
            }
        }
        return listing.thenApply(found -> found.map(each -> HttpReply.text("200 OK", String.join("\n", each.lines())))
                .orElseGet(() -> replyOf(MemberReply.NOT_A_MEMBER))
                .allowingPost());
    }

    private static HttpReply replyOf(MemberReply reply) {
        String status = switch (reply.kind()) {
            case DONE -> "200 OK";
            case REFUSED -> "409 Conflict";
            case OPEN -> "504 Gateway Timeout";
            case UNAVAILABLE -> "503 Service Unavailable";
        };
        return HttpReply.text(status, reply.text());
    }

    private static CompletableFuture<HttpReply> transfer(PaxosNode node, List<String> words, String client) {
        checkArgument(words.size() <= 1, "name at most one successor, such as n2");
        NodeId self = node.node();
        Optional<NodeId> target = words.stream().findFirst().map(NodeId::parse);
        if (node.status().role() != NodeStatus.Role.LEADING) { // A leader with a failed state machine can transfer too.
            String leader = node.leader()
                    .filter(id -> !id.equals(self))
                    .map(id -> "ask " + id)
                    .orElse("try again");
            return HttpReply.text("409 Conflict", "NOTLEADER " + self + " does not lead; " + leader)
                    .now();
        }
        if (target.equals(Optional.of(self))) {
            return HttpReply.text("200 OK", self + " leads").now();
        }
        LOG.info("{}: {} requests a leadership transfer", self, client);
        return target.map(node::transferLeadership)
                .orElseGet(node::transferLeadership)
                .handle((leader, failure) -> {
                    if (failure != null) {
                        return HttpReply.text("409 Conflict", "ERR " + failure.getMessage());
                    }
                    return target.orElse(leader).equals(leader)
                            ? HttpReply.text("200 OK", leader + " leads")
                            : HttpReply.text("409 Conflict", "ERR " + leader + " has taken over instead");
                });
    }

    private static CompletableFuture<HttpReply> confirmRelease(PaxosServer server, List<String> words, String client) {
        if (words.size() != 1 || !words.get(0).matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException("name one release of the state machine, such as 2");
        }
        int release = Integer.parseInt(words.get(0));
        LOG.info("{}: {} confirms release {}", server.node(), client, release);
        return server.confirmRelease(release, CONFIRMATION_TIMEOUT).handle((none, failure) -> {
            if (failure == null) {
                return HttpReply.text("200 OK", "the cluster has agreed on release " + release);
            }
            return failure instanceof InvalidCommandException
                    ? HttpReply.text("409 Conflict", "ERR " + failure.getMessage())
                    : HttpReply.text("504 Gateway Timeout", "UNKNOWN " + failure.getMessage());
        });
    }

    private static HttpReply snapshotAll(PaxosHost<?> host, String client) {
        boolean isAble = host.isReady() || host.runningGroups().stream().anyMatch(group -> canSnapshot(group.node()));
        return reportSnapshots(host.node(), isAble ? host.snapshot().values() : List.of(), client);
    }

    private static HttpReply snapshot(PaxosNode node, String client) {
        return reportSnapshots(node.node(), canSnapshot(node) ? List.of(node.snapshot()) : List.of(), client);
    }

    private static boolean canSnapshot(PaxosNode node) {
        return node.health().isLive()
                && node.status().applied() > 0
                && node.failedCommand().isEmpty();
    }

    /** Does not wait, because a large snapshot takes minutes. The field {@code snapshot_slot} shows the result. */
    private static HttpReply reportSnapshots(
            NodeId self, Collection<CompletableFuture<Long>> snapshots, String client) {
        if (snapshots.isEmpty()) {
            return HttpReply.unavailable(
                    "TRYAGAIN this node has stopped, waits at a failed command, or has applied nothing yet");
        }
        LOG.info("{}: {} requests a snapshot", self, client);
        for (CompletableFuture<Long> snapshot : snapshots) {
            var _ = snapshot.whenComplete((slot, failure) -> {
                if (failure != null) {
                    LOG.warn("{}: the requested snapshot failed: {}", self, failure.toString());
                }
            });
        }
        return HttpReply.text("202 Accepted", "the snapshot has started");
    }
}
